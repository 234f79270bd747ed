package event

import (
	"fmt"
	"strconv"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/incident"
)

// Newcomers makes the one event about many actors that were not seen before that day, and of whom only a token or an
// address is known. last is the alert about the last of them, and nil where it is not known any more. The same number
// of them has the same event.
func Newcomers(n *incident.Incident, last *alert.Alert) Event {
	e := Event{
		V: Version, Kind: KindNewcomers, ID: IDOf(KindNewcomers, n.ID, strconv.Itoa(n.Alerts)), Cluster: n.Cluster, Incident: n.ID,
		Newcomers: &NewcomerCount{Actors: n.Alerts, Since: stamp(n.Opened)},
	}
	a := account{
		did: fmt.Sprintf("New tokens and addresses at Vault cluster %s since %s: %d. They were not seen before today, and have no entity",
			n.Cluster, stamp(n.Opened), n.Alerts),
		why: "a job may log in again for each request, or an attacker may hide among them",
	}
	if last != nil && last.Record != nil {
		record := last.Record
		e.AlertID, e.Agent, e.Manager, e.Request = last.ID, AgentOf(last), last.Node, requestOf(record)
		a.extent = "The last one " + whatText(record)
	}
	e.describe(a)
	return e
}
