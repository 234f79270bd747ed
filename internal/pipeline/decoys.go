package pipeline

import (
	"context"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/screen"
)

// Decoys knows the decoy credentials.
type Decoys interface {
	// Match returns the decoy that a request presents, or nil. isTest says that the daemon itself has sent it.
	Match(cluster string, r *alert.Record) (used *alert.Decoy, isTest bool)
	// Rehash asks a cluster how its audit devices log the decoys now. What is not done when ctx ends is done later.
	Rehash(ctx context.Context, cluster string)
}

// enablesAuditDevice reports whether Vault has enabled an audit device, which then hashes with a new key.
func enablesAuditDevice(r *alert.Record) bool {
	if r == nil || !r.Writes() || r.MountType == "kv" {
		return false
	}
	return r.Outcome() == alert.Done && endpoint.RouteOf(r).Name == endpoint.AuditDevice
}

// rehashDecoys waits for the new hashes, because the very next record may have one.
func (p *Pipeline) rehashDecoys(ctx context.Context, batch []Accepted) {
	if p.deps.Decoys == nil {
		return
	}
	changed := make(map[string]bool)
	for i := range batch {
		if a := &batch[i]; !a.Foreign() && enablesAuditDevice(a.Alert.Record) {
			changed[a.Cluster] = true
		}
	}
	for cluster := range changed {
		bounded, cancel := context.WithTimeout(ctx, p.cfg.Lookup.Timeout)
		p.deps.Decoys.Rehash(bounded, cluster)
		cancel()
	}
}

// judge says whether an alert is our own, and marks the use of a decoy in its record.
func (p *Pipeline) judge(a *Accepted, now time.Time) screen.Verdict {
	if p.deps.Decoys == nil || a.Alert.Record == nil {
		return p.deps.Screen.Judge(a.Alert, a.Cluster, now)
	}
	used, isTest := p.deps.Decoys.Match(a.Cluster, a.Alert.Record)
	switch {
	case used == nil:
		return p.deps.Screen.Judge(a.Alert, a.Cluster, now)
	case isTest:
		return screen.Lookup
	}
	a.Alert.Record.Decoy = used
	return screen.Foreign // not for the screen: behind a load balancer it could take this for a failed request of ours
}

// decoyKey names the incident of the decoy credential that an anonymous request presents. The subject is empty if there is none:
// a request that also has a valid token belongs to the incident of that identity.
func (in *Identified) decoyKey() subjectKey {
	used := in.Alert.UsedDecoy()
	if used == nil || in.Identity.Subject() != "" {
		return subjectKey{}
	}
	return subjectKey{in.Cluster, incident.DecoySubject(used.ID)}
}

// joinDecoy adds an alert to the incident of its decoy, or returns nil.
func (snap *snapshot) joinDecoy(d *Decided) *incident.Incident {
	key := d.decoyKey()
	if key.subject == "" {
		return nil
	}
	s := d.sighting()
	s.Subject = key.subject
	s.Name = d.Alert.Record.Decoy.Place
	s.Actor = s.Name
	return snap.addSighting(s)
}
