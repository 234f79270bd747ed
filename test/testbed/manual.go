package testbed

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Between checks the text between two marks of a page of the manual. With update it writes the text instead.
func Between(t *testing.T, page, name, want string, update bool) {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := "<!-- "+name+": begin -->\n", "<!-- "+name+": end -->"
	before, rest, ok := strings.Cut(string(text), begin)
	got, after, closed := strings.Cut(rest, end)
	if !ok || !closed {
		t.Fatalf("%s has no marks %s", page, name)
	}
	if update {
		if err := os.WriteFile(page, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if got != want {
		t.Errorf("%s is not up to date (run the test with -update):\n%s", page, cmp.Diff(want, got))
	}
}
