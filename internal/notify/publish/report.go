package publish

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
)

// What a publisher reports, from Run's goroutine. Each report shows that it goes on; To is its destination.
type (
	// Heartbeat says that the publisher has looked at the outbox, or written to it.
	Heartbeat struct{ To event.Destination }

	// Sent is an event that left. Row.Attempts is how often it was sent before.
	Sent struct {
		To  event.Destination
		Row event.Row
		At  time.Time
	}

	// GivenUp is an event that will not be sent any more.
	GivenUp struct {
		To   event.Destination
		Row  event.Row
		Loss event.Loss
	}

	// GaveUpOld is events that wait no longer, because they were too old or too many.
	GaveUpOld struct {
		To     event.Destination
		Events int
		Loss   event.Loss
	}

	// Refused is an attempt that the destination refused; there is one every 100 ms at the most. Err is the sender's.
	// Again says that it refused the one before, too.
	Refused struct {
		To    event.Destination
		Err   error
		Again bool
	}

	// Accepted is the first event that left after the destination had refused.
	Accepted struct{ To event.Destination }

	// OutboxFailed is a method of the outbox that failed. It is tried again.
	OutboxFailed struct {
		To  event.Destination
		Err error
	}
)

// Entry implements report.Logged.
func (s Sent) Entry() report.Entry {
	if s.Row.Attempts == 0 {
		return report.Entry{}
	}
	return report.Entry{
		Level: report.Warning, Text: fmt.Sprintf("publish: an event was sent to %s again, because it was not confirmed in time", s.To),
		Fields: report.Fields{"event_id": s.Row.EventID, "attempts": s.Row.Attempts + 1},
	}
}

// Entry implements report.Logged.
func (g GivenUp) Entry() report.Entry {
	return report.Failure(fmt.Sprintf("publish: an event could not be delivered to %s and is given up", g.To), nil, report.Fields{"event_id": g.Row.EventID, "fault": g.Loss})
}

// Entry implements report.Logged.
func (g GaveUpOld) Entry() report.Entry {
	return report.Failure(fmt.Sprintf("publish: events could not be delivered to %s and are given up", g.To), nil, report.Fields{"events": g.Events, "fault": g.Loss})
}

// Entry implements report.Logged.
func (r Refused) Entry() report.Entry {
	if r.Again {
		return report.Entry{}
	}
	return report.Failure(fmt.Sprintf("publish: %s refuses events; they wait", r.To), r.Err, nil)
}

// Entry implements report.Logged.
func (a Accepted) Entry() report.Entry {
	return report.Entry{Text: fmt.Sprintf("publish: %s takes events again", a.To)}
}

// Entry implements report.Logged.
func (o OutboxFailed) Entry() report.Entry {
	return report.Failure(fmt.Sprintf("publish: the store cannot give out events for %s; the daemon tries again", o.To), o.Err, nil)
}

// ProgressOf reports whether something that was reported shows a publisher at work, and which one.
func ProgressOf(what any) (to event.Destination, alive bool) {
	switch what := what.(type) {
	case Heartbeat:
		return what.To, true
	case Sent:
		return what.To, true
	case GivenUp:
		return what.To, true
	case Refused:
		return what.To, true
	case Accepted:
		return what.To, true
	case OutboxFailed:
		return what.To, true
	}
	return "", false
}
