package incident

import "time"

// The shortest time until a further event reports that an incident has grown: four times as long each time.
const (
	firstWait = time.Minute
	maxWait   = 24 * time.Hour
)

// Reminder says when to report an incident that grows: when it begins, and later ever more seldom. The zero value has
// reported nothing.
type Reminder struct {
	First time.Duration // the first wait for a further event; a minute at the least

	id       string // of the incident
	reported int    // alerts
	wait     time.Duration
	next     time.Time
}

// Due says whether the incident is to be reported now, and counts that as done.
func (t *Reminder) Due(i *Incident, now time.Time) bool {
	if t.id != i.ID {
		*t = Reminder{First: t.First, id: i.ID}
	}
	if i.Alerts == t.reported || now.Before(t.next) {
		return false
	}
	t.reported, t.wait = i.Alerts, min(max(4*t.wait, t.First, firstWait), maxWait)
	t.next = now.Add(t.wait)
	return true
}
