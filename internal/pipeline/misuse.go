package pipeline

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
)

// misuse is what is remembered of somebody else who uses one of our tokens at a cluster. It belongs to the pipeline's
// one goroutine.
type misuse struct {
	reminder incident.Reminder
	last     *alert.Alert // nil after a restart
}

// misused is the cluster and the subject of the one incident that all misuses of a token make.
func misused(cluster string, token event.Credential) [2]string {
	return [2]string{cluster, "token:" + string(token)}
}

// addMisuses gathers what somebody else did with our tokens: much of it is one incident, which is reported when it
// begins, and while it grows.
func (p *Pipeline) addMisuses(j *job, snap *snapshot) {
	found, settled := p.deps.Screen.Due(snap.now)
	j.commit.Settled = settled
	for _, w := range found {
		token := event.SamePolicyToken
		if w.Own {
			token = event.DaemonsToken
		}
		p.misuse(snap, misused(w.Cluster, token), w.Alert)
	}
	for _, u := range p.explain(snap.now) {
		p.misuse(snap, misused(u.cluster, event.SealersToken), u.alert)
	}
	for _, cluster := range p.cfg.Clusters {
		for _, token := range event.Credentials() {
			key := misused(cluster.Name, token)
			n, known := snap.incidents[key], p.misuses[key]
			if n == nil || known == nil && !n.Open(snap.now) {
				continue
			}
			if known == nil { // after a restart: what was reported already has the same event
				known = new(misuse)
				p.misuses[key] = known
			}
			if known.reminder.Due(n, snap.now) {
				e := event.Misuse(n, token, known.last)
				p.report(report.Failure("screen: "+e.Sentence, nil, report.Fields{"cluster": n.Cluster, "requests": n.Alerts, "alert": e.AlertID}))
				p.publish(j, e, known.last)
			}
		}
	}
}

// misuse adds a request to the incident of its token.
func (p *Pipeline) misuse(snap *snapshot, key [2]string, a *alert.Alert) {
	snap.addSighting(incident.Sighting{
		Key: a.Key.String(), Cluster: key[0], Subject: key[1], Name: "somebody with a token of custom-vault",
		At: a.Timestamp, Decision: escalation.Decision{Wanted: escalation.Notify, Rule: "intruder"},
	})
	if p.misuses[key] == nil {
		p.misuses[key] = new(misuse)
	}
	p.misuses[key].last = a
}

// addForeignSeal reports a seal with the sealer's token that no plan of ours asked for. The rules take it for ours.
func (p *Pipeline) addForeignSeal(d *Decided, snap *snapshot) {
	_, planned := snap.triggers[d.Alert.Key]
	_, seals := sealing(d.Alert)
	if !seals || planned || d.Alert.Record == nil || !d.Alert.InGroup(alert.GroupSealer) {
		return
	}
	if !p.otherManagerActs(d.Alert) && p.deps.Screen.Remembers(d.Alert) {
		p.unexplained = append(p.unexplained, unexplained{d.Cluster, d.Alert, snap.now.Add(explainedWithin)})
	}
}

const (
	// explainedWithin is how long vault-seal has to report that it was its own request: agents read their files every
	// two seconds.
	explainedWithin = 10 * time.Second
	// sameSeal is how far a request and the report about it may be apart.
	sameSeal = time.Minute
)

// unexplained is a seal with the sealer's token that no plan of ours asked for. It is an intruder's, unless vault-seal
// reports it: then somebody has started that by the Wazuh API.
type unexplained struct {
	cluster string
	alert   *alert.Alert
	until   time.Time
}

// explain takes the seals that vault-seal has reported from those that wait, and returns those that nobody has reported
// in time.
func (p *Pipeline) explain(now time.Time) (misuses []unexplained) {
	p.unexplained = slices.DeleteFunc(p.unexplained, func(u unexplained) bool {
		at := u.alert.Timestamp
		if reported, ok := p.reportedSeals[u.cluster]; ok && reported.Sub(at).Abs() < sameSeal {
			return true
		}
		if now.Before(u.until) {
			return false
		}
		misuses = append(misuses, u)
		return true
	})
	return misuses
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
