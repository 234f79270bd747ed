package daemon_test

import (
	"os/user"
	"regexp"
	"testing"

	"custom-vault/test/golden"
)

var (
	excerptLine = regexp.MustCompile(`(?m)^([> ] +\d+ \|.*| +\^)$\n?`)
	position    = regexp.MustCompile(`\.yml:\d+:\d+`)
)

// withoutExcerpts prepares a configuration error for the golden file. Its columns depend on the temporary folder's name.
func withoutExcerpts(text string) string {
	text = excerptLine.ReplaceAllString(text, "")
	return golden.MaskTimes(position.ReplaceAllString(text, ".yml:LINE:COLUMN"))
}

// withoutUser prepares a text for the golden file that names the user who runs the tests.
func withoutUser(t *testing.T, text string) string {
	t.Helper()
	current, err := user.Current()
	must(t, err)
	name := regexp.MustCompile(`\b` + regexp.QuoteMeta(current.Username) + `\b`)
	return golden.MaskTimes(name.ReplaceAllString(text, "USER"))
}
