package display

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// ours are words that our sentences have where a name may stand. A stranger who is called so is quoted.
var ours = []string{"nobody", "somebody", "anybody", "everybody", "unknown", "vault", "wazuh"}

// Word is text of a stranger within a sentence of ours, of which at most most bytes are shown. One plain word stays as
// it is. All else is put into quotation marks, so that nobody takes it for our own words.
func Word(s string, most int) string {
	if s = Clip(s, most); isPlain(s) {
		return s
	}
	return strconv.Quote(s)
}

func isPlain(s string) bool {
	if s == "" || strings.ContainsRune(".:,-", rune(s[len(s)-1])) || slices.Contains(ours, strings.ToLower(s)) {
		return false
	}
	return !strings.ContainsFunc(s, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune("._-/@:+=%*~", r)
	})
}

// Words is a list of such texts.
func Words(list []string, most int) string {
	shown := make([]string, len(list))
	for i, s := range list {
		shown[i] = Word(s, most)
	}
	return strings.Join(shown, ", ")
}

// Count says how many there are of a thing: 1 node, 2 nodes, 3 entries, 4 addresses.
func Count[N ~int | ~int64](n N, thing string) string {
	return fmt.Sprintf("%d %s", n, Many(n, thing))
}

// Many is the name of a thing as it stands behind a number that is written otherwise.
func Many[N ~int | ~int64](n N, thing string) string {
	last := func(endings ...string) bool {
		return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(thing, ending) })
	}
	switch {
	case n == 1:
		return thing
	case last("s", "x", "ch", "sh"):
		return thing + "es"
	case last("y") && !last("ay", "ey", "oy"):
		return strings.TrimSuffix(thing, "y") + "ies"
	}
	return thing + "s"
}

// Age is a time that has passed, as precise as people want it.
func Age(passed time.Duration) string {
	switch {
	case passed < time.Minute:
		return passed.Round(time.Second).String()
	case passed < 48*time.Hour:
		return strings.TrimSuffix(passed.Round(time.Minute).String(), "0s")
	}
	return fmt.Sprintf("%d days", int(passed.Hours()/24))
}

// Span is a duration in its largest unit, rounded down: "59 min".
func Span(d time.Duration) string {
	switch {
	case d < time.Minute:
		return "under a minute"
	case d < time.Hour:
		return fmt.Sprintf("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d.Hours()))
	}
	return fmt.Sprintf("%d days", int(d.Hours()/24))
}

// Shorten cuts a text that is safe to show to at most most characters, not bytes. A cut is marked.
func Shorten(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return string([]rune(text)[:most-1]) + "…"
}
