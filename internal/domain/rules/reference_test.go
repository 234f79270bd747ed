package rules

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"custom-vault/test/golden"
	"custom-vault/test/testbed"
)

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
	testbed.Between(t, page, "facts", want.String(), golden.Updating())
	want.Reset()
	if err := WriteKeys(&want); err != nil {
		t.Fatal(err)
	}
	testbed.Between(t, page, "keys", want.String(), golden.Updating())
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
