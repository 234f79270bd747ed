package pipeline

import (
	"context"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
)

// followAgain is how long after one seal by others that is followed another one can be told apart.
const followAgain = 2 * time.Minute

// byHand is the subject of an incident that begins with a seal that nobody here has ordered.
const byHand = "seal-by-hand"

// unorderedSeal reports whether vault-seal has closed a node without a plan, however close in time to one of ours.
func unorderedSeal(about *alert.Report) bool {
	return about != nil && about.Plan == "" && (about.Level == alert.ReportSuccess || about.Level == alert.ReportStopped)
}

// findUnordered notes that an alert reports a seal that custom-vault has not ordered, with the incident that it belongs
// to. Orders of custom-vault name their plan, whoever's manager has sent them.
func (p *Pipeline) findUnordered(ctx context.Context, snap *snapshot, in *Identified) error {
	if !unorderedSeal(in.Alert.Report) || in.Cluster == "" || in.Foreign() {
		return nil
	}
	p.intruders.NoteSealReport(in.Cluster, in.Alert.Timestamp)
	if snap.now.Sub(in.Alert.Timestamp) > p.cfg.Decide.StaleAfter {
		return nil
	}
	for _, u := range snap.unordered {
		if u.cluster == in.Cluster {
			return nil
		}
	}
	lately, err := p.deps.Store.PlanState(ctx, in.Cluster, escalation.Follow, snap.now)
	if err != nil || lately.Running || lately.Waiting || snap.now.Sub(lately.Began) < followAgain {
		return err
	}
	if err := p.awaitCommit(ctx); err != nil {
		return err
	}
	current, err := p.deps.Store.GraveIncident(ctx, in.Cluster, in.Alert.Timestamp.Add(-incident.Idle))
	if err != nil {
		return err
	}
	subject := byHand
	if current != nil {
		subject = current.Subject
	}
	snap.unordered[in.Alert.Key] = subjectKey{in.Cluster, subject}
	snap.needIncident(subjectKey{in.Cluster, subject})
	return nil
}

// joinUnordered adds such a seal to what goes on at the cluster: most likely it is why somebody has sealed it.
func (snap *snapshot) joinUnordered(d Decided, u subjectKey) *incident.Incident {
	name := "a seal by hand"
	if current := snap.incidents[u]; current != nil && u.subject != byHand {
		name = current.Name
	}
	decision := d.Decision
	decision.Wanted = max(decision.Wanted, escalation.Notify)
	s := incident.Sighting{
		Key: d.Alert.Key.String(), Cluster: d.Cluster, Subject: u.subject, Name: name, At: d.Alert.Timestamp, Decision: decision,
	}
	if u.subject == byHand {
		s.Type, s.Actor = incident.VaultSealed, d.Cluster
	}
	return snap.addSighting(s)
}
