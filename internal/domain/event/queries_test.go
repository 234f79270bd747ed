package event

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fieldsOf are the names of all fields below a type, as JSON has them.
func fieldsOf(of reflect.Type, path string, add func(string)) {
	for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice {
		of = of.Elem()
	}
	if of.Kind() != reflect.Struct {
		return
	}
	for i := range of.NumField() {
		name, _, _ := strings.Cut(of.Field(i).Tag.Get("json"), ",")
		add(path + name)
		fieldsOf(of.Field(i).Type, path+name+".", add)
	}
}

// Whoever pastes a query from the documentation finds something: each field, kind and rule in it exists.
func TestTheDocumentationNamesFieldsThatThereAre(t *testing.T) {
	t.Parallel()
	known := make(map[string]bool)
	fieldsOf(reflect.TypeFor[Event](), "", func(name string) { known[name] = true })
	rules, err := os.ReadFile("../../../ossec-snippets/rules/vault_rules_enriched.xml")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := filepath.Glob("../../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	met := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range regexp.MustCompile(`data\.custom_vault\.([a-z_]+(?:\.[a-z_]+)*)(?:: "?([a-z-]+))?`).FindAllStringSubmatch(string(text), -1) {
			if met++; !known[found[1]] || found[1] == "event" && found[2] != "" && !slices.Contains(Kinds(), Kind(found[2])) {
				t.Errorf("%s: there is no %s", page, found[0])
			}
		}
		if filepath.Base(page) != "queries.md" {
			continue
		}
		for _, found := range regexp.MustCompile(`rule\.id: "(\d+)"`).FindAllStringSubmatch(string(text), -1) {
			if met++; !strings.Contains(string(rules), `<rule id="`+found[1]+`"`) {
				t.Errorf("%s: there is no rule %s", page, found[1])
			}
		}
	}
	if met < 20 {
		t.Errorf("only %d fields were found", met)
	}
}
