package commands

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/sealer"
)

var update = flag.Bool("update", false, "write docs/reference.md")

const referenceHead = `# Reference

This page is generated from the code. It has [exit codes](#exit-codes), [events](#events), [their fields](#fields-of-events) and [commands](#commands).
Other pages have [configuration keys](configure.md#every-key), [health checks](faults.md) and [metrics](operate.md#metrics).

## Exit codes

All commands share these codes, and ` + "`enrich help exit-codes`" + ` prints them. The help of a command lists those that it uses.

| code | meaning |
|---|---|
`

func tableRow(cells ...string) string {
	for i, cell := range cells {
		cells[i] = strings.ReplaceAll(strings.Join(strings.Fields(cell), " "), "|", `\|`)
	}
	return "| " + strings.Join(cells, " | ") + " |\n"
}

// fieldRows has a row for each field of a part of an event.
func fieldRows(part reflect.Type, prefix string) string {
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
		rows.WriteString(tableRow("`"+prefix+name+"`", kind, field.Tag.Get("doc")))
		if of.Kind() == reflect.Struct {
			rows.WriteString(fieldRows(of, prefix+name+"."))
		}
	}
	return rows.String()
}

func eventReference() string {
	var page strings.Builder
	page.WriteString("\n## Events\n\nThe first word is the value of `custom_vault.event`. A second one is that of `custom_vault.response.state`.\n\n| event | what happened | why it matters | what to do |\n|---|---|---|---|\n")
	for _, text := range catalog.All() {
		if text.Kind == catalog.KindEvent {
			page.WriteString(tableRow("`"+text.Code+"`", text.What, text.Why, text.Do))
		}
	}
	page.WriteString("\n## Fields of events\n\nIn an alert they are below `data.custom_vault`, and Wazuh turns numbers and booleans into text. An event leaves out what does not apply.\n\n| field | type | note |\n|---|---|---|\n")
	return page.String() + fieldRows(reflect.TypeFor[event.Event](), "")
}

func TestTheReferenceIsThatOfTheCode(t *testing.T) {
	t.Parallel()
	const path, command = "../../../docs/reference.md", "\n### %s\n\n```text\n%s\n```\n"
	var page strings.Builder
	page.WriteString(referenceHead)
	for _, code := range slices.Sorted(maps.Keys(exit.Meanings)) {
		page.WriteString(tableRow(strconv.Itoa(code), exit.Meanings[code]))
	}
	page.WriteString(eventReference() + "\n## Commands\n")
	for _, help := range helpOf(NewRoot("test")) {
		fmt.Fprintf(&page, command, help.Title, strings.TrimSpace(help.Text))
	}
	fmt.Fprintf(&page, command, "vault-seal", strings.TrimSpace(sealer.Usage))
	if *update {
		if err := os.WriteFile(path, []byte(page.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	there, err := os.ReadFile(path)
	if diff := cmp.Diff(string(there), page.String()); err != nil || diff != "" {
		t.Errorf("run go test ./internal/cli/commands -run Reference -update (%v):\n%s", err, diff)
	}
}
