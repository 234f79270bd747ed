package publish

import (
	"maps"
	"sync"
	"time"

	"custom-vault/internal/domain/event"
)

// counts is what happened so far.
type counts struct {
	// Sent counts datagrams, Again those of them that repeat an event that was not seen.
	Sent, Again    uint64
	Faults         map[event.Loss]uint64
	Refusals       uint64
	OutboxFailures uint64
	// Away is why the destination refuses at present; nil when it does not.
	Away     error
	LastSent time.Time
}

// counters counts what the publisher reports.
type counters struct {
	mu sync.Mutex
	c  counts
}

func newCounters() *counters {
	return &counters{c: counts{Faults: make(map[event.Loss]uint64)}}
}

// counts is a copy of the counts.
func (c *counters) counts() counts {
	c.mu.Lock()
	defer c.mu.Unlock()
	counts := c.c
	counts.Faults = maps.Clone(c.c.Faults)
	return counts
}

// report is a report.Func.
func (c *counters) report(what any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch what := what.(type) {
	case Sent:
		c.c.Sent++
		if what.Row.Attempts > 0 {
			c.c.Again++
		}
		c.c.LastSent = what.At
	case GivenUp:
		c.c.Faults[what.Loss]++
	case Refused:
		c.c.Refusals++
		c.c.Away = what.Err
	case Accepted:
		c.c.Away = nil
	case OutboxFailed:
		c.c.OutboxFailures++
	}
}
