package replay

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the tables of docs/rules.md")

// The page's tables have every key of a file of tests, and of a report.
func TestThePageNamesEveryKey(t *testing.T) {
	t.Parallel()
	type part struct {
		prefix string
		fields reflect.Type
	}
	for name, table := range map[string]struct {
		tag   string
		parts []part
	}{
		"tests": {"yaml", []part{{"", reflect.TypeFor[TestFile]()}, {"tests[].", reflect.TypeFor[Test]()}, {"tests[].people[].", reflect.TypeFor[Person]()}}},
		"report": {"json", []part{
			{"", reflect.TypeFor[Report]()}, {"foreign_places[].", reflect.TypeFor[Origin]()},
			{"faults[].", reflect.TypeFor[Fault]()}, {"results[].", reflect.TypeFor[Result]()}, {"results[].done[].", reflect.TypeFor[Outcome]()},
			{"results[].done[].first.", reflect.TypeFor[Sight]()}, {"results[].matched[].", reflect.TypeFor[RuleCount]()}, {"difference.", reflect.TypeFor[Difference]()},
		}},
	} {
		text, err := os.ReadFile("../../../docs/rules.md")
		if err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(string(text), "<!-- "+name+": begin -->\n")
		got, _, _ := strings.Cut(rest, "<!-- "+name+": end -->")
		want := "| key | meaning |\n|---|---|\n"
		for _, of := range table.parts {
			for i := range of.fields.NumField() {
				tag := of.fields.Field(i).Tag
				key, _, _ := strings.Cut(tag.Get(table.tag), ",")
				want += fmt.Sprintf("| `%s%s` | %s |\n", of.prefix, key, tag.Get("doc"))
			}
		}
		if *update && rest != "" {
			page := strings.TrimSuffix(string(text), rest) + want + strings.TrimPrefix(rest, got)
			if err := os.WriteFile("../../../docs/rules.md", []byte(page), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		if got != want {
			t.Errorf("docs/rules.md is not up to date: run make docs. It should have:\n%s", want)
		}
	}
}
