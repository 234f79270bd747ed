package event

import (
	"time"

	"custom-vault/internal/domain/incident"
)

// Acknowledged makes the event that says an operator is working on an incident. A pager stops escalating on it.
func Acknowledged(n incident.Incident, by string, at time.Time) Event {
	return Event{
		V: Version, Kind: KindAcknowledged, ID: IDOf(KindAcknowledged, n.ID, by, stamp(at)), Cluster: n.Cluster, Incident: n.ID,
		Sentence: named(by) + " acknowledged incident " + n.ID + ".",
	}
}
