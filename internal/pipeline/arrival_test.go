package pipeline

import (
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
)

// An alert is as old as it was when it could first be read. What it waits then is no reason not to act on it.
func TestOnlyWhatArrivedOldIsStale(t *testing.T) {
	t.Parallel()
	dated := time.Date(2026, 11, 24, 14, 39, 40, 0, time.UTC) // the alert of lineOf
	for name, c := range map[string]struct {
		since time.Time     // when nothing was left to read
		read  time.Duration // behind its date
		kept  time.Duration // in the line, behind that
		stale bool
	}{
		"read at once": {since: dated.Add(-time.Second), read: time.Second},
		"written while the daemon was far behind":   {since: dated.Add(-time.Second), read: 3 * time.Hour},
		"read at once, and kept waiting":            {since: dated.Add(-time.Second), read: time.Second, kept: 3 * time.Hour},
		"there when the daemon started hours later": {since: dated.Add(3 * time.Hour), read: 3 * time.Hour, stale: true},
		"written again hours later":                 {since: dated.Add(2 * time.Hour), read: 3 * time.Hour, stale: true},
		"from somewhere else":                       {read: 3 * time.Hour, stale: true},
	} {
		w := newWorld(t) // an hour is stale
		w.clock.pass(dated.Add(c.read).Sub(w.clock.now()))
		j := w.jobSince(c.since, lineOf("1", "100617", 14, "bob"))
		w.clock.pass(c.kept)
		if err := w.process(t.Context(), j); err != nil {
			t.Fatal(err)
		}
		d := j.result.Decided[0].Decision
		stale := slices.ContainsFunc(d.Held, func(h escalation.Held) bool { return h.Guard == "stale" })
		if stale != c.stale || (d.Action == escalation.Seal) == c.stale {
			t.Errorf("%s: %+v", name, d)
		}
	}
}
