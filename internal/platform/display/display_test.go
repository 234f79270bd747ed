package display

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

// hostile holds what a terminal or a reader can be misled by: escape sequences, the one-character CSI, marks that turn
// the writing direction, a character of no width, one beyond the basic plane, DEL, NUL, a newline, and what is no
// UTF-8.
const hostile = "a\x1b[31mb\u009b31mc\u202ed\u200be\U000e0041f\x7fg\x00h\r\ni\xff é\U0001f512"

func acts(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
}

func TestHowHostileTextIsShown(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ got, want string }{
		"kept":     {Clip(hostile, 100), "a\x1b[31mb\u009b31mc\u202ed\u200be\U000e0041f\x7fg�h\r\ni� é\U0001f512"},
		"one line": {Line(hostile, 100), "a [31mb 31mc d e f g h i� é\U0001f512"},
		"visible":  {Visible(hostile), `a\x1b[31mb\u009b31mc\u202ed\u200be\U000e0041f\x7fg\x00h\r\ni` + "� é\U0001f512"},
		"lines":    {VisibleLines("one\x1b[31m\n  two\u009b"), `one\x1b[31m` + "\n" + `  two\u009b`},
		"ASCII":    {ASCII(hostile, 100), `a [31mb\u009b31mc\u202ed\u200be\U000e0041f g h  i\ufffd \u00e9\U0001f512`},
	} {
		if c.got != c.want {
			t.Errorf("%s: %q, want %q", name, c.got, c.want)
		}
	}
}

func TestVisibleJSONMeansTheSame(t *testing.T) {
	t.Parallel()
	said := strings.ToValidUTF8(hostile, "?")
	text, err := json.MarshalIndent(map[string]string{"key" + said: said}, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	shown := VisibleJSON(text)
	if acts(strings.ReplaceAll(string(shown), "\n", "")) || !strings.Contains(string(shown), "é\U0001f512") {
		t.Errorf("shown as %q", shown)
	}
	var back map[string]string
	if err := json.Unmarshal(shown, &back); err != nil || back["key"+said] != said {
		t.Errorf("read back %q, %v", back, err)
	}
}

// A cut leaves whole characters, says that something is missing, and keeps the bound with its mark.
func TestCuts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ got, want string }{
		"fits":                       {Clip("ééé", 6), "ééé"},
		"one byte too long":          {Clip("éééa", 6), "é…"},
		"within a character":         {Clip("aééé", 6), "aé…"},
		"long, and short once valid": {Clip(strings.Repeat("\xff", 100), 10), "�…"},
		"a line of blanks":           {Line(strings.Repeat(" ", 100)+"a", 10), "…"},
		"a line that folds":          {Line("a"+strings.Repeat(" ", 20)+"b", 10), "a b"},
		"a long line":                {Line("one two three", 10), "one two…"},
		"ASCII that fits":            {ASCII("0123456789", 10), "0123456789"},
		"ASCII":                      {ASCII("0123456789a", 10), "0123456..."},
		"within an escape":           {ASCII("012é456789a", 10), "012..."},
		"no room":                    {Prefix("é", 1), ""},
		"less than none":             {Prefix("é", -1), ""},
		"no UTF-8":                   {Prefix("\x80\x80\x80\x80\x80\x80\x80", 6), "\x80\x80\x80\x80\x80\x80"},
		"the end of a character":     {Prefix("a\U0001f512b", 5), "a\U0001f512"},
		"half a character":           {Prefix("a\U0001f512b", 4), "a"},
	} {
		if c.got != c.want {
			t.Errorf("%s: %q, want %q", name, c.got, c.want)
		}
	}
}

func FuzzShownTextIsBoundedAndDoesNothing(f *testing.F) {
	f.Add(hostile, uint8(20))
	f.Add(strings.Repeat(hostile, 30), uint8(200))
	f.Add("\xf0\x9f\x94", uint8(3))
	f.Fuzz(func(t *testing.T, s string, bound uint8) {
		most := max(int(bound), len(mark))
		for name, shown := range map[string]string{"line": Line(s, most), "ASCII": ASCII(s, most)} {
			if acts(shown) || len(shown) > most {
				t.Errorf("%s: %q, of at most %d bytes", name, shown, most)
			}
		}
		if kept := Clip(s, most); len(kept) > most || !utf8.ValidString(kept) || strings.Contains(kept, "\x00") {
			t.Errorf("kept %q, of at most %d bytes", kept, most)
		}
		if acts(Visible(s)) {
			t.Errorf("visible %q", Visible(s))
		}
		if begins := Prefix(s, most); !strings.HasPrefix(s, begins) || len(begins) > most {
			t.Errorf("prefix %q, of at most %d bytes", begins, most)
		}
	})
}
