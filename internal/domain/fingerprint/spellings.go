package fingerprint

import (
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// MaxInput is the longest value that can be looked up, in bytes.
const MaxInput = 64 << 10

// label is what stands before a value in a line of a .env file, of YAML or JSON, or of an HTTP header.
var label = regexp.MustCompile(`^(?:(?i:authorization: *)?(?i:bearer) +|(?:export +)?"?[A-Za-z_][\w.-]*"? *(?:= *|: +))`)

// Spellings returns the texts that Vault may hold of an input, at most 8. A hash matches only the exact text, and editors, shells
// and clipboards add line ends, blanks and quotes.
func Spellings(input string) []string {
	trimmed := strings.TrimSpace(input)
	if trimmed == "" {
		return nil
	}
	all := []string{input, strings.TrimRight(input, "\r\n"), trimmed}
	if strings.ContainsAny(trimmed, "\r\n") { // such as a key in PEM
		unix := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(trimmed)
		all = append(all, unix, unix+"\n", strings.ReplaceAll(unix+"\n", "\n", "\r\n"))
	} else {
		bare := unquote(strings.TrimSuffix(label.ReplaceAllString(trimmed, ""), ","))
		all = append(all, trimmed+"\n", unquote(trimmed), label.ReplaceAllString(trimmed, ""), bare, alert.InnerToken(bare))
	}
	var distinct []string
	for _, text := range all {
		if strings.TrimSpace(text) != "" && !slices.Contains(distinct, text) {
			distinct = append(distinct, text)
		}
	}
	return distinct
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
