package strictyaml

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"custom-vault/test/golden"
)

type saved struct {
	Yes     bool         `yaml:"yes"`
	Restart bool         `yaml:"restart"`
	Name    string       `yaml:"name"`
	Network netip.Prefix `yaml:"network"`
	Size    int          `yaml:"size"`
	From    time.Time    `yaml:"from"`
}

func TestYAMLIsReadAsToolsSaveIt(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"true: true\nrestart: false\nname: a b\n", "'yes': Yes\nrestart: off\nname: a b", "\ufeffyes: true\r\nname: >-\r\n  a\r\n  b\r\n",
	} {
		var got saved
		if _, err := Read([]byte(text), &got, "yaml"); err != nil || got != (saved{Yes: true, Name: "a b"}) {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
}

func TestTimesAndNumbersAreReadAsToolsSaveThem(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"2026-12-24 09:00:00+01:00", "2026-12-24T09:00+01:00", "2026-12-24 09:00:00 +0100", "2026-12-24T08:00:00.000Z"} {
		var got saved
		_, err := Read([]byte("size: '2'\nfrom: "+from), &got, "yaml")
		if err != nil || got.Size != 2 || !got.From.Equal(time.Date(2026, 12, 24, 8, 0, 0, 0, time.UTC)) {
			t.Errorf("%s: %+v, %v", from, got, err)
		}
	}
}

func TestMistakesOfSavingAreNamed(t *testing.T) {
	t.Parallel()
	var indented strings.Builder
	for i := range 100 {
		indented.WriteString(strings.Repeat(" ", i) + "a:\n")
	}
	for _, text := range []string{
		"name: “break-glass”",
		"name:\u00a0a\nsize: 1\n",
		"from: 2026-12-24 09:00",
		"network: 10.0.0.0/33",
		"name: " + strings.Repeat("[", 20_000),
		"name: " + strings.Repeat("{a: ", 9_000),
		strings.Repeat("- ", 20_000) + "a",
		strings.Repeat("? ", 20_000) + "a",
		indented.String(),
	} {
		_, err := Read([]byte(text), new(saved), "yaml")
		if err == nil {
			t.Fatalf("%.30q was taken", text)
		}
		message, _, _ := strings.Cut(err.Error(), "\n")
		golden.Check(t, fmt.Sprintf("%.30q", text), message)
	}
	long := strings.Repeat("- name: a\n  list: [b, {c: d}]\n  more:\n    - e\n", 500)
	if err := CheckDepth([]byte(long)); err != nil {
		t.Errorf("a long list is taken for a deep one: %v", err)
	}
}

func FuzzCheckDepth(f *testing.F) {
	f.Add("a: [b, {c: d}]\ne:\n- - ? f\n")
	f.Fuzz(func(t *testing.T, text string) {
		if CheckDepth([]byte(text)) != nil && len(text) <= MaxDepth {
			t.Errorf("%q is too short to be too deep", text)
		}
	})
}
