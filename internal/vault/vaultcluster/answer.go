package vaultcluster

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"

	"github.com/hashicorp/vault/api"
)

// Bounds on what is taken out of an answer. Vault is believed, but a proxy in its place, or metadata that a token's
// maker chose, must not fill an event or the memory.
const (
	MaxText  = 256
	MaxList  = 64
	MaxPairs = 32
)

// Fields reads an answer's data; what is missing or of another type is as if it were not there.
type Fields map[string]any

// Text gives a text, cut to MaxText bytes.
func (f Fields) Text(key string) string {
	s, _ := f[key].(string)
	return clip(s)
}

// Yes reports whether a value is true.
func (f Fields) Yes(key string) bool {
	b, _ := f[key].(bool)
	return b
}

// Number takes a JSON number, and a string of digits as well: Vault writes some numbers so.
func (f Fields) Number(key string) int64 {
	var text string
	switch v := f[key].(type) {
	case json.Number:
		text = v.String()
	case string:
		text = v
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 || n > math.MaxInt32*int64(8) {
		return 0
	}
	return n
}

// Seconds gives a number of seconds as a time.
func (f Fields) Seconds(key string) time.Duration {
	return time.Duration(min(f.Number(key), int64(math.MaxInt64/time.Second))) * time.Second
}

// Time gives a moment, or the zero time.
func (f Fields) Time(key string) time.Time {
	s, _ := f[key].(string)
	t, err := time.Parse(time.RFC3339Nano, s)
	if err != nil || t.Year() < 1970 || t.Year() > 9000 { // JSON has no years above 9999, and zones move them
		return time.Time{}
	}
	return t.UTC()
}

// List gives the texts of a list, at most MaxList.
func (f Fields) List(key string) []string {
	items, _ := f[key].([]any)
	var out []string
	for _, item := range items {
		if s, ok := item.(string); ok && s != "" && len(out) < MaxList {
			out = append(out, clip(s))
		}
	}
	return out
}

// Keys gives the names in the answer to a list, at most limit. all is false if there are more.
func (f Fields) Keys(limit int) (keys []string, all bool) {
	items, _ := f["keys"].([]any)
	for _, item := range items[:min(len(items), limit)] {
		if key, ok := item.(string); ok && key != "" && len(key) <= MaxText {
			keys = append(keys, key)
		}
	}
	return keys, len(items) <= limit
}

// Pairs gives the pairs of an object, at most MaxPairs. A value that is an object or a list stands there as JSON, and
// marked.
func (f Fields) Pairs(key string) map[string]string {
	object, _ := f[key].(map[string]any)
	names := make([]string, 0, len(object))
	for name := range object {
		names = append(names, name)
	}
	slices.Sort(names) // so that a cut list is always the same list
	out := make(map[string]string)
	for _, name := range names {
		if value := object[name]; value != nil && len(out) < MaxPairs {
			out[clip(name)] = valueText(value)
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

func valueText(value any) string {
	switch v := value.(type) {
	case string:
		return clip(v)
	case map[string]any, []any:
		text, err := json.Marshal(v)
		if err != nil {
			return display.JSONMark // what came as JSON can be written as JSON
		}
		return display.JSON(string(text), MaxText)
	}
	return clip(fmt.Sprint(value))
}

func clip(s string) string { return display.Clip(s, MaxText) }

// Answer is what Vault answered.
type Answer struct {
	Data Fields
	Auth *Auth // of a login or a renewal only

	RequestID string // that the request has in the audit log
}

// Auth is a token as a login gives it, or a renewal.
type Auth struct {
	Token     secret.Text
	Accessor  string
	TTL       time.Duration
	Renewable bool
}

func answerOf(answer *api.Secret) Answer {
	if answer.Auth == nil {
		return Answer{Data: answer.Data}
	}
	return Answer{Data: answer.Data, Auth: &Auth{
		Token:     secret.New([]byte(answer.Auth.ClientToken)),
		Accessor:  clip(answer.Auth.Accessor),
		TTL:       time.Duration(min(max(answer.Auth.LeaseDuration, 0), math.MaxInt32)) * time.Second,
		Renewable: answer.Auth.Renewable,
	}}
}
