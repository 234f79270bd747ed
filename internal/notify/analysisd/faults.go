package analysisd

import (
	"errors"
	"sync"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/platform/display"
)

// Link follows whether analysisd takes events. It outlives a reload, and is safe for concurrent use.
type Link struct {
	mu              sync.Mutex
	refusal         Refusal // empty: it takes events
	since           time.Time
	connected, sent bool // under the present configuration
}

// Observe takes what a publisher reports.
func (l *Link) Observe(what any, now time.Time) {
	switch what := what.(type) {
	case publish.Heartbeat:
		l.update(what.To, func() { l.connected = true })
	case publish.Sent: // the publisher after a reload was never refused, so it reports no Accepted
		l.update(what.To, func() { l.refusal, l.connected, l.sent = "", true, true })
	case publish.Accepted:
		l.update(what.To, func() { l.refusal = "" })
	case publish.Refused:
		if refused := new(SendError); errors.As(what.Err, &refused) {
			l.update(what.To, func() {
				if l.refusal == "" {
					l.since = now
				}
				l.refusal = refused.Refusal
			})
		}
	}
}

// Reloaded says that a new publisher begins.
func (l *Link) Reloaded() { l.update(event.Analysisd, func() { l.connected, l.sent = false, false }) }

func (l *Link) update(to event.Destination, change func()) {
	if to == event.Analysisd {
		l.mu.Lock()
		defer l.mu.Unlock()
		change()
	}
}

// Report adds the faults of the events for Wazuh.
func (l *Link) Report(r *catalog.Report, q event.Queue) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch pending := display.Count(q.Pending, "event"); {
	case l.refusal != "" && r.Lasted(l.since):
		r.Add(catalog.AnalysisdAway, "", "analysisd takes no events (%s): %s; waiting: %s", l.refusal, l.refusal.Hint(), pending).Since = l.since
	case q.Stalled(r.Now):
		r.Add(catalog.EventsWaiting, "", "waiting to be sent: %s, the oldest for %s", pending, r.Age(q.OldestPending))
	}
	if l.refusal != "" || r.Early() && !l.sent && (!l.connected || q.Waiting() > 0) {
		r.Checking(catalog.Any, catalog.AnalysisdAway)
	}
	if r.Recent(q.NewestFault) {
		r.Add(catalog.EventsUnseen, "", "%s never arrived in alerts.json, the last of them made at %s",
			display.Count(q.Faults, "event"), catalog.Stamp(q.NewestFault))
	}
}
