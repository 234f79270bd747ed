package display

import (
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
