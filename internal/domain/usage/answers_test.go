package usage

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"custom-vault/internal/domain/policy"
)

// history builds an index. Days count from start.
type history struct{ *Index }

func newHistory() history { return history{NewIndex(DefaultMaxRows)} }

// on adds a request. The first of its policies allows it.
func (h history) on(days int, who string, access Access, policies ...string) {
	e := Event{At: start.AddDate(0, 0, days), Actor: Actor{Subject: "entity:" + who, Name: who, Job: who == "backup"}, Access: access}
	e.Held, e.Granting = policies, policies[:min(1, len(policies))]
	h.Add(&e)
}

func kv2(op Op, name string) Access {
	return Access{Op: op, Path: "secret/" + name, Request: "secret/data/" + name}
}

func textsOf(t *testing.T, rules map[string]string) PolicyTexts {
	t.Helper()
	parsed := make(map[string]policy.Policy)
	for name, rule := range rules {
		path, capability, _ := strings.Cut(rule, "=")
		var err error
		if parsed[name], err = policy.Parse(fmt.Sprintf("path %q { capabilities = [%q] }", path, capability)); err != nil {
			t.Fatal(err)
		}
	}
	return func(context.Context, []string) Policies { return Policies{Parsed: parsed} }
}

func grantsOf(report SecretReport) (grants []string) {
	for _, grant := range report.Access.Policies {
		text := fmt.Sprint(grant.Policy, " ", grant.Basis)
		for _, holder := range grant.Holders {
			text += fmt.Sprint(" ", holder.Name, "/", !holder.Overridden)
		}
		grants = append(grants, text)
	}
	return grants
}

func TestASecretsReportSaysWhoCouldReadIt(t *testing.T) {
	t.Parallel()
	h := newHistory()
	h.on(0, "ann", kv2(OpRead, "app/db"), "wide")
	h.on(1, "bob", Access{}, "wide", "fence")
	h.on(2, "cleo", Access{}, "own", "elsewhere")
	texts := textsOf(t, map[string]string{
		"wide": "secret/*=read", "fence": "secret/data/app/*=deny", "elsewhere": "other/*=read", "lister": "secret/*=list",
		"own": "secret/data/{{identity.entity.name}}/*=read", "spare": "secret/data/+/+=update",
	})
	evaluated := []string{"own template cleo/true", "spare text", "wide text bob/false ann/true"}
	for _, c := range []struct {
		typed, path string
		texts       PolicyTexts
		want        []string
	}{
		{"secret/app/db", "secret/app/db", texts, evaluated},
		{"/secret/data/app/db", "secret/app/db", texts, evaluated},
		{"secret/app", "secret/app/", texts, evaluated},
		{"secret/app/never-read", "secret/app/never-read", texts, evaluated},
		{"secret/app/db", "secret/app/db", nil, []string{"wide log bob/true ann/true"}},
		{"secret/ap", "secret/ap", nil, nil},
	} {
		report, err := Secret(t.Context(), h.Table(nil), "", c.typed, c.texts)
		if diff := cmp.Diff(c.want, grantsOf(report)); err != nil || diff != "" || report.Path != c.path {
			t.Errorf("%s is taken for %s (%v): %s", c.typed, report.Path, err, diff)
		}
	}
}

func TestAFolderSumsUpItsSecrets(t *testing.T) {
	t.Parallel()
	h := newHistory()
	for days, name := range []string{"app/a", "app/b", "app/b", "application"} {
		h.on(days, "ann", kv2(OpRead, name))
	}
	report, err := Secret(t.Context(), h.Table(nil), "", "secret/app/", nil)
	want := []Use{{Op: OpRead, Subject: "entity:ann", Name: "ann", First: start, Last: start.AddDate(0, 0, 2), Count: 3, Secrets: 2}}
	if diff := cmp.Diff(want, report.Uses); err != nil || diff != "" {
		t.Errorf("%v: %s", err, diff)
	}
}

func TestWhatIsUnused(t *testing.T) {
	t.Parallel()
	const role = "auth/approle/role/"
	h := newHistory()
	h.on(0, "gone", kv2(OpRead, "idle"), "old")
	h.on(0, "ann", kv2(OpRead, "vanished"))
	h.on(0, "ann", kv2(OpWrite, "deleted"))
	h.on(1, "ann", kv2(OpDelete, "deleted"))
	h.on(0, "ann", Access{Op: OpLogin, Path: role + "old"})
	h.on(0, "ann", Access{Op: OpCreate, Path: role + "web", SecretID: "s1", Accessor: "d1"})
	h.on(0, "ann", Access{Op: OpCreate, Path: role + "web", SecretID: "s2", Accessor: "d2"})
	h.on(0, "ann", Access{Op: OpCreate, Path: role + "web", SecretID: "expired", Accessor: "d3"})
	h.on(99, "ann", Access{Op: OpLogin, Path: role + "web", SecretID: "s1"})
	h.on(99, "backup", kv2(OpRead, "backed-up"))
	h.on(100, "ann", kv2(OpRead, "busy"), "app", "spare", "default")

	inventory := &Inventory{
		Complete: map[Kind][]string{KindSecret: {"secret/"}, KindSecretID: {role + "web "}},
		Things: []Thing{
			{Kind: KindSecret, Path: "secret/idle"}, {Kind: KindSecret, Path: "secret/busy"}, {Kind: KindSecret, Path: "secret/backed-up"},
			{Kind: KindSecret, Path: "secret/never"}, {Kind: KindEntity, Path: "entity:x", Name: "new"}, {Kind: KindPolicy, Path: "root"},
			{Kind: KindSecretID, Path: role + "web", Name: "a1", Digests: []string{"d1"}},
			{Kind: KindSecretID, Path: role + "web", Name: "a2", Digests: []string{"raw", "d2"}},
			{Kind: KindSecretID, Path: role + "web", Name: "older", Digests: []string{"d4"}},
			{Kind: KindSecretID, Path: role + "old", Name: "a5", Digests: []string{"d5"}},
		},
	}
	for _, c := range []struct {
		query     UnusedQuery
		unmatched int
		want      string
	}{
		{UnusedQuery{}, 0, `secret/backed-up bulk_only|secret/idle idle|secret/vanished idle|gone entity:gone idle|old idle|` +
			`web expired never_used|web s2 never_used|spare held_only|old idle`},
		{UnusedQuery{Inventory: inventory}, 1, `secret/backed-up bulk_only|secret/never never_used|secret/idle idle|` +
			`new entity:x never_used|gone entity:gone idle|old idle|old a5 never_used|web a2 never_used|spare held_only|old idle`},
		{UnusedQuery{Inventory: inventory, Folder: "other/"}, 0, ""},
	} {
		c.query.Period = DefaultPeriod
		report, err := FindUnused(t.Context(), h.Table(nil), c.query)
		var got []string
		for _, u := range report.Unused {
			got = append(got, strings.Join(strings.Fields(fmt.Sprint(strings.TrimPrefix(u.Name, role), " ", u.ID, " ", u.Reason)), " "))
		}
		if diff := cmp.Diff(c.want, strings.Join(got, "|")); err != nil || diff != "" || report.Unmatched != c.unmatched {
			t.Errorf("%d unmatched, %v: %s", report.Unmatched, err, diff)
		}
	}
}

func TestPeriods(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]time.Duration{
		"": 90 * day, "30d": 30 * day, "12h": 12 * time.Hour, "0d": 0, "-1h": 0, "65535d": 0, "d": 0,
	} {
		if got, err := ParsePeriod(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("%q: %s, %v", text, got, err)
		}
	}
}

func TestSpansAreSetsOfMoments(t *testing.T) {
	t.Parallel()
	moment := func(n int) time.Time { return start.Add(time.Duration(n) * time.Millisecond) }
	spans := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Span {
		from := rapid.IntRange(0, 40).Draw(t, "from")
		return Span{moment(from), moment(from + rapid.IntRange(0, 9).Draw(t, "length"))}
	}), 0, 6)
	in := func(spans []Span, at time.Time) (found bool) {
		for _, span := range spans {
			found = found || (!at.Before(span.From) && !at.After(span.Until))
		}
		return found
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b := spans.Draw(t, "a"), spans.Draw(t, "b")
		rest := Union(a...).Without(Union(b...))
		for n := range 50 {
			if at := moment(n); rest.Contains(at) != (in(a, at) && !in(b, at)) {
				t.Fatalf("moment %d in %v", n, rest)
			}
		}
	})
}

func TestPartsAddUpToTheWhole(t *testing.T) {
	t.Parallel()
	h, sum := newHistory(), NewIndex(DefaultMaxRows)
	for i := range 2000 {
		h.on(i%7, fmt.Sprint(i%50), kv2(OpRead, fmt.Sprint(i, strings.Repeat("x", i))), "app")
	}
	parts := h.All().Split()
	for _, part := range parts {
		if !part.IsValid() {
			t.Fatal("a part is invalid")
		}
		sum.Merge(part)
	}
	if !cmp.Equal(h.All(), sum.All()) || len(parts) < 2 || h.All().IsValid() {
		t.Errorf("%d parts differ from the whole, or it fits one", len(parts))
	}
}
