package display

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestALineIsBrokenBetweenWords(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text string
		want []string
	}{
		{"", []string{""}},
		{"one two three", []string{"one two", "three"}},
		{"one two thr", []string{"one two", "thr"}},
		{"a/path/that/is/long b", []string{"a/path/tha", "t/is/long", "b"}},
		{"日本語のテキスト x", []string{"日本語のテ", "キスト x"}}, // each takes two columns
		{"red\x1b[31m", []string{`red\x1b[31`, "m"}},
	} {
		if got := Wrap(c.text, 10); !slices.Equal(got, c.want) {
			t.Errorf("%q: %q", c.text, got)
		}
	}
}

func TestNothingIsLostAndNoLineIsTooWide(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		text, columns := rapid.String().Draw(t, "text"), rapid.IntRange(2, 90).Draw(t, "columns")
		lines := Wrap(text, columns)
		for _, line := range lines {
			if width(line) > columns {
				t.Errorf("%q is wider than %d", line, columns)
			}
		}
		joined := func(s string) string { return strings.Join(strings.Fields(s), "") }
		if got, want := joined(strings.Join(lines, "")), joined(Visible(text)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	})
}
