package sealer

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"custom-vault/test/golden"
)

// rows are the keys of a part of the configuration, in Markdown.
func rows(prefix string, part reflect.Value) (text string) {
	for i := range part.NumField() {
		field, value := part.Type().Field(i), part.Field(i)
		path, preset := prefix+field.Tag.Get("yaml"), ""
		if value.Kind() == reflect.String || value.Type() == reflect.TypeFor[time.Duration]() {
			preset = fmt.Sprint(value)
		}
		text += fmt.Sprintf("| `%s` | %s | %s |\n", path, preset, field.Tag.Get("doc"))
		inner, suffix := value.Type(), "."
		if inner.Kind() == reflect.Slice {
			inner, suffix = inner.Elem(), "[]."
		}
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct {
			text += rows(path+suffix, reflect.New(inner).Elem())
		}
	}
	return text
}

// docs/configure.md holds every key between marks, with the default that holds.
func TestTheDocumentationHoldsEveryKey(t *testing.T) {
	t.Parallel()
	cfg, err := ParseConfig([]byte("nodes: [{name: x, address: https://x:1}]\nca_file: /\ntoken_file: /\n"))
	if err != nil {
		t.Fatal(err)
	}
	cfg.CAFile, cfg.TokenFile = "", ""
	want := "| key | default | meaning |\n|---|---|---|\n" + rows("", reflect.ValueOf(cfg))
	if strings.Contains(want, " |  |\n") {
		t.Errorf("a key has no meaning:\n%s", want)
	}
	const configure = "../../../docs/configure.md"
	text, err := os.ReadFile(configure)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "<!-- keys of vault-seal -->\n")
	got, _, closed := strings.Cut(rest, "<!-- end of keys -->\n")
	if closed && golden.Updating() {
		page := strings.TrimSuffix(string(text), rest) + want + strings.TrimPrefix(rest, got)
		if err := os.WriteFile(configure, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if !closed || got != want {
		t.Errorf("%s does not hold the keys: run make docs. It should be:\n%s", configure, want)
	}
}
