package pipeline

import (
	"context"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/pipeline/screen"
)

// subjectKey names whose incident it is.
type subjectKey struct{ cluster, subject string }

func (in *Identified) incidentKey() subjectKey { return subjectKey{in.Cluster, in.subject()} }

// crowdsOf names the incidents that many subjects make together.
func crowdsOf(clusters []config.Cluster) (keys []subjectKey) {
	for _, cluster := range clusters {
		keys = append(keys, newcomersOf(cluster.Name))
		for _, token := range event.Credentials() {
			keys = append(keys, misused(cluster.Name, token))
		}
	}
	return keys
}

// loadIncidents reads into the snapshot each incident that the job may add to. It is the last step of takeSnapshot: the
// steps before it name some of them.
func (p *Pipeline) loadIncidents(ctx context.Context, snap *snapshot, j *job) error {
	for _, key := range p.crowds {
		snap.needIncident(key)
	}
	for i := range j.identified {
		if in := &j.identified[i]; !in.own() {
			snap.needIncident(in.incidentKey())
			snap.needIncident(p.linkedKeyAhead(*in))
			snap.needIncident(in.decoyKey())
		}
	}
	for _, e := range p.pending.List(pending.Proof) { // the batch may prove it
		snap.needIncident(e.Value.incidentKey())
	}
	subjects := make(map[string][]string)
	for key := range snap.incidents {
		if subjects[key.cluster] == nil {
			subjects[key.cluster] = make([]string, 0, len(snap.incidents))
		}
		subjects[key.cluster] = append(subjects[key.cluster], key.subject)
	}
	for cluster, wanted := range subjects {
		last, err := p.deps.Store.LastIncidents(ctx, cluster, wanted)
		if err != nil {
			return err
		}
		for subject, n := range last {
			snap.incidents[subjectKey{cluster, subject}] = n
		}
	}
	p.inFlight.addIncidents(snap.incidents)
	return nil
}

// needIncident has loadIncidents read the incident of a subject.
func (snap *snapshot) needIncident(key subjectKey) {
	if key.subject != "" {
		snap.incidents[key] = nil
	}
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
	if n := snap.joinDecoy(d); n != nil {
		return n
	}
	if n := snap.joinLinked(d); n != nil {
		return n
	}
	if !incident.Takes(snap.incidents[subjectKey{d.Cluster, d.Seen.Subject}], d.Alert.Timestamp, d.Decision.Wanted) {
		return nil
	}
	return snap.addSighting(d.sighting())
}

func (d *Decided) sighting() incident.Sighting {
	s := incident.Sighting{
		Key: d.Alert.Key.String(), Cluster: d.Cluster, Subject: d.Seen.Subject, Name: d.Identity.Name(),
		At: d.Alert.Timestamp, Decision: d.Decision, Again: d.before != nil && d.before.Incident != nil,
		Type: incident.Classify(&d.Input, &d.Decision),
	}
	if s.Type != "" {
		s.Actor = incident.ActorOf(&d.Input)
	}
	return s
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
