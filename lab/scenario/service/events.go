package service

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/wazuh/analysisd"
)

// Event is one event that analysisd took from its queue, and what it made of it.
type Event struct {
	// Agent is the id; 000 for the manager's own.
	Agent, Location, Text string
	// Alert is its line in alerts.json; not there for an event without one.
	Alert gjson.Result
}

// Rule is the id of the rule that the event ended in; empty without an alert.
func (e Event) Rule() string { return e.Alert.Get("rule.id").String() }

// Level is the alert's; 0 without one.
func (e Event) Level() int { return int(e.Alert.Get("rule.level").Int()) }

// Time is that of the alert.
func (e Event) Time() time.Time {
	at, _ := time.Parse(alertTime, e.Alert.Get("timestamp").Str) // zero without an alert
	return at
}

const alertTime = "2006-01-02T15:04:05.000-0700"

// Ours is the event of the product that it is; not there for any other one.
func (e Event) Ours() gjson.Result { return e.Alert.Get("data.custom_vault") }

// Sentence is what people read of it.
func (e Event) Sentence() string {
	if sentence := e.Ours().Get("sentence"); sentence.Exists() {
		return sentence.String()
	}
	return e.Alert.Get("rule.description").String()
}

// Events is everything that analysisd took, in its order.
type Events struct {
	marks atomic.Uint64

	mu      sync.Mutex
	all     []Event
	waiting map[string]chan struct{} // for a mark
}

// markLocation is where marks come from: events of ours that stand between others, and that no rule knows.
const markLocation = "mark-of-the-lab"

// once returns a channel that is closed when analysisd takes the mark.
func (e *Events) once(mark string) <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.waiting == nil {
		e.waiting = make(map[string]chan struct{})
	}
	e.waiting[mark] = make(chan struct{})
	return e.waiting[mark]
}

// All returns the events so far.
func (e *Events) All() []Event {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.all)
}

// taken is told each datagram before it is judged, alerted the alert that came of the one before.
func (e *Events) taken(datagram []byte) {
	frame, err := analysisd.ParseFrame(datagram)
	if err != nil {
		return
	}
	event := Event{Agent: "000", Location: frame.Location, Text: frame.Log}
	if id, rest, ok := strings.Cut(frame.Location, "] "); ok && strings.HasPrefix(id, "[") {
		event.Agent = id[1:]
		_, event.Location, _ = strings.Cut(rest, "->")
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if event.Location == markLocation {
		if waiting, ok := e.waiting[event.Text]; ok {
			close(waiting)
			delete(e.waiting, event.Text)
		}
		return
	}
	e.all = append(e.all, event)
}

func (e *Events) alerted(line []byte) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.all[len(e.all)-1].Alert = gjson.ParseBytes(bytes.Clone(line))
}
