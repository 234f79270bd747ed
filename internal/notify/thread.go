package notify

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/incident"
)

// thread is what a destination has been sent of an incident. The zero value is: nothing. It is stored.
type thread struct {
	V int `json:"v"`
	// At is where the last page is, as the service names it: a post, an alert, a key.
	At       string            `json:"at"`
	Severity incident.Severity `json:"severity"` // the highest
	Status   incident.Status   `json:"status,omitempty"`
	Outline  string            `json:"outline,omitempty"` // see Notice.outline
	Trouble  string            `json:"trouble,omitempty"` // the last event that paged for an approval or a failure
	Over     bool              `json:"over,omitempty"`    // a pager's alert is resolved
	Seen     []string          `json:"seen,omitempty"`    // hashes of the observables that TheHive has

	// Version 1 had a pager's alert for each page, and levels in place of severities.
	Open  []string `json:"open,omitempty"`
	Level int      `json:"level,omitempty"`
}

const threadVersion = 2

// parseThread also reads version 1, and what 0.1.0 has kept: the place alone, or a word where the place is the incident.
func parseThread(text, id string) (t thread) {
	err := json.Unmarshal([]byte(text), &t)
	switch {
	case err == nil && t.V >= threadVersion:
		return t
	case err == nil && t.V == 1:
		t.Severity, t.Level = severityAt(t.Level), 0
	case text == "known", text == "resolved":
		t = thread{At: id, Over: text == "resolved"}
	default:
		t = thread{At: text}
	}
	if t.Over {
		t.Status = incident.StatusClosed
	}
	return t
}

func (t thread) String() string {
	t.V = threadVersion
	text, _ := json.Marshal(t) // it has only texts and numbers
	return string(text)
}

// outline changes when further alerts are worth a message. Counts that only grow are not in it.
func (n Notice) outline() string {
	if n.View == nil {
		return ""
	}
	return fmt.Sprint(n.View.Type, " ", n.View.Status, " ", len(n.View.Evidence), " ", len(addressesOf(n.View)))
}

// remember adds to the place that a kind has returned what the next notice is compared with.
func (n Notice) remember(before, place thread) thread {
	after := place
	after.Status, after.Outline, after.Trouble = n.status(before), n.outline(), before.Trouble
	if trouble, found := n.trouble(); found {
		after.Trouble = trouble.ID
	}
	after.Severity = max(before.Severity, n.severity())
	if n.reason(before) == reasonAcknowledged && before.At != "" { // the view may be ahead, by an alert that has yet to page
		after.Severity = max(before.Severity, min(n.severity(), n.alertSeverity()))
	}
	if after.At == "" { // the kind has no threads
		after.At = n.Thread()
	}
	return after
}

// pagerSteps are the requests to a pager for one notice, in this order.
type pagerSteps struct {
	resolve     []string // keys
	trigger     bool     // the key in the thread
	acknowledge bool
}

// pagerSteps keeps one alert open for an incident, with the incident's id as its key. An acknowledged alert wakes no one,
// so a further page resolves it and triggers it again.
func (n Notice) pagerSteps(before thread) (steps pagerSteps, after thread) {
	why, isOpen := n.reason(before), before.At != "" && !before.Over
	after = thread{At: n.Thread()}
	open := slices.Concat([]string{before.At}, before.Open)
	switch {
	case why == reasonClosed && before.At == "":
		steps.resolve, after.Over = []string{after.At}, true // the store may have lost the thread
	case why == reasonClosed:
		steps.resolve, after.Over = open, true
	case why.pages() && isOpen:
		steps.resolve, steps.trigger = open, true
	case why.pages():
		steps.trigger = true
	case why == reasonAcknowledged && !isOpen:
		steps.trigger, steps.acknowledge = true, true
	default:
		steps.acknowledge, after = why == reasonAcknowledged, before
	}
	return steps, after
}

// errNothingToSend ends a notice that needs no request. It says nothing about the destination's health.
var errNothingToSend = &Failure{Text: "there is nothing to send"}

// sendInThread sends a notice, and returns what the destination says. If the store does not know where the incident's
// earlier messages are, or cannot keep it, the notice is sent all the same: in a new place.
func (d *Destination) sendInThread(ctx context.Context, n Notice) (string, *Failure) {
	n = d.site.complete(ctx, n, d.kind.together)
	if n.incident() == "" || !d.kind.together {
		a, _, f := d.kind.send(d, ctx, n, thread{})
		return a.said, f
	}
	kept, _ := d.threads.Thread(ctx, n.incident())
	before := parseThread(kept, n.incident())
	if n.reason(before) == reasonUnchanged && !d.kind.everyUpdate {
		return "", errNothingToSend
	}
	a, place, f := d.kind.send(d, ctx, n, before)
	if before.At != "" && f != nil && f.Outcome == Rejected { // what it belongs to may be gone, or locked
		a, place, f = d.kind.send(d, ctx, n, thread{})
	}
	if f != nil && f != errNothingToSend {
		return a.said, f
	}
	if after := n.remember(before, place).String(); after != kept {
		_ = d.threads.KeepThread(ctx, n.incident(), after, time.Now())
	}
	return a.said, f
}
