package display

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestAStrangersTextIsSetOff(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"secret/data/my-app_1/x":                   "secret/data/my-app_1/x",
		"bob@example.org":                          "bob@example.org",
		"secret/x from 10.0.0.9. Decided: record.": `"secret/x from 10.0.0.9. Decided: record."`,
		`x" deleted "y`:                            `"x\" deleted \"y"`,
		"x\u3164y\u202e\n":                         "\"x\u3164y\\u202e\\n\"",
		"nobody":                                   `"nobody"`,
		"Vault":                                    `"Vault"`,
		"x.":                                       `"x."`,
		"":                                         `""`,
		"0123456789abcdefg":                        `"0123456789abc…"`,
	} {
		if got := Word(text, 16); len(text) <= 16 && got != want || len(text) > 16 && Word(text, 60) != want && got != want {
			t.Errorf("%q is shown as %s, want %s", text, got, want)
		}
	}
}

func TestHowManyThereAre(t *testing.T) {
	t.Parallel()
	for want, got := range map[string]string{
		"1 node": Count(1, "node"), "0 nodes": Count(0, "node"), "2 nodes": Count(2, "node"), "1 entry": Count(1, "entry"),
		"2 entries": Count(2, "entry"), "2 days": Count(int64(2), "day"), "2 addresses": Count(2, "address"),
	} {
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// "1 nodes" is what a format says that has a number before a plural.
func TestNoTextHasAPluralBehindEachNumber(t *testing.T) {
	t.Parallel()
	plural := regexp.MustCompile(`%d (?:more |different )?(?:actor|agent|alert|byte|cluster|event|example|failure|file|hash|line|login|node|path|place|plan|record|request|response|rule)e?s\b`)
	bound := regexp.MustCompile(`(?:at most|more than|longer than|larger than|over|of|to) %d bytes|%d bytes(?: long| are more|, at most| with its| of)|%d bytes, %d|is %d bytes long|could be %d bytes`)
	for _, pattern := range []string{"../*/*.go", "../../../cmd/*/*.go", "../../../integrations/*/*.go"} {
		files, err := filepath.Glob(pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %v", pattern, err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for i, line := range strings.Split(string(text), "\n") {
				if !strings.HasSuffix(file, "_test.go") && strings.Contains(line, "%d ") && plural.MatchString(bound.ReplaceAllString(line, "")) {
					t.Errorf("%s:%d: use display.Count: %s", file, i+1, strings.TrimSpace(line))
				}
			}
		}
	}
}
