package pipeline

import (
	"encoding/json"
	"errors"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
)

// storedWait is what the store keeps of an alert that waits. It has the version of its observations.
type storedWait struct {
	Alert     *alert.Alert        `json:"alert"`
	Verdict   screen.Verdict      `json:"verdict"`
	Identity  identity.Identity   `json:"identity"`
	Decision  escalation.Decision `json:"decision"`
	LedTo     []escalation.Act    `json:"led_to,omitempty"`
	Subject   string              `json:"subject,omitempty"` // of its incident; empty: it has none
	Published bool                `json:"told"`              // by an event
	observe.Stored
}

// addWaits tells the store what waits since the last commit, and what does not any more.
func (p *Pipeline) addWaits(j *job) {
	for _, change := range p.pending.Flush(j.commit.At) {
		wait := store.Wait{Key: change.Key, Awaits: string(change.Reason), Since: change.Since}
		if d := change.Value; !change.Removed {
			w := storedWait{d.Alert, d.Verdict, d.Identity, d.Decision, d.ledTo, "", d.Event != nil, d.Seen.Store()}
			if d.Incident != nil {
				w.Subject = d.Incident.Subject
			}
			text, err := json.Marshal(w)
			if wait.Detail = string(text); err != nil {
				p.report(encodeFailure(d, err))
			}
		}
		j.commit.Waits = append(j.commit.Waits, wait)
	}
}

// restoreWaits lets alerts wait on that waited when the process before ended. The first pipeline of a process does so
// when it begins to run: a later one is made while the one before still uses the memory.
func (p *Pipeline) restoreWaits() {
	now := p.deps.Now()
	for _, wait := range p.restored {
		reason := pending.Reason(wait.Awaits)
		p.pending.Stored(reason, wait.Key)
		switch d, err := p.decodeWait(wait.Detail, now); {
		case err != nil:
			p.report(report.Failure("late: a waiting alert cannot be read from the store; it keeps its first answer", err,
				report.Fields{"key": wait.Key.String()}))
		case reason != pending.Proof || p.accepted(now).Hold(d.Alert.Timestamp):
			p.enqueue(reason, d, wait.Since)
		}
	}
	p.restored = nil
}

// decodeWait gives what was decided. While the daemon was down the alert grew older, and may be too old to act on.
func (p *Pipeline) decodeWait(detail string, now time.Time) (d Decided, err error) {
	var w storedWait
	if err := json.Unmarshal([]byte(detail), &w); err != nil || w.Alert == nil {
		return d, errors.Join(errors.New("it is damaged"), err)
	}
	if d.Seen, err = w.Observations(); err != nil {
		return d, err
	}
	d.Alert, d.Verdict, d.Identity, d.Decision, d.ledTo = w.Alert, w.Verdict, w.Identity, w.Decision, w.LedTo
	d.Origin, d.Rule, d.Arrived = p.originOf(d.Alert), p.ruleThatMayAct(d.Alert), now
	d.common = escalation.Note(p.windows, d.Cluster, d.Alert, p.accepted(now))
	d.addGoals() // 0.1.0 kept no LedTo
	if w.Subject != "" {
		d.Incident = &incident.Incident{Cluster: d.Cluster, Subject: w.Subject}
	}
	if w.Published {
		d.Event = new(event.Event)
	}
	return d, nil
}
