package display

import (
	"regexp"
	"strings"
)

var plainForShell = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// ShellWord makes a text one word for a shell.
func ShellWord(text string) string {
	if plainForShell.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Command joins words to a command that a person can paste. Each stays one word, and control characters are made visible.
func Command(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = ShellWord(Visible(word))
	}
	return strings.Join(quoted, " ")
}
