package notify

import (
	"context"
	"encoding/json"
	"time"

	"custom-vault/internal/config"
)

// thread is what a destination was told of an incident so far. The zero value is: nothing.
type thread struct {
	V int `json:"v"`
	// At is where the last call is, as the service names it: a post, an alert, a key.
	At    string   `json:"at"`
	Open  []string `json:"open,omitempty"`  // earlier calls that a pager still has open
	Level int      `json:"level,omitempty"` // the highest of a call
	Over  bool     `json:"over,omitempty"`  // a pager was told that the incident is closed
	Seen  []string `json:"seen,omitempty"`  // hashes of the observables that TheHive has
}

const threadVersion = 1

// maxOpen bounds the calls that are open at a pager for one incident. For one more the oldest is resolved.
const maxOpen = 10

// parseThread also reads what 0.1.0 has kept: the place alone, or a word where the place is the incident.
func parseThread(text, incident string) (t thread) {
	switch {
	case json.Unmarshal([]byte(text), &t) == nil && t.V >= threadVersion:
		return t
	case text == "known", text == "resolved":
		return thread{At: incident, Over: text == "resolved"}
	}
	return thread{At: text}
}

func (t thread) String() string {
	t.V = threadVersion
	text, _ := json.Marshal(t) // it has only texts and numbers
	return string(text)
}

// callsAnew reports whether a notice needs a person although people were told of its incident before: a question, a
// response in trouble, or a graver alert. A reply or a note would reach nobody who has put the first call aside.
func (n Notice) callsAnew(before thread) bool {
	e := n[0]
	return before.At != "" && n.Calls() && (e.Approval != nil || e.Response != nil || e.WazuhLevel() > max(before.Level, config.NotifyLevel-1))
}

// page says what a pager is to be told. key is the alert that gets the notice, if any: a new one for each call, since an
// acknowledged alert wakes nobody. settle are the alerts that are to be acknowledged or resolved, as the notice's step says;
// beside a key they are to be resolved.
func (n Notice) page(before thread) (key string, settle []string, after thread) {
	after = before
	switch step := stepOf(n[0].Event); {
	case step == acknowledged || step == over:
		if before.At == "" {
			after.At = n.Thread()
		}
		if settle = append([]string{after.At}, before.Open...); step == over {
			after.Open, after.Over = nil, true
		}
		return "", settle, after
	case before.At == "":
		after.At = n.Thread()
	case n.callsAnew(before) && !before.Over:
		after.At = n.Thread() + "-" + n.Key() // the same in each retry
		if after.Open = append([]string{before.At}, before.Open...); len(after.Open) >= maxOpen {
			after.Open, settle = after.Open[:maxOpen-1], after.Open[maxOpen-1:]
		}
	}
	after.Over = false
	return after.At, settle, after
}

// sendInThread sends a notice, and returns what the destination says. If the store does not know where the incident's
// earlier messages are, or cannot keep it, people are told all the same: in a new place.
func (d *Destination) sendInThread(ctx context.Context, n Notice) (string, *Failure) {
	n = d.site.complete(ctx, n, d.kind.together)
	incident, kept := n[0].Incident, ""
	if incident != "" {
		kept, _ = d.threads.Thread(ctx, incident)
	}
	before := parseThread(kept, incident)
	a, after, f := d.kind.send(d, ctx, n, before)
	if before.At != "" && f != nil && f.Outcome == Rejected { // what it belongs to may be gone, or locked
		a, after, f = d.kind.send(d, ctx, n, thread{})
	}
	if after.Level = before.Level; n.Calls() {
		after.Level = max(after.Level, n[0].WazuhLevel())
	}
	if f == nil && incident != "" && after.At != "" && after.String() != kept {
		_ = d.threads.KeepThread(ctx, incident, after.String(), time.Now())
	}
	return a.said, f
}
