// Package display makes text that a stranger wrote fit to be kept, logged and shown: a line of a log, an answer of a
// server, the name of an agent, the metadata of a token. It bounds such text, and makes it unable to move a cursor, to
// hide a word, or to begin a new line. It is pure. It must never let a control character through.
package display

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// mark stands at the end of text that was cut.
const mark = "…"

// Prefix is the beginning of s in at most most bytes, without half a character at its end.
func Prefix(s string, most int) string {
	most = max(most, 0)
	if len(s) <= most {
		return s
	}
	for cut := most; cut >= 0 && cut > most-utf8.UTFMax; cut-- {
		if utf8.RuneStart(s[cut]) {
			return s[:cut]
		}
	}
	return s[:most] // it is no UTF-8
}

// Clip is s as valid UTF-8 without NUL, in at most most bytes. A cut is marked.
func Clip(s string, most int) string {
	if len(s) <= most && utf8.ValidString(s) && strings.IndexByte(s, 0) < 0 {
		return s
	}
	s, long := shortened(s, most)
	return marked(strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", "�"), "�"), most, long)
}

// Line is s as one line that shows all it holds, in at most most bytes: for an error, or an entry of a log. What does
// not show itself becomes a blank, and of several blanks one is left. A cut is marked.
func Line(s string, most int) string {
	s, long := shortened(s, most)
	words := strings.FieldsFunc(strings.ToValidUTF8(s, "�"), hidden)
	return marked(strings.Join(words, " "), most, long)
}

// shortened bounds the work on a long text. Its beginning may become shorter still.
func shortened(s string, most int) (beginning string, long bool) {
	return Prefix(s, 4*most), len(s) > 4*most
}

func marked(s string, most int, long bool) string {
	if len(s) <= most && !long {
		return s
	}
	return Prefix(s, most-len(mark)) + mark
}

// ASCII is s in visible ASCII, in at most most bytes: for a reader that knows nothing else. Control characters become
// blanks, other characters are written as in Go ("\u00e9"). A cut is marked with three dots.
func ASCII(s string, most int) string {
	const dots = "..."
	var out []byte
	whole := 0 // as much as leaves room for the dots
	for _, r := range s {
		switch {
		case r < ' ' || r == 0x7f:
			out = append(out, ' ')
		case r < utf8.RuneSelf:
			out = append(out, byte(r))
		default:
			out = appendEscaped(out, r)
		}
		if len(out) > most {
			return string(out[:whole]) + dots
		}
		if len(out) <= most-len(dots) {
			whole = len(out)
		}
	}
	return string(out)
}

// Visible writes every character that does not show itself (control characters, escape sequences, marks that turn the
// writing direction) as in Go, so that it can be read and does nothing.
func Visible(s string) string {
	if strings.IndexFunc(s, escaped) < 0 {
		return s
	}
	out := make([]byte, 0, len(s)+16)
	for _, r := range s {
		if escaped(r) {
			out = appendEscaped(out, r)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return string(out)
}

// VisibleLines does the same for a text of several lines, and keeps them.
func VisibleLines(s string) string {
	lines := strings.Split(s, "\n")
	for i, line := range lines {
		lines[i] = Visible(line)
	}
	return strings.Join(lines, "\n")
}

// VisibleJSON does the same for JSON, whose value stays the same: encoding/json escapes what is below a blank and no
// more, yet U+009B alone begins an escape sequence, and U+202E turns the rest of the line.
func VisibleJSON(text []byte) []byte {
	if bytes.IndexFunc(text, escapedInJSON) < 0 {
		return text
	}
	out := make([]byte, 0, len(text)+64)
	for _, r := range string(text) {
		switch {
		case !escapedInJSON(r):
			out = utf8.AppendRune(out, r)
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			out = fmt.Appendf(out, `\u%04x\u%04x`, high, low)
		default:
			out = fmt.Appendf(out, `\u%04x`, r)
		}
	}
	return out
}

func appendEscaped(out []byte, r rune) []byte {
	quoted := strconv.QuoteRuneToASCII(r)
	return append(out, quoted[1:len(quoted)-1]...)
}

func escaped(r rune) bool { return !unicode.IsPrint(r) }

func hidden(r rune) bool { return r == ' ' || escaped(r) }

// escapedInJSON leaves alone what is below a blank: it stands between the values only.
func escapedInJSON(r rune) bool { return r >= ' ' && escaped(r) }
