package notify

import (
	"regexp"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/display"
)

func TestWhatAChatWouldStyleOrLinkIsCode(t *testing.T) {
	t.Parallel()
	for kind, field := range map[string]string{"mattermost": "text", "slack": "blocks.0.text.text"} {
		s := serve(t, says("ok"))
		d, _ := of(t, s, kind, "")
		e := alertOf("e", 12)
		e.Sentence = `*bob* read kv/www.evil.example/x, a_b_c and :smile: at 14:39 from 10.0.0.7.`
		if err := send(t, d, e); err != nil {
			t.Fatal(err)
		}
		want := "`*bob*` read `kv/www.evil.example/x`, `a_b_c` and `:smile`: at 14:39 from 10.0.0.7."
		if got := gjson.Get(s.requests()[0].body, field).Str; !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s", kind, got)
		}
	}
}

// Outside of code nothing is left that a chat gives a meaning, and no code has a blank or runs in a shell.
func FuzzMarkup(f *testing.F) {
	for _, seed := range []string{evil, "www.1evil", "a\\` b", `"$(id)"`, "(", "x\u00a0y*", "1.1.1.1/x"} {
		f.Add(seed)
	}
	code, meaning := regexp.MustCompile("`[^` ]+`"), regexp.MustCompile("[`*_~@<>&/#|\\[\\]]|[.:]\\pL|\\pL\\.\\d")
	f.Fuzz(func(t *testing.T, text string) {
		for _, form := range []form{markdown, mrkdwn} {
			written := form.words(display.Visible(text))
			if found := meaning.FindString(code.ReplaceAllString(written, " ")); found != "" || strings.Contains(written, "$(") {
				t.Errorf("%q has %q", written, found)
			}
		}
	})
}
