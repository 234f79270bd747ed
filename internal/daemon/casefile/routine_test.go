package casefile

import (
	"slices"
	"testing"

	"custom-vault/internal/store"
)

func TestTheTimelineHasRoutineRequestsFromBeforeTheIncident(t *testing.T) {
	t.Parallel()
	_, from := kept(t, stolen(t))
	incidents, err := from.Incidents(t.Context(), now.AddDate(-1, 0, 0))
	must(t, err)
	briefs := 0
	for _, row := range incidents {
		m, _, err := read(t.Context(), from, row.ID, maxBefore)
		must(t, err)
		n := gather(m, now)
		for _, r := range requestsOf(m.alerts) {
			if r.Outcome != store.OutcomeRoutine {
				continue
			}
			briefs++
			shown := slices.ContainsFunc(n.Timeline, func(at Moment) bool {
				return at.Kind == KindRequest && !r.at().Before(at.Begin) && !r.at().After(at.End) && at.Address == r.in.Alert.Record.From()
			})
			if !shown || r.Path == "" || r.in.Identity.Subject() != n.Subject {
				t.Errorf("alert %s by %s on %q: shown %t", r.AlertID, r.in.Identity.Subject(), r.Path, shown)
			}
		}
	}
	if briefs == 0 {
		t.Error("no incident has a routine request")
	}
}
