package notify

import (
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// Report adds the faults of the destination with this name and queue.
func (s State) Report(r *catalog.Report, name string, q event.Queue) {
	switch waiting := display.Count(q.Waiting(), "event"); {
	case s.Failure != nil && r.Lasted(s.Since):
		r.Add(catalog.NotifyAway, name, "%s is not accepting notifications: %s; waiting: %s", name, s.Failure, waiting).Since = s.Since
	case q.Stalled(r.Now):
		r.Add(catalog.NotifyAway, name, "%s accepts notifications too slowly; waiting: %s, the oldest for %s", name, waiting,
			r.Age(q.OldestPending))
	}
	if s.Failure != nil || s.LastSuccess.IsZero() && q.Waiting() > 0 {
		r.Checking(name, catalog.NotifyAway)
	}
	if r.Recent(q.NewestFault) {
		r.Add(catalog.NotifyLost, name, "%s could not be delivered to %s, the last of them made at %s",
			display.Count(q.Faults, "event"), name, catalog.Stamp(q.NewestFault))
	}
}
