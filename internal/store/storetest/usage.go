package storetest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/store"
)

func readEvent(who, path string, at time.Time) usage.Event {
	return usage.Event{
		Key: keyOf(who + path + at.String()), Cluster: "prod", At: at, Address: "10.0.0." + at.Format("4"),
		Actor:  usage.Actor{Subject: "entity:" + who, Name: who, Verified: true},
		Access: usage.Access{Op: usage.OpRead, Path: path, Request: path},
		Held:   []string{"app", "default"}, Granting: []string{"app"},
	}
}

// commitUsage commits events with their alerts.
func commitUsage(t *testing.T, s DB, events ...usage.Event) {
	t.Helper()
	c := store.Commit{At: now, Usage: events}
	for _, e := range events {
		c.Routine = append(c.Routine, store.Routine{Key: e.Key, At: e.At})
	}
	if err := s.Commit(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

func foldedReaders(t *testing.T, s DB, path string, maxRows int) []usage.Row {
	t.Helper()
	if err := s.FoldUsage(t.Context(), maxRows); err != nil {
		t.Fatal(err)
	}
	rows, err := s.Reader().Readers(t.Context(), "prod", path)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

func testUsageIsCountedOnceAcrossRepeatedCommitsAndAReopening(t *testing.T, open Open) {
	s := open(t)
	first, second := readEvent("ann", "secret/db", now), readEvent("ann", "secret/db", now.Add(time.Minute))
	commitUsage(t, s, second)
	foldedReaders(t, s, "secret/db", usage.DefaultMaxRows)
	commitUsage(t, s, second, first)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = s.Reopen(t)
	commitUsage(t, s, first)

	want := []usage.Row{{
		Op: usage.OpRead, Path: "secret/db", Subject: "entity:ann", First: first.At, Last: second.At, Count: 2,
		Address: second.Address, Request: "secret/db", Policies: []string{"app"}, Name: "ann",
	}}
	for range 2 {
		if diff := cmp.Diff(want, foldedReaders(t, s, "secret/db", usage.DefaultMaxRows)); diff != "" {
			t.Error(diff)
		}
	}
}

func testStoredUsageEqualsUsageInMemory(t *testing.T, open Open) {
	const maxRows = 120
	s, index := open(t), usage.NewIndex(maxRows)
	path := func(i int) string { return fmt.Sprintf("secret/%03d%s", i, strings.Repeat("'", i)) }
	for i := range maxRows + 1 {
		step := time.Duration(i) * time.Second
		events := []usage.Event{readEvent("backup", path(i), now.Add(step)), readEvent("ann", path(i%3), now.Add(-step))}
		commitUsage(t, s, events...)
		for _, e := range events {
			index.Add(&e)
		}
		if i%50 == 0 {
			foldedReaders(t, s, "", maxRows)
		}
	}
	var got []usage.Row
	for i := range maxRows + 1 {
		got = append(got, foldedReaders(t, s, path(i), maxRows)...)
	}
	want := slices.DeleteFunc(index.All().Rows, func(r usage.Row) bool { return r.Op != usage.OpRead })
	for i := range want {
		want[i].Name = strings.TrimPrefix(want[i].Subject, "entity:")
		want[i].Bulk = want[i].Name == "backup"
	}
	if diff := cmp.Diff(want, got); diff != "" || len(got) != 3+usage.RowsAfterEviction(maxRows) {
		t.Errorf("%d rows: %s", len(got), diff)
	}
	if coverage, err := s.Reader().UsageCoverage(t.Context(), "prod"); err != nil || coverage.Capped != 1 {
		t.Errorf("coverage: %+v, %v", coverage, err)
	}
}

func testAPeriodIsLearnedOnce(t *testing.T, open Open) {
	s, ctx := open(t), t.Context()
	old, index := readEvent("ann", "secret/db", now.Add(-48*time.Hour)), usage.NewIndex(usage.DefaultMaxRows)
	index.Add(&old)
	learn := func() error { return s.LearnUsage(ctx, "prod", index.Spans(), []usage.Part{index.All()}) }
	if err := learn(); err != nil {
		t.Fatal(err)
	}
	if err := learn(); !errors.Is(err, store.ErrCounted) {
		t.Errorf("learned twice: %v", err)
	}
	commitUsage(t, s, old, readEvent("ann", "secret/db", now)) // the daemon reads the same record later
	if rows := foldedReaders(t, s, "secret/db", usage.DefaultMaxRows); len(rows) != 1 || rows[0].Count != 2 {
		t.Errorf("rows: %+v", rows)
	}

	lost := usage.Span{From: now.Add(-time.Minute), Until: now}
	if err := s.KeepLosses(ctx, []loss.Loss{{Cluster: "prod", From: lost.From, Until: lost.Until}}); err != nil {
		t.Fatal(err)
	}
	got, err := s.Reader().UsageCoverage(ctx, "prod")
	want := usage.Coverage{Since: old.At, Until: now, GapCount: 2, Gaps: []usage.Gap{
		{Span: usage.Span{From: old.At, Until: now}, Reason: usage.GapSilent}, {Span: lost, Reason: usage.GapLost},
	}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v: %s", err, diff)
	}
}

func testUsageOutlivesIncidents(t *testing.T, open Open) {
	const day = 24 * time.Hour
	s := open(t)
	commitUsage(t, s, readEvent("ann", "secret/db", now.Add(-401*day)), readEvent("bob", "secret/db", now.Add(-399*day)))
	foldedReaders(t, s, "", usage.DefaultMaxRows)
	retention := store.Retention{Keep: 30 * day, UsageKeep: 400 * day, MaxBytes: 1 << 40, Stepped: func(string, int) {}}
	if _, err := s.Retain(t.Context(), retention, now); err != nil {
		t.Fatal(err)
	}
	if rows := foldedReaders(t, s, "secret/db", usage.DefaultMaxRows); len(rows) != 1 || rows[0].Name != "bob" {
		t.Errorf("rows: %+v", rows)
	}
}

// mixedUsage has every operation, a bulk reader, and two identities of one name.
func mixedUsage() (events []usage.Event) {
	ops := []usage.Op{usage.OpRead, usage.OpWrite, usage.OpRead, usage.OpDelete, usage.OpIssue, usage.OpLogin, usage.OpCreate}
	for i := range 200 {
		e := readEvent(fmt.Sprint("u", i%9), fmt.Sprintf("secret/%c/%d", "aB%"[i%3], i%11), now.Add(time.Duration(i*i)*time.Minute))
		e.Op, e.Actor.Job, e.Actor.Name = ops[i%len(ops)], i%9 == 0, fmt.Sprint("Name-", i%9/2)
		e.SecretID, e.Accessor = fmt.Sprint(i%5), fmt.Sprint("accessor", i%5)
		e.Held = append(e.Held, fmt.Sprint("extra", i/50))
		events = append(events, e)
	}
	return events
}

func testTheStoreAnswersAsATableDoes(t *testing.T, open Open) {
	s, index := open(t), usage.NewIndex(usage.DefaultMaxRows)
	for events := range slices.Chunk(mixedUsage(), 64) {
		commitUsage(t, s, events...)
		foldedReaders(t, s, "", usage.DefaultMaxRows)
		for _, e := range events {
			index.Add(&e)
		}
	}
	answers := func(from usage.Source) []any {
		one, err1 := usage.Secret(t.Context(), from, "prod", "secret/a/3", nil)
		folder, err2 := usage.Secret(t.Context(), from, "prod", "secret/B", nil)
		unused, err3 := usage.FindUnused(t.Context(), from, usage.UnusedQuery{Cluster: "prod", Period: 48 * time.Hour})
		summaries, err4 := from.UsageSummaries(t.Context(), "prod", usage.KindSecret, usage.WithPrefix("").After("secret/%/1"), 20)
		identities, err5 := from.UsageIdentities(t.Context(), "prod", usage.WithPrefix("entity:"), 8)
		if err := errors.Join(err1, err2, err3, err4, err5); err != nil || len(one.Uses) == 0 || len(unused.Unused) == 0 {
			t.Fatalf("%d uses, %d unused: %v", len(one.Uses), len(unused.Unused), err)
		}
		return []any{one, folder, unused, summaries, identities}
	}
	if diff := cmp.Diff(answers(index.Table(nil)), answers(s.Reader())); diff != "" {
		t.Error(diff)
	}
}

func testPagesOfIdentitiesMissNone(t *testing.T, open Open) {
	s := open(t)
	commitUsage(t, s, mixedUsage()...)
	foldedReaders(t, s, "", usage.DefaultMaxRows)
	for prefix, want := range map[string]string{"": "012345678", "nAME-1": "23", "other": ""} {
		got := ""
		for after, more := (usage.Actor{}), true; more; {
			page, err := s.Reader().UsageIdentitiesNamed(t.Context(), "prod", prefix, after, 3)
			if err != nil {
				t.Fatal(err)
			}
			for _, n := range page {
				got, after = got+strings.TrimPrefix(n.Subject, "entity:u"), n.Actor
			}
			more = len(page) == 3
		}
		if got != want {
			t.Errorf("%q finds %q, want %q", prefix, got, want)
		}
	}
}
