package detection

import (
	"bytes"
	"regexp"
	"time"

	"github.com/dlclark/regexp2"
)

// matchTime bounds a match that backtracks. One that takes longer is none, like one that exceeds the limits of PCRE2.
const matchTime = 2 * time.Second

// compile takes Go's linear matcher wherever that has the pattern's syntax. The table's test compiles every pattern.
func (m *Matcher) compile(pattern string) func([]byte) bool {
	if linear, err := regexp.Compile(pattern); err == nil {
		return linear.Match
	}
	backtracking := compileBacktracking(pattern)
	return func(text []byte) bool {
		matches, err := backtracking.MatchRunes(m.runesOf(text))
		if err != nil {
			m.TimedOut++
		}
		return matches
	}
}

func compileBacktracking(pattern string) *regexp2.Regexp {
	compiled := regexp2.MustCompile(pattern, regexp2.RE2)
	compiled.MatchTimeout = matchTime
	return compiled
}

// runesOf makes a rune of each byte, because Wazuh matches bytes. The result is good until the next call.
func (m *Matcher) runesOf(text []byte) []rune {
	m.runes = m.runes[:0]
	for _, b := range text {
		m.runes = append(m.runes, rune(b))
	}
	return m.runes
}

// prefilters are cheap tests that a line passes if the rule's pattern for the whole line matches it. Only a rule that
// looks at every request needs one.
var prefilters = map[int]func(line []byte) bool{100948: hasEscapeOrLongText}

// hasEscapeOrLongText is true at least where a line has a backslash, or 1,025 bytes without a quotation mark.
func hasEscapeOrLongText(line []byte) bool {
	const block = 512 // such a text covers one of these
	for rest := line; len(rest) >= block; rest = rest[block:] {
		if bytes.IndexByte(rest[:block], '"') < 0 {
			return true
		}
	}
	return bytes.IndexByte(line, '\\') >= 0
}
