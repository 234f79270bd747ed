package pipeline

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
)

// Bounds on the time between a plan of ours and the lines that tell of its sealing: clocks differ, and an order may be
// carried out when the plan has given up.
const (
	sealedBefore = time.Minute
	sealedAfter  = 2 * time.Minute
)

// sealing says whether an alert tells that its cluster was sealed, or that somebody wants that, and when it was.
func sealing(a *alert.Alert) (at time.Time, ok bool) {
	switch {
	case a.Report != nil:
		return a.Timestamp, !unorderedSeal(a.Report)
	case a.Operational != nil:
		return a.Timestamp, slices.Contains([]string{"marked as sealed", "vault is sealed"}, a.Operational.Message)
	case a.Record != nil:
		return a.Record.Time, a.Record.Path == "sys/seal" && a.Record.Namespace == ""
	}
	return time.Time{}, false
}

// loadSealingPlan finds out which plan of ours an alert about sealing is the consequence of.
func (p *Pipeline) loadSealingPlan(ctx context.Context, snap *snapshot, in *Identified) error {
	at, ok := sealing(in.Alert)
	if !ok || in.Cluster == "" {
		return nil
	}
	plan, ok, err := p.deps.Store.SealingPlan(ctx, in.Cluster, at.Add(-sealedAfter), at.Add(sealedBefore))
	if err != nil || !ok {
		return err
	}
	trigger, err := response.TriggerOf(plan)
	if err != nil {
		p.report(report.Failure("keep: a plan in the store cannot be read", err, nil))
	}
	snap.triggers[in.Alert.Key] = trigger
	snap.needIncident(subjectKey{in.Cluster, trigger.Subject})
	return nil
}

// joinSealingIncident adds an alert to the incident because of which we seal.
func (snap *snapshot) joinSealingIncident(d Decided, cause response.Trigger) *incident.Incident {
	current := snap.incidents[subjectKey{d.Cluster, cause.Subject}]
	if current == nil || !current.Open(d.Alert.Timestamp) {
		return nil
	}
	return snap.addSighting(incident.Sighting{
		Key: d.Alert.Key.String(), Cluster: d.Cluster, Subject: cause.Subject, Name: current.Name, At: d.Alert.Timestamp, Decision: d.Decision,
	})
}
