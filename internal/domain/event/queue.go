package event

import "time"

// Queue is what waits for one destination.
type Queue struct {
	Pending, Sent, Faults int       // not sent yet, sent and not known to have arrived, given up
	NewestFault           time.Time // when the last event that was given up had been made
	OldestPending         time.Time
	OldestSent            time.Time
}

// Waiting is how many events are not known to have arrived.
func (q Queue) Waiting() int { return q.Pending + q.Sent }

// Stalled reports whether an event has waited more than five minutes to be sent.
func (q Queue) Stalled(now time.Time) bool {
	return !q.OldestPending.IsZero() && now.Sub(q.OldestPending) > 5*time.Minute
}
