package pipeline

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/budget"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/repeat"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/store"
)

// The kinds under which the store keeps the open series of repeats, and what was spent of the budget of notifications.
const (
	MemoryOfRepeats = "repeats"
	MemoryOfBudget  = "budget"
)

// fold counts a notable alert in its series, and reports whether it says nothing new.
func (p *Pipeline) fold(d *Decided) bool {
	if p.cfg.Publish.All() || !d.notable() {
		return false
	}
	in := repeat.Sighting{
		Key:   repeat.Key{Cluster: d.Cluster, Actor: d.actor(), Rule: d.Alert.Rule.Shown()},
		Alert: d.Alert.Key.String(), Name: d.actorName(), Incident: d.incidentID(), Level: event.LevelOf(d.Input, d.Decision), Marks: d.marks(),
		Urgent:  len(d.goals) > 0 || d.unordered || d.published() || d.escalates(),
		Counted: d.before != nil && d.before.notable(),
	}
	if record := d.Alert.Record; record != nil {
		path, _ := record.UsedPath()
		in.Deed, in.Target, in.Address = record.Operation+" "+endpoint.Of(record).Kind, path, record.From()
		if outcome := record.Outcome(); in.Level >= callLevel && outcome != alert.Denied && outcome != alert.Failed {
			in.Marks = append(in.Marks, "allowed") // people may have been called only about an attempt
		}
	} else if line := d.Alert.Operational; line != nil {
		in.Target = line.Message
	}
	if used := d.Alert.UsedDecoy(); used != nil { // a series of its own, for both records of a request
		in.Key = repeat.Key{Cluster: d.Cluster, Actor: incident.DecoySubject(used.ID), Rule: escalation.DecoyRule}
		in.Name = "the decoy in " + used.Place
	}
	p.telling.Lock()
	defer p.telling.Unlock()
	return p.repeats.Fold(in, d.Input.Now)
}

// escalates reports whether the alert pages for a finding of a new kind, or of a higher confidence.
func (d *Decided) escalates() bool {
	return d.Decision.Action >= escalation.Notify && len(d.Seen.Findings.Escalating()) > 0
}

// published reports whether an earlier decision about the alert had an event, which a later one has to correct.
func (d *Decided) published() bool { return d.before != nil && d.before.Event != nil }

// actor is whose repeats are counted together. The owners of dead tokens behind one address are told apart.
func (d *Decided) actor() string {
	switch owner := d.Identity.Owner; {
	case d.Seen.Subject == "":
		return "agent:" + string(d.Alert.Agent.ID)
	case owner != nil:
		return d.Seen.Subject + " of " + owner.Subject
	}
	return d.Seen.Subject
}

func (d *Decided) actorName() string {
	switch who := d.Identity; {
	case d.Alert.Record == nil:
		return cmp.Or(d.Alert.Agent.Name, string(d.Alert.Agent.ID))
	case who.Owner != nil:
		return "a dead token of " + who.Owner.Name
	case who.Rung == identity.RungNobody && d.Alert.Record.From() != "":
		return d.Alert.Record.From()
	}
	return d.Identity.Name()
}

// marks are what a decision tells people: each rule that asks for something, each guard that holds an act back, and the
// token that somebody has to stop by hand.
func (d *Decided) marks() []string {
	decision := &d.Decision
	marks := []string{"action " + decision.Action.String(), "wanted " + decision.Wanted.String(), "rule " + decision.Rule}
	for _, rule := range decision.Cooling {
		marks = append(marks, "rule "+rule)
	}
	for _, rung := range decision.HeldActs() {
		for _, held := range rung.Held {
			marks = append(marks, "guard "+held.Guard)
		}
	}
	if (decision.Wanted == escalation.Revoke || decision.Takes(escalation.Revoke)) && d.Alert.Record != nil {
		marks = append(marks, "token "+d.Alert.Record.Actor().Accessor)
	}
	return marks
}

// spend charges the budget of notifications for an event, and returns the event as it is to be published.
func (p *Pipeline) spend(d *Decided, e event.Event) event.Event {
	perDay := p.cfg.Publish.Budget()
	if perDay == 0 || !e.Budgeted(d.Decision) || d.unordered || d.published() && d.before.Event.Calls() {
		return e
	}
	call := budget.Call{
		Cluster: d.Cluster, Event: e.ID, Incident: e.Incident, Actor: cmp.Or(d.Seen.Maker, d.actor()), Finding: d.Decision.Rule,
		Name: strings.Clone(display.Clip(d.actorName(), maxCalledName)), Level: e.Level, Escalates: d.escalates(),
	}
	if d.Alert.Record != nil && d.Identity.Subject() == "" {
		call.Actor = "nobody" // addresses cost nothing, so all of them have one share
	}
	if d.Decision.ByLevel || d.Decision.Action < escalation.Notify {
		call.Finding = d.Alert.Rule.Shown()
	}
	p.telling.Lock()
	defer p.telling.Unlock()
	if p.spentChanged = true; p.spent.Allow(call, perDay, d.Input.Now) {
		return e
	}
	return e.HeldBack()
}

// maxCalledName bounds a name that waits for a digest, in bytes.
const maxCalledName = 120

// addSummaries gathers the summaries and digests that are due, and the counts, in the commit of the alerts that they count.
func (p *Pipeline) addSummaries(j *job) {
	p.telling.Lock()
	defer p.telling.Unlock()
	now := j.commit.At
	for _, series := range p.repeats.Due(now) {
		p.publish(j, event.Repeated(series), nil)
	}
	for _, calls := range p.spent.Digests(now) {
		p.publish(j, event.Digest(calls), nil)
		p.spentChanged = true
	}
	if p.discards() {
		p.repeats.DropChanged()
		return
	}
	for _, row := range p.repeats.TakeChanged() {
		memory := store.Memory{Kind: MemoryOfRepeats, Cluster: row.Cluster, Subject: row.ID, Detail: string(row.Series)}
		if row.Series != nil { // without a time it is not read again, and is pruned
			memory.Last = now
		}
		j.commit.Memories = append(j.commit.Memories, memory)
	}
	if p.spentChanged {
		text, _ := json.Marshal(p.spent) // it has no value that JSON lacks
		j.commit.Memories, p.spentChanged = append(j.commit.Memories, store.Memory{Kind: MemoryOfBudget, Last: now, Detail: string(text)}), false
	}
}

// RestoreCounts takes up the series of repeats and the budget, before the first pipeline is made. read is the store's
// Memories. A row that cannot be read is left out, and named in unread.
func (m *Memory) RestoreCounts(read func(kind string, since time.Time) ([]store.Memory, error)) (unread, err error) {
	ever := time.UnixMilli(1)
	series, err := read(MemoryOfRepeats, ever)
	if err != nil {
		return nil, err
	}
	for _, memory := range series {
		unread = cmp.Or(unread, m.repeats.Restore([]byte(memory.Detail)))
	}
	days, err := read(MemoryOfBudget, ever)
	for _, memory := range days {
		var damaged error
		m.spent, damaged = budget.Read([]byte(memory.Detail))
		unread = errors.Join(unread, damaged)
	}
	return unread, err
}

// Renew has the alerts of an incident told again that so far were repeats. It is safe for concurrent use.
func (m *Memory) Renew(incident string) {
	m.telling.Lock()
	defer m.telling.Unlock()
	m.repeats.Renew(incident)
}

// Budget is how the budget of notifications stands. It is safe for concurrent use.
func (m *Memory) Budget(cfg config.Publish, now time.Time) budget.Status {
	m.telling.Lock()
	defer m.telling.Unlock()
	return m.spent.Status(cfg.Budget(), now)
}
