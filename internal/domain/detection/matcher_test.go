package detection

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
)

// The lab compares the table with its analysisd. These tests are about the matcher's own mechanisms.

func record(kind, operation, path, more string) string {
	return fmt.Sprintf(`{"auth":{"display_name":"bob","policies":["default"]},"request":{"operation":%q,"path":%q%s},"type":%q}`, operation, path, more, kind)
}

func match(t *testing.T, m *Matcher, text string) alert.Rule {
	t.Helper()
	var line alert.LogLine
	if !line.Read([]byte(text)) {
		t.Fatalf("no record: %s", text)
	}
	return m.Match(&line)
}

func TestRecordsWithTheSameKeyDifferByOtherFields(t *testing.T) {
	t.Parallel()
	m, read := NewMatcher(), record("request", "read", "secret/a", "")
	for _, c := range []struct{ text, want string }{
		{read, "100611"},
		{strings.Replace(read, "default", "root", 1), "100730"},
		{record("request", "read", "secret/a", `,"headers":{"x":["\u0001"]}`), "100948"},
		{record("request", "read", "secret/a", `,"headers":{"x":["`+strings.Repeat("a", 1025)+`"]}`), "100948"},
		{record("request", "read", "secret/a", `,"headers":{"x":["`+strings.Repeat("a", 1024)+`"]}`), "100611"},
		{read[:len(read)-10], "100711"},
		{read, "100611"},
	} {
		if got := match(t, m, c.text); got.ID != c.want {
			t.Errorf("rule %s, want %s: %.200s", got.ID, c.want, c.text)
		}
	}
}

func TestARuleComesWithAllThatAnAlertHas(t *testing.T) {
	t.Parallel()
	got := match(t, NewMatcher(), record("response", "delete", "other/x", ""))
	if got.ID != "100615" || got.Level != 12 || !slices.Equal(got.Groups, []string{"vault"}) || !slices.Equal(got.Techniques, []string{"T1070"}) ||
		!strings.Contains(got.Description, "other/x deleted by bob.") {
		t.Errorf("%+v", got)
	}
}

func TestTheCacheIsBounded(t *testing.T) {
	t.Parallel()
	m := NewMatcher()
	if match(t, m, record("request", "list", strings.Repeat("a", maxKey), "")); len(m.cache) != 0 {
		t.Error("a long key is kept")
	}
	for i := range maxCached + 10 {
		match(t, m, record("request", "list", fmt.Sprint(i), ""))
	}
	if len(m.cache) > maxCached {
		t.Errorf("%d entries", len(m.cache))
	}
}

// Neither the cache nor a prefilter changes an answer.
func FuzzMatch(f *testing.F) {
	f.Add([]byte(record("response", "update", "sys/audit/file", `,"data":{"options":{"log_raw":"true"}}`)))
	f.Add([]byte(record("request", "read", "kv/../x", `,"headers":{"x":["a\n"]}`)))
	m, plain := NewMatcher(), NewMatcher()
	var walk func(*node)
	walk = func(n *node) {
		if prefilters[n.id] != nil && len(n.keyed)+len(n.others) > len(n.when) {
			n.others = n.others[1:]
		}
		for _, child := range n.children {
			walk(child)
		}
	}
	walk(plain.root)
	f.Fuzz(func(t *testing.T, text []byte) {
		var line alert.LogLine
		if !line.Read(text) {
			return
		}
		n := plain.root
		for next := 0; next >= 0; {
			matches := func(c *node) bool { return c.counts == nil && hold(c.keyed, &line) && hold(c.others, &line) }
			if next = slices.IndexFunc(n.children, matches); next >= 0 {
				n = n.children[next]
			}
		}
		if got := m.Match(&line); got.ID != n.name {
			t.Errorf("rule %s, and without the cache %s", got.ID, n.name)
		}
	})
}
