package pipeline

import (
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
)

// eventless reports whether rules have found nothing in an alert, and ask for nothing.
func eventless(d *escalation.Decision) bool {
	return d.Wanted < escalation.Watch && len(d.Found)+len(d.Problems) == 0
}

// isRoutine reports whether the store can do without an alert's decision: it has led to nothing, and will not be
// decided again. The first alert of a manager node never is, so that the store knows the node.
func (p *Pipeline) isRoutine(d *Decided) bool {
	if d.Alert.Node != p.nodeKept {
		p.nodeKept = d.Alert.Node
		return false
	}
	if d.Event != nil || d.Verdict == screen.Suspect || d.Verdict == screen.Stranger {
		return false
	}
	// One that waits for proof has asked for an act, so it is never routine.
	if p.pending.Get(pending.Identity, d.Alert.Key) != nil || p.pending.Get(pending.Response, d.Alert.Key) != nil {
		return false
	}
	switch n := d.Incident; {
	case n == nil:
		return eventless(&d.Decision)
	case n.Alerts > incident.KeptFirst: // a busy service raises the same alert every few seconds
		return d.Decision.Wanted <= escalation.Watch
	default:
		return eventless(&d.Decision) && n.Highest < escalation.Notify && d.Alert.Record != nil
	}
}

// briefRow is what an incident would show of a routine alert. Without a record or a subject it would show nothing.
func (d *Decided) briefRow() (row store.Alert, err error) {
	row = d.Accepted.row(store.OutcomeRoutine)
	row.Subject, row.Incident = d.Seen.Subject, d.incidentID()
	if d.Alert.Record != nil && row.Subject != "" {
		row.Grounds, err = grounds.WriteBrief(&d.Input)
	}
	return row, err
}

// leadUpsOf asks for the routine requests before the first alert of an incident, and before each grave one.
func leadUpsOf(decided []Decided) (all []store.LeadUp) {
	var asked map[string]int // by incident, where its grave alerts of this batch are in all
	for i := range decided {
		d := &decided[i]
		n := d.Incident
		if n == nil || n.Alerts > 1 && !n.Grave.Equal(d.Alert.Timestamp) {
			continue
		}
		l := store.LeadUp{Cluster: n.Cluster, Subject: n.Subject, Until: d.Alert.Timestamp}
		if asked == nil {
			asked = make(map[string]int)
		}
		// What follows a grave alert is evidence anyway, so only the first of a batch has something to take along.
		if at, ok := asked[n.ID]; ok && l.Until.Sub(all[at].Until).Abs() < incident.Idle {
			continue
		}
		if !n.Grave.IsZero() {
			asked[n.ID] = len(all)
		}
		all = append(all, l)
	}
	return all
}
