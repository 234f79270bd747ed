package pipeline

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	fastjson "github.com/goccy/go-json"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// fill gives most of the exported fields of a value something.
func fill(t *rapid.T, v reflect.Value) {
	if !v.CanSet() || rapid.IntRange(0, 5).Draw(t, "left out") == 5 {
		return
	}
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(recordedAt.Add(time.Duration(rapid.Int64().Draw(t, "time")))))
	case kind == reflect.Struct:
		for i := range v.NumField() {
			fill(t, v.Field(i))
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(t, v.Elem())
	case kind == reflect.Slice || kind == reflect.Array:
		if n := rapid.IntRange(0, 2).Draw(t, "length"); kind == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), n, n))
		}
		for i := range v.Len() {
			fill(t, v.Index(i))
		}
	case kind == reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(t, key)
		fill(t, value)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case kind == reflect.String:
		v.SetString(rapid.String().Draw(t, "text") + string(rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")))
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(rapid.Int64Range(0, 4).Draw(t, "number"))
	}
}

// One library writes what the store keeps of an alert, and another one reads it.
func TestTheFastEncoderAgreesWithTheStandardLibrary(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		for _, value := range []any{new(escalation.Decision), new(identity.Identity)} {
			fill(t, reflect.ValueOf(value).Elem())
			var read [2]any
			for i, marshal := range []func(any) ([]byte, error){json.Marshal, fastjson.Marshal} {
				text, err := marshal(value)
				if err == nil {
					err = json.Unmarshal(text, &read[i])
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			if d := cmp.Diff(read[0], read[1]); d != "" {
				t.Errorf("-standard +fast:\n%s", d)
			}
		}
	})
}
