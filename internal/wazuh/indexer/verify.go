package indexer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/display"
)

// VerifyFindings checks that the findings stream has each field that we write. It changes nothing.
func (c *Client) VerifyFindings(ctx context.Context) error {
	return c.verifyMapping(ctx, findingsStream, fieldTypes(reflect.TypeFor[finding]()))
}

// VerifyCommands checks the same of the stream of active responses.
func (c *Client) VerifyCommands(ctx context.Context) error {
	return c.verifyMapping(ctx, commandsStream, fieldTypes(reflect.TypeFor[commandDocument]()))
}

func (c *Client) verifyMapping(ctx context.Context, stream string, want map[string]string) error {
	indices, err := c.backingIndices(ctx, stream)
	if err != nil {
		return err
	}
	newest := indices[len(indices)-1]
	names := slices.Sorted(maps.Keys(want))
	var answer map[string]struct {
		Fields map[string]struct {
			Mapping json.RawMessage `json:"mapping"`
		} `json:"mappings"`
	}
	if err := c.call(ctx, http.MethodGet, "/"+newest+"/_mapping/field/"+strings.Join(names, ","), nil, &answer); err != nil {
		return err
	}
	var wrong []string
	for _, name := range names {
		got := gjson.GetBytes(answer[newest].Fields[name].Mapping, "*.type").Str
		if !isCompatible(got, want[name]) {
			wrong = append(wrong, name+" ("+want[name]+")")
		}
	}
	if len(wrong) > 0 {
		return fmt.Errorf("%s lacks the fields %s: %w", stream, display.Few(wrong, 5, maxDetailBytes), ErrUnexpected)
	}
	return nil
}

// isCompatible reports whether a field of the type got takes all values of the type want.
func isCompatible(got, want string) bool {
	takesAnyText := []string{"keyword", "text", "match_only_text", "wildcard"}
	return got == want || slices.Contains(takesAnyText, got)
}

// fieldTypes returns the type in the indexer of each field of a document, by its dotted name.
func fieldTypes(document reflect.Type) map[string]string {
	types := make(map[string]string)
	for field := range document.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Type.Kind() != reflect.Struct {
			types[name] = cmp.Or(field.Tag.Get("es"), "keyword")
			continue
		}
		for inner, innerType := range fieldTypes(field.Type) {
			types[name+"."+inner] = innerType
		}
	}
	return types
}
