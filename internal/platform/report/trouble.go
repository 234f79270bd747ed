package report

import (
	"maps"
	"sync"
	"time"
)

// sameAgain is how long the same trouble is not reported a second time, whatever comes in between.
const sameAgain = 10 * time.Minute

// Trouble is one thing that can be wrong for a while. It is reported when it begins and when it is over. Reasons that
// take turns, as long as an outage lasts, are reported once each in a while. It is safe for concurrent use.
type Trouble struct {
	report Func
	now    func() time.Time
	code   string
	over   string

	mu       sync.Mutex
	reason   string
	reported map[string]time.Time // by reason
}

// NewTrouble makes one that is not there yet. over is reported when it has ended. Each report begins with the code.
func NewTrouble(report Func, now func() time.Time, code, over string) *Trouble {
	return &Trouble{report: report, now: now, code: code, over: over, reported: make(map[string]time.Time)}
}

// Set says what is wrong now; empty when all is well.
func (t *Trouble) Set(reason string) {
	if entry := t.set(reason); entry.Text != "" {
		t.report(entry)
	}
}

func (t *Trouble) set(reason string) Entry {
	t.mu.Lock()
	defer t.mu.Unlock()
	before, now := t.reason, t.now()
	t.reason = reason
	switch at, lately := t.reported[reason]; {
	case reason == before:
		return Entry{}
	case reason == "":
		return Entry{Text: t.code + ": " + t.over}
	case lately && now.Sub(at) < sameAgain:
		return Entry{}
	}
	maps.DeleteFunc(t.reported, func(_ string, at time.Time) bool { return now.Sub(at) >= sameAgain })
	t.reported[reason] = now
	return Entry{Level: Error, Text: t.code + ": " + reason}
}

// Reason is what is wrong; empty when all is well.
func (t *Trouble) Reason() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.reason
}
