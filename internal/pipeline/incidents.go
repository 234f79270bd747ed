package pipeline

import (
	"context"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/screen"
)

// subjectKey names whose incident it is.
type subjectKey struct{ cluster, subject string }

func (in *Identified) incidentKey() subjectKey { return subjectKey{in.Cluster, in.subject()} }

// loadIncident reads the last incident of a subject into the snapshot, unless it is there.
func (p *Pipeline) loadIncident(ctx context.Context, snap *snapshot, key subjectKey) error {
	if _, ok := snap.incidents[key]; ok || key.subject == "" {
		return nil
	}
	current, err := p.deps.Store.LastIncident(ctx, key.cluster, key.subject)
	if err == nil {
		snap.incidents[key] = current
	}
	return err
}

// loadCrowds reads the incidents that many subjects make together.
func (p *Pipeline) loadCrowds(ctx context.Context, snap *snapshot) error {
	for _, cluster := range p.cfg.Clusters {
		if err := p.loadIncident(ctx, snap, newcomersOf(cluster.Name)); err != nil {
			return err
		}
		for _, token := range event.Credentials() {
			if err := p.loadIncident(ctx, snap, misused(cluster.Name, token)); err != nil {
				return err
			}
		}
	}
	return nil
}

// joinIncident adds a decided alert to its subject's incident. What our own token does is not counted here: whether it
// was us is found out later.
func (snap *snapshot) joinIncident(d *Decided) *incident.Incident {
	if cause, ok := snap.triggers[d.Alert.Key]; ok {
		return snap.joinSealingIncident(*d, cause)
	}
	if u, ok := snap.unordered[d.Alert.Key]; ok {
		return snap.joinUnordered(*d, u)
	}
	if d.Verdict == screen.Suspect {
		if n := snap.incidents[misused(d.Cluster, event.DaemonsToken)]; n != nil && n.Open(d.Alert.Timestamp) {
			return n
		}
		return nil
	}
	return snap.addSighting(incident.Sighting{
		Key: d.Alert.Key.String(), Cluster: d.Cluster, Subject: d.Seen.Subject, Name: d.Identity.Name(),
		At: d.Alert.Timestamp, Decision: d.Decision, Again: d.before != nil && d.before.Incident != nil,
	})
}

// addSighting adds a sighting to the incident of its subject.
func (snap *snapshot) addSighting(s incident.Sighting) *incident.Incident {
	key := subjectKey{s.Cluster, s.Subject}
	next := incident.Join(snap.incidents[key], s)
	if next != nil {
		snap.incidents[key], snap.changed[next.ID] = next, next
	}
	return next
}
