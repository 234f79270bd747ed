// Package rules reads the files in which people write what should follow from an alert. It reads files, and must never
// decide anything.
package rules

import (
	"fmt"
	"io"
	"reflect"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
)

// Fact is something that a condition can name.
type Fact struct {
	Name string // actor.policies
	Type string
	Doc  string
}

// Facts lists everything that a condition can name, from the declarations themselves.
func Facts() []Fact { return factsOf("", reflect.TypeFor[escalation.Facts]()) }

func factsOf(prefix string, of reflect.Type) []Fact {
	var facts []Fact
	for i := range of.NumField() {
		field := of.Field(i)
		fact := Fact{Name: prefix + field.Tag.Get("expr"), Type: typeName(field.Type), Doc: field.Tag.Get("doc")}
		facts = append(facts, fact)
		switch inner := field.Type; {
		case inner.Kind() == reflect.Struct:
			facts = append(facts, factsOf(fact.Name+".", inner)...)
		case inner.Kind() == reflect.Slice && inner.Elem().Kind() == reflect.Struct:
			facts = append(facts, factsOf(fact.Name+"[].", inner.Elem())...)
		}
	}
	return facts
}

func typeName(t reflect.Type) string {
	switch {
	case t == reflect.TypeFor[time.Duration]():
		return "duration"
	case t.Kind() == reflect.Struct:
		return "group"
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct:
		return "list"
	case t.Kind() == reflect.Slice:
		return "list of texts"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.Int:
		return "number"
	}
	return "text"
}

// WriteFacts prints what a condition can name, as Markdown. What is the same in several groups is told once.
func WriteFacts(w io.Writer) error {
	var out strings.Builder
	out.WriteString("| name | type | meaning |\n|---|---|---|\n")
	listed := make(map[string]string) // by what stands behind the group's name
	for _, fact := range Facts() {
		dot := strings.LastIndexByte(fact.Name, '.')
		inner := dot >= 0
		group := fact.Name[:dot+1]
		name := fact.Name[dot+1:]
		if first, known := listed[name+fact.Doc]; inner && known && first != group {
			continue
		}
		if inner {
			listed[name+fact.Doc] = group
		}
		fmt.Fprintf(&out, "| `%s` | %s | %s |\n", fact.Name, fact.Type, fact.Doc)
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// WriteKeys prints the keys of a rule, as Markdown.
func WriteKeys(w io.Writer) error {
	var out strings.Builder
	out.WriteString("| key | type | meaning |\n|---|---|---|\n")
	of := reflect.TypeFor[Rule]()
	for i := range of.NumField() {
		field := of.Field(i)
		kind := typeName(field.Type)
		if field.Type == reflect.TypeFor[escalation.Action]() {
			kind = "text"
		}
		fmt.Fprintf(&out, "| `%s` | %s | %s |\n", field.Tag.Get("yaml"), kind, field.Tag.Get("doc"))
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// WriteKeysAndFacts writes the keys of a rule, and what its condition can name.
func WriteKeysAndFacts(w io.Writer) error {
	if err := WriteKeys(w); err != nil {
		return err
	}
	fmt.Fprintln(w)
	return WriteFacts(w)
}
