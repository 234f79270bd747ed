package strictyaml

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/test/golden"
)

type shade string

func (s *shade) UnmarshalText(text []byte) error {
	if *s = shade(text); *s != "light" && *s != "dark" {
		return fmt.Errorf("no shade is called %q", text)
	}
	return nil
}

type room struct {
	Name  string        `yaml:"name"`
	Size  int           `yaml:"size"`
	Warm  bool          `yaml:"warm"`
	Shade shade         `yaml:"shade"`
	Every time.Duration `yaml:"every"`
	Doors []string      `yaml:"doors"`
}

type house struct {
	Street string `yaml:"street"`
	Rooms  []room `yaml:"rooms"`
	Garden struct {
		Trees int `yaml:"trees"`
	} `yaml:"garden"`
}

func TestADocumentIsReadOverWhatIsThere(t *testing.T) {
	t.Parallel()
	got := house{Street: "left out"}
	got.Garden.Trees = 3
	_, err := Read([]byte(`# a house
rooms:
  - {name: 007, size: 12, warm: true, shade: dark, every: 2h, doors: [a, "b"]}
  - name: >
      folded
      text
    size:
garden: {}
`), &got, "yaml")
	want := house{Street: "left out", Rooms: []room{
		{Name: "007", Size: 12, Warm: true, Shade: "dark", Every: 2 * time.Hour, Doors: []string{"a", "b"}}, {Name: "folded text\n"},
	}}
	want.Garden.Trees = 3
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

// Somebody who mends one mistake should not meet the next one only then.
func TestDaysAreADuration(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]time.Duration{"2d": 48 * time.Hour, "36h": 36 * time.Hour, "0d": 0, "-1d": -1, "d": -1, "1.5d": -1, "1d2h": -1} {
		var read struct {
			Every time.Duration `yaml:"every"`
		}
		if _, err := Read([]byte("every: "+text), &read, "yaml"); (err != nil) != (want < 0) || err == nil && read.Every != want {
			t.Errorf("%s: %s, %v", text, read.Every, err)
		}
	}
}

func TestAllMistakesAreToldAtOnceWithTheirPlaces(t *testing.T) {
	t.Parallel()
	_, err := Read([]byte(`street: [x]
roms:
  - {}
rooms:
  - name: a
    name: b
    size: 1.5
    warm: yep
    shade: grey
    every: 5
    doors: one
    trees: 2
  - x
garden: []
`), new(house), "yaml")
	var mistakes Mistakes
	if !errors.As(In("house.yml", err), &mistakes) {
		t.Fatal(err)
	}
	var got []string
	for _, m := range mistakes {
		head, _, _ := strings.Cut(m.String(), "\n")
		got = append(got, head)
		lines := strings.Split(m.Excerpt, "\n")
		for i, line := range lines {
			if strings.HasPrefix(line, ">") && strings.IndexByte(lines[i+1], '^') != len("> 12 | ")+m.Column-1 {
				t.Errorf("the caret is elsewhere:\n%s", m)
			}
		}
	}
	golden.Check(t, "", got...)
	if len(got) != 11 {
		t.Errorf("%d mistakes, want 11", len(got))
	}
}

// Whoever reads a text finds mistakes inside it: they are told where they were written, however YAML let that be done.
func TestAPlaceInsideATextIsFound(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text         string
		line, column int
	}{
		"plain":              {"street: abc XYZ", 1, 13},
		"in double quotes":   {`street: "a\"c XYZ"`, 1, 15},
		"in single quotes":   {`street: 'abc XYZ'`, 1, 14},
		"in lines":           {"street: |\n  abc\n  XYZ", 3, 3},
		"in folded lines":    {"street: >-\n  abc\n\n\n  XYZ", 5, 3},
		"behind the same":    {"# XYZ\nstreet: XY XYZ", 2, 12},
		"in lines of a flow": {"street: abc\n  XYZ", 2, 3},
	} {
		var h house
		document, err := Read([]byte(c.text), &h, "yaml")
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		document.FailInside("$.street", strings.Index(h.Street, "XYZ"), "this")
		var mistakes Mistakes
		if !errors.As(document.Err(), &mistakes) || mistakes[0].Line != c.line || mistakes[0].Column != c.column {
			t.Errorf("%s: %q: want %d:%d: %v", name, h.Street, c.line, c.column, document.Err())
		}
	}
}

func TestAMissingValueIsToldOfWhatShouldHoldIt(t *testing.T) {
	t.Parallel()
	document, err := Read([]byte("garden: {}\nrooms:\n  - size: 1\n"), new(house), "yaml")
	if err != nil {
		t.Fatal(err)
	}
	document.Fail("$.rooms[0].name", "is missing")
	if got := document.Err().Error(); !strings.HasPrefix(got, "3:5: rooms[0].name: is missing\n") {
		t.Error(got)
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range []string{
		"street: a", "rooms: [{name: 1, size: 2}]", "rooms:\n- doors: |\n   x", "? {a: b}\n: c", "a: &a [x]\nb: *a", "\"\": 1", "---\n---\n", "street: >\n\n", "\xff",
		"rooms: [{size: 99999999999999999999}]", "street: !!str x", "rooms: - - -", "<<: {}", "street: \"\\u0000\"",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var h house
		document, err := Read(text, &h, "yaml")
		if err != nil {
			if err.Error() == "" {
				t.Error("a mistake without a word")
			}
			return
		}
		document.FailInside("$.street", len(h.Street)/2, "here")
		document.Fail("$.rooms[3].name", "there")
		_ = document.Err().Error()
	})
}
