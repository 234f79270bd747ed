package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/sealer"
)

var update = flag.Bool("update", false, "write docs/reference.md")

const referenceHead = `# Reference

This page is generated from the code. It has [exit codes](#exit-codes), [events](#events), [their fields](#fields-of-events) and [commands](#commands).
Other pages have [configuration keys](configure.md#every-key), [faults](faults.md) and [metrics](operate.md#metrics).

## Exit codes

The help of a command says which of them it uses.

| code | meaning |
|---|---|
`

// declared are the declarations of one kind in a package, with their comments.
func declared[T ast.Node](t *testing.T, dir string) (found []T) {
	t.Helper()
	files, err := filepath.Glob(dir + "/*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			if wanted, is := node.(T); is && !strings.HasSuffix(name, "_test.go") {
				found = append(found, wanted)
			}
		}
	}
	return found
}

func tableRow(cells ...string) string {
	for i, cell := range cells {
		cells[i] = strings.ReplaceAll(strings.Join(strings.Fields(cell), " "), "|", `\|`)
	}
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// fieldRows has a row for each field of a part of an event.
func fieldRows(part reflect.Type, prefix string, comments map[string]string) string {
	var rows strings.Builder
	for field := range part.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		of := field.Type
		if of.Kind() == reflect.Pointer {
			of = of.Elem()
		}
		kind, known := map[reflect.Kind]string{reflect.Struct: "object", reflect.Slice: "list", reflect.String: "text", reflect.Bool: "boolean"}[of.Kind()]
		if !known {
			kind = "number"
		}
		rows.WriteString(tableRow("`"+prefix+name+"`", kind, comments[part.Name()+"."+field.Name]))
		if of.Kind() == reflect.Struct {
			rows.WriteString(fieldRows(of, prefix+name+".", comments))
		}
	}
	return rows.String()
}

func eventReference(t *testing.T) string {
	t.Helper()
	var page strings.Builder
	page.WriteString("\n## Events\n\nThe first word is the value of `custom_vault.event`. A second one is that of `custom_vault.response.state`.\n\n| event | what happened | why it matters | what to do |\n|---|---|---|---|\n")
	for _, text := range catalog.All() {
		if text.Kind == catalog.KindEvent {
			page.WriteString(tableRow("`"+text.Code+"`", text.What, text.Why, text.Do))
		}
	}
	comments := make(map[string]string)
	for _, spec := range declared[*ast.TypeSpec](t, "../../internal/domain/event") {
		if fields, is := spec.Type.(*ast.StructType); is {
			for _, field := range fields.Fields.List {
				for _, name := range field.Names {
					comments[spec.Name.Name+"."+name.Name] = field.Comment.Text()
				}
			}
		}
	}
	page.WriteString("\n## Fields of events\n\nIn an alert they are below `data.custom_vault`, and Wazuh turns numbers and booleans into text. An event leaves out what does not apply.\n\n| field | type | note |\n|---|---|---|\n")
	return page.String() + fieldRows(reflect.TypeFor[event.Event](), "", comments)
}

func TestTheReferenceIsThatOfTheCode(t *testing.T) {
	t.Parallel()
	const path, command = "../../docs/reference.md", "\n### %s\n\n```text\n%s\n```\n"
	var page strings.Builder
	page.WriteString(referenceHead)
	for _, code := range declared[*ast.ValueSpec](t, "../../internal/platform/exit") {
		if len(code.Values) == 1 {
			page.WriteString(tableRow(types.ExprString(code.Values[0]), code.Comment.Text()))
		}
	}
	page.WriteString(eventReference(t) + "\n## Commands\n")
	for _, help := range helpOf(newRoot()) {
		fmt.Fprintf(&page, command, help.Title, strings.TrimSpace(help.Text))
	}
	for _, text := range declared[*ast.ValueSpec](t, "../vault-seal") {
		if text.Names[0].Name == "usage" {
			usage := strings.ReplaceAll(types.ExprString(text.Values[0]), "` + sealing.DefaultConfigFile + `", sealer.DefaultConfigFile)
			fmt.Fprintf(&page, command, "vault-seal", strings.Trim(usage, "`\n"))
		}
	}
	if *update {
		if err := os.WriteFile(path, []byte(page.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	there, err := os.ReadFile(path)
	if diff := cmp.Diff(string(there), page.String()); err != nil || diff != "" {
		t.Errorf("run go test ./cmd/enrich -run Reference -update (%v):\n%s", err, diff)
	}
}
