package config

import (
	"encoding"
	"fmt"
	"io"
	"reflect"
	"strings"
	"time"

	"custom-vault/internal/platform/strictyaml"
)

// Key is one documented key of the configuration.
type Key struct {
	Path     string // clusters[].nodes[].agent
	Type     string
	Default  string
	Required bool
	Doc      string
}

// Reference lists every key, from the declarations themselves.
func Reference() []Key {
	return keysOf("", reflect.TypeOf(Config{}), reflect.ValueOf(Default()))
}

func keysOf(prefix string, t reflect.Type, defaults reflect.Value) []Key {
	var keys []Key
	for i := range t.NumField() {
		field := t.Field(i)
		if field.Type == reflect.TypeFor[strictyaml.Extra]() {
			keys = append(keys, kindKeys(prefix)...)
		}
		if field.Tag.Get("yaml") == "-" {
			continue
		}
		key := Key{
			Path:     prefix + field.Tag.Get("yaml"),
			Type:     typeName(field.Type),
			Required: field.Tag.Get("required") == "true",
			Doc:      strings.ReplaceAll(field.Tag.Get("doc"), "{kinds}", strings.Join(notifyKindNames(), ", ")),
		}
		value := reflect.Value{}
		if defaults.IsValid() {
			value = defaults.Field(i)
			key.Default = defaultText(value)
		}
		keys = append(keys, key)
		switch {
		case isText(field.Type):
		case field.Type.Kind() == reflect.Struct:
			keys = append(keys, keysOf(key.Path+".", field.Type, value)...)
		case field.Type.Kind() == reflect.Slice && field.Type.Elem().Kind() == reflect.Struct && !isText(field.Type.Elem()):
			keys = append(keys, keysOf(key.Path+"[].", field.Type.Elem(), reflect.Value{})...)
		}
	}
	return keys
}

// kindKeys are the keys that the kinds of destinations add.
func kindKeys(prefix string) (keys []Key) {
	for _, key := range notifyKeys() {
		of := reflect.TypeFor[string]()
		if key.List {
			of = reflect.SliceOf(of)
		}
		keys = append(keys, Key{Path: prefix + key.Name, Type: typeName(of), Doc: key.Doc})
	}
	return keys
}

// isText reports whether a value of the type is written as one text.
func isText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

func typeName(t reflect.Type) string {
	switch {
	case isText(t):
		return "text"
	case t == reflect.TypeFor[time.Duration]():
		return "duration"
	case t.Kind() == reflect.Struct:
		return "section"
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct && !isText(t.Elem()):
		return "list"
	case t.Kind() == reflect.Slice:
		return "list of " + typeName(t.Elem()) + "s"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.Int:
		return "number"
	}
	return "text"
}

func defaultText(v reflect.Value) string {
	if isText(v.Type()) && v.IsZero() || v.Kind() == reflect.Struct || v.Kind() == reflect.Slice || v.IsZero() && v.Kind() == reflect.String {
		return ""
	}
	return fmt.Sprint(v.Interface())
}

// WriteReference prints the reference as Markdown.
func WriteReference(w io.Writer) error {
	var out strings.Builder
	out.WriteString("| key | type | default | meaning |\n|---|---|---|---|\n")
	for _, key := range Reference() {
		value := key.Default
		if key.Required {
			value = "(required)"
		}
		fmt.Fprintf(&out, "| `%s` | %s | %s | %s |\n", key.Path, key.Type, value, key.Doc)
	}
	_, err := io.WriteString(w, out.String())
	return err
}
