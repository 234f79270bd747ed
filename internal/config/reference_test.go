package config

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/test/golden"
)

// Every field is a key with a name and a meaning, and every key is in the reference, with the default that holds.
func TestEveryKeyIsDocumented(t *testing.T) {
	t.Parallel()
	keys := make(map[string]Key)
	for _, key := range Reference() {
		keys[key.Path] = key
	}
	var walk func(prefix string, of reflect.Type)
	walk = func(prefix string, of reflect.Type) {
		for i := range of.NumField() {
			field := of.Field(i)
			if field.Tag.Get("yaml") == "-" {
				continue
			}
			key, there := keys[prefix+field.Tag.Get("yaml")]
			delete(keys, key.Path)
			switch {
			case !there:
				t.Errorf("%s.%s is not in the reference", of.Name(), field.Name)
			case field.Tag.Get("yaml") == "" || key.Type == "":
				t.Errorf("%s.%s has no name or type", of.Name(), field.Name)
			case len(key.Doc) < 5 || strings.ContainsAny(key.Doc, "|\n") || !strings.HasSuffix(key.Doc, "."):
				t.Errorf("%s: %q is no sentence that fits a table", key.Path, key.Doc)
			}
			for inner, suffix := field.Type, "."; ; inner, suffix = inner.Elem(), "[]." {
				if inner.Kind() == reflect.Struct && !isText(inner) {
					walk(key.Path+suffix, inner)
				}
				if inner.Kind() != reflect.Slice {
					break
				}
			}
		}
	}
	walk("", reflect.TypeFor[Config]())
	for _, own := range notifyKeys() {
		if doc := keys["notify[]."+own.Name].Doc; strings.ContainsAny(doc, "|\n") || !strings.HasSuffix(doc, ".") {
			t.Errorf("notify[].%s: %q is no sentence that fits a table", own.Name, doc)
		}
		delete(keys, "notify[]."+own.Name)
	}
	for path := range keys {
		t.Errorf("the reference has %s, which is no key", path)
	}
}

func TestTheReferenceSaysWhatHolds(t *testing.T) {
	t.Parallel()
	want := map[string]Key{
		"wazuh.home":                 {Default: "/var/ossec"},
		"wazuh.api.addresses":        {},
		"wazuh.api.timeout":          {Default: (15 * time.Second).String()},
		"clusters":                   {},
		"clusters[].name":            {Required: true},
		"clusters[].nodes[].address": {Required: true},
		"decide":                     {},
		"decide.observe_only":        {Default: "false"},
		"decide.seal":                {Default: "observe"},
		"publish.pace":               {Default: "1500"},
	}
	for _, key := range Reference() {
		if w, ok := want[key.Path]; ok {
			golden.Check(t, key.Path, key.Type)
			if key.Default != w.Default || key.Required != w.Required {
				t.Errorf("%+v, want %+v", key, w)
			}
			delete(want, key.Path)
		}
	}
	if len(want) > 0 {
		t.Errorf("missing: %v", want)
	}
}

const configure = "../../docs/configure.md"

// docs/configure.md holds the reference between two marks; go test ./internal/config -update puts it there.
func TestTheDocumentationHoldsTheReference(t *testing.T) {
	t.Parallel()
	const begin, end = "<!-- reference: enrich config reference -->\n", "<!-- end of reference -->\n"
	text, err := os.ReadFile(configure)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(text), begin)
	got, after, closed := strings.Cut(rest, end)
	if !ok || !closed {
		t.Fatalf("%s has no marks", configure)
	}
	var want bytes.Buffer
	if err := WriteReference(&want); err != nil {
		t.Fatal(err)
	}
	if golden.Updating() {
		if err := os.WriteFile(configure, []byte(before+begin+want.String()+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if got != want.String() {
		t.Errorf("%s is not up to date (-update mends it):\n%s", configure, cmp.Diff(want.String(), got))
	}
}

// keyInText finds what looks like a key in running text.
var keyInText = regexp.MustCompile("(?m)(?:^|[\\s`(])((?:wazuh|clusters\\[\\]|lookup|declared|decide|notify\\[\\]|publish|store|metrics|control|log)(?:\\.[a-z_]+(?:\\[\\])?)+)")

// Whoever looks for a key that a page names has to find it.
func TestTheDocumentationNamesNoKeyThatIsNone(t *testing.T) {
	t.Parallel()
	// A file, a service of wazuh-docker, and a field of a finding.
	known := map[string]bool{"store.json": true, "wazuh.manager": true, "wazuh.rule.level": true}
	for _, key := range Reference() {
		known[key.Path] = true
	}
	pages, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	named := 0
	for _, page := range pages {
		if name := filepath.Base(page); name == "rules.md" || name == "architecture.md" { // names of conditions, and of files
			continue
		}
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range keyInText.FindAllStringSubmatch(string(text), -1) {
			if named++; !known[found[1]] {
				t.Errorf("%s: %s is no key", page, found[1])
			}
		}
	}
	if named < 50 {
		t.Errorf("only %d keys were found", named)
	}
}

// Every example in the documentation is a good configuration, as far as it goes.
func TestTheExamplesInTheDocumentationAreGood(t *testing.T) {
	t.Parallel()
	pages, err := filepath.Glob("../../docs/notify*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range append(pages, configure, "../../docs/console.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		examples := strings.Split(string(text), "```yaml\n")[1:]
		if len(examples) == 0 {
			t.Errorf("%s has none", page)
		}
		for i, rest := range examples {
			example, _, _ := strings.Cut(rest, "```")
			if _, err := Parse([]byte(example)); err != nil {
				t.Error(fmt.Errorf("%s, example %d: %w", page, i+1, err))
			}
		}
	}
}
