package rules

import (
	"bytes"
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write the tables of docs/rules.md")

const page = "../../../docs/rules.md"

// Whoever writes a rule looks there for what it can name.
func TestThePageNamesEveryFact(t *testing.T) {
	t.Parallel()
	for _, fact := range Facts() {
		if fact.Name == "" || strings.HasSuffix(fact.Name, ".") || !strings.HasSuffix(fact.Doc, ".") || strings.ContainsAny(fact.Doc, "|\n") {
			t.Errorf("%q: %q is no sentence that fits a table", fact.Name, fact.Doc)
		}
	}
	var want bytes.Buffer
	if err := WriteFacts(&want); err != nil {
		t.Fatal(err)
	}
	between(t, page, "facts", want.String())
	want.Reset()
	if err := WriteKeys(&want); err != nil {
		t.Fatal(err)
	}
	between(t, page, "keys", want.String())
}

// Every example of the page is a good file of rules, and its own examples come out.
func TestTheExamplesOfThePageAreGood(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	examples := strings.Split(string(text), "```yaml\n")[1:]
	if len(examples) == 0 {
		t.Fatal("there is none")
	}
	for i, rest := range examples {
		example, _, _ := strings.Cut(rest, "```")
		rules, err := Parse([]byte(example))
		if err != nil {
			t.Errorf("example %d:\n%v", i+1, err)
		}
		for _, rule := range rules {
			if failures := rule.Try(); len(failures) > 0 && !rule.Off {
				t.Errorf("example %d: %v", i+1, failures)
			}
		}
	}
}

// between holds that a text stands between two marks of the page.
func between(t *testing.T, page, name, want string) {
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
	if *update {
		if err := os.WriteFile(page, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if got != want {
		t.Errorf("%s is not up to date (-update mends it):\n%s", page, cmp.Diff(want, got))
	}
}
