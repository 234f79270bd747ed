package fingerprint

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"custom-vault/internal/domain/alert"
)

// MaxInput is the longest value that can be looked up, in bytes.
const MaxInput = 64 << 10

// label is what stands before a value in a line of a .env file, of YAML or JSON, or of an HTTP header.
var label = regexp.MustCompile(`^(?:(?i:authorization: *)?(?i:bearer) +|(?:export +)?"?[A-Za-z_][\w.-]*"? *(?:= *|: +))`)

var (
	commentLine = regexp.MustCompile(`(?m)^[ \t]*(#|;|//).*$`)
	// commented matches a value, in quotes or not, with a comment behind it.
	commented = regexp.MustCompile(`^("[^"]*"|'[^']*'|.*?),?[ \t]+(#|;|//)`)
)

// Spellings returns the texts that Vault may hold of an input, at most 12. A hash matches only the exact text, and editors, shells
// and clipboards add line ends, blanks, quotes and comments.
func Spellings(input string) []string {
	trimmed := strings.TrimSpace(input)
	if trimmed == "" {
		return nil
	}
	all := []string{input, strings.TrimRight(input, "\r\n"), trimmed}
	unix := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(trimmed)
	all = append(all, unix, unix+"\n")
	line := unix
	if strings.Contains(unix, "\n") { // such as a key in PEM
		all = append(all, strings.ReplaceAll(unix+"\n", "\n", "\r\n"))
		line = strings.TrimSpace(commentLine.ReplaceAllString(unix, ""))
	}
	if !strings.Contains(line, "\n") {
		all = append(all, valuesIn(line)...)
	}
	var distinct []string
	for _, text := range all {
		if strings.TrimSpace(text) != "" && !slices.Contains(distinct, text) {
			distinct = append(distinct, text)
		}
	}
	return distinct
}

// valuesIn returns the ways to read one line.
func valuesIn(line string) []string {
	value := label.ReplaceAllString(line, "")
	bare := unquote(strings.TrimSuffix(value, ","))
	uncommented := bare
	if match := commented.FindStringSubmatch(value); match != nil {
		uncommented = unquote(match[1])
	}
	// macOS can save an accent as a character of its own.
	return []string{unquote(line), value, bare, uncommented, norm.NFC.String(uncommented), alert.InnerToken(uncommented)}
}

func unquote(text string) string {
	for _, quotes := range [][2]string{{`"`, `"`}, {`'`, `'`}, {"`", "`"}, {"“", "”"}} {
		inner, opens := strings.CutPrefix(text, quotes[0])
		inner, closes := strings.CutSuffix(inner, quotes[1])
		if opens && closes {
			return inner
		}
	}
	return text
}
