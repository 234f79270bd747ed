package pipeline

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/pipeline/screen"
)

// Bounds on events about actors that were not seen before that day, and of whom only a token or an address is known:
// anybody who may log in can make thousands of them.
const (
	maxSingleEvents = 5           // have events of their own within a minute, if Vault knows them
	groupWait       = time.Minute // until the others have one event together
	groupInterval   = time.Hour   // until a further event says that there are more
)

// newcomers is what is remembered of them at a cluster. It belongs to the pipeline's one goroutine.
type newcomers struct {
	minute    time.Time // when the present one began
	asked     int       // in it, whom Vault was asked about for that
	published int       // in it, with events of their own
	reminder  incident.Reminder
	last      *alert.Alert // nil after a restart
}

// newcomersOf is the cluster and the subject of the one incident that they make together.
func newcomersOf(cluster string) subjectKey { return subjectKey{cluster, "newcomers"} }

// isNewcomer says whether the alert is the first of its actor that day. Our own token does not count: it is mostly us,
// a moment too early. Nor does a dead token whose owner is known: its refusal has an event.
func isNewcomer(d *Decided) bool {
	return d.Seen.FirstToday && d.Verdict != screen.Suspect && d.Identity.Owner == nil
}

// worthOwnEvent says whether a newcomer is worth an event of its own: everybody with an entity, and few of the others.
func (p *Pipeline) worthOwnEvent(d *Decided, now time.Time) bool {
	switch who := d.Identity; {
	case who.Entity != nil:
		return true
	case who.Why == identity.ReasonRoutine:
		return false // too many to ask about
	case who.Confidence != identity.Confirmed && (who.Why == identity.ReasonGone || who.Why != identity.ReasonHashed && who.MayImprove()):
		return false // nobody knows who that is, not now at least
	}
	n := p.newcomersAt(d.Cluster)
	n.turn(now)
	n.published++
	return n.published <= maxSingleEvents
}

// turn begins the next minute when it is time.
func (n *newcomers) turn(now time.Time) {
	if now.Sub(n.minute).Abs() >= time.Minute {
		n.minute, n.asked, n.published = now, 0, 0
	}
}

func (p *Pipeline) newcomersAt(cluster string) *newcomers {
	if p.newcomers[cluster] == nil {
		p.newcomers[cluster] = &newcomers{reminder: incident.Reminder{First: groupInterval}}
	}
	return p.newcomers[cluster]
}

// addNewcomer counts a newcomer that has no event of its own.
func (p *Pipeline) addNewcomer(d *Decided, snap *snapshot) {
	if d.Event != nil || d.Folded || !isNewcomer(d) || snap.triggers[d.Alert.Key].Plan != "" {
		return
	}
	key := newcomersOf(d.Cluster)
	snap.addSighting(incident.Sighting{
		Key: d.Alert.Key.String(), Cluster: key.cluster, Subject: key.subject,
		Name: "tokens and addresses without an entity", At: d.Alert.Timestamp,
		Decision: escalation.Decision{Wanted: escalation.Watch, Rule: "newcomers"},
	})
	p.newcomersAt(d.Cluster).last = d.Alert
}

// reportNewcomers makes one event of those of each cluster, once some time has passed in which more may have come.
func (p *Pipeline) reportNewcomers(j *job, snap *snapshot) {
	for _, cluster := range p.cfg.Clusters {
		crowd := snap.incidents[newcomersOf(cluster.Name)]
		if crowd == nil || snap.now.Sub(crowd.Opened) < groupWait || p.newcomers[cluster.Name] == nil && !crowd.Open(snap.now) {
			continue
		}
		if n := p.newcomersAt(cluster.Name); n.reminder.Due(crowd, snap.now) {
			p.publish(j, event.Newcomers(crowd, n.last), n.last)
		}
	}
}
