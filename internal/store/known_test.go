package store

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
)

// undated are alerts about which only the database can answer.
func undated(keys ...alert.Key) (alerts []*alert.Alert) {
	for _, k := range keys {
		alerts = append(alerts, &alert.Alert{Key: k})
	}
	return alerts
}

// Alerts come in any order, some dated ahead, the clock goes back and forth, commits fail, and the daemon starts again.
func TestAnAlertIsKnownExactlyIfItWasStored(t *testing.T) {
	t.Parallel()
	second := func(n int) time.Time { return now.Add(time.Duration(n) * time.Second) }
	all := undated(keyOf("without a time"))
	for i := range 24 {
		all = append(all, &alert.Alert{Key: keyOf(fmt.Sprint(i)), Timestamp: second(i / 3)})
	}
	ended, end := context.WithCancel(t.Context())
	end()
	dir := folder(t)
	s := openIn(t, dir)
	restart := func() {
		s.Close()
		s = openIn(t, dir)
		s.recent.size = 2
	}
	rapid.Check(t, func(r *rapid.T) {
		if err := s.write(t.Context(), func(w *transaction) error { return w.exec(`DELETE FROM alerts`) }); err != nil {
			r.Fatal(err)
		}
		restart()
		stored := make(map[alert.Key]bool)
		for range rapid.IntRange(1, 12).Draw(r, "commits") {
			c := Commit{At: second(rapid.IntRange(-1, 8).Draw(r, "clock"))}
			for _, a := range rapid.SliceOfN(rapid.SampledFrom(all), 1, 4).Draw(r, "alerts") {
				c.Alerts = append(c.Alerts, Alert{Key: a.Key, At: a.Timestamp})
			}
			if s.Commit(rapid.SampledFrom([]context.Context{t.Context(), t.Context(), ended}).Draw(r, "context"), c) == nil {
				for _, a := range c.Alerts {
					stored[a.Key] = true
				}
			}
			if rapid.IntRange(0, 7).Draw(r, "restart") == 7 {
				restart()
			}
			known, err := s.Known(t.Context(), all)
			if i := slices.IndexFunc(all, func(a *alert.Alert) bool { return known[a.Key] != stored[a.Key] }); err != nil || i >= 0 {
				r.Fatalf("the answer about alert %d is wrong: %v", i, err)
			}
		}
	})
}

func TestRecentAlertsNeedNoQuery(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	if err := s.Commit(t.Context(), commitOf("first")); err != nil {
		t.Fatal(err)
	}
	s.reader.Close()
	known, err := s.Known(t.Context(), []*alert.Alert{{Key: keyOf("first"), Timestamp: now}, {Key: keyOf("second"), Timestamp: now}})
	if err != nil || len(known) != 1 || !known[keyOf("first")] {
		t.Errorf("%v, %v", known, err)
	}
}

// The table has millions of rows, and the daemon asks at each start.
func TestTheLatestAlertIsFoundByIndexes(t *testing.T) {
	t.Parallel()
	plan, err := list(t.Context(), openIn(t, folder(t)), "the plan", func(detail *string) []any { return []any{new(int), new(int), new(int), detail} },
		`EXPLAIN QUERY PLAN `+selectLatest)
	if text := strings.Join(plan, "; "); err != nil || !strings.Contains(text, "alerts_kept") || !strings.Contains(text, "alerts_ahead") {
		t.Errorf("%q, %v", plan, err)
	}
}
