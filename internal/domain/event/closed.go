package event

import (
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/incident"
)

// Closed makes the event about an incident that an operator has closed.
func Closed(n incident.Incident, is incident.Verdict, by, why string, at time.Time) Event {
	e := Event{V: Version, Kind: KindClosed, ID: IDOf(KindClosed, n.ID, by, stamp(at)), Cluster: n.Cluster, Incident: n.ID}
	did := fmt.Sprintf("%s closed incident %s (%s) as %s", named(by), n.ID, n.Title(), is.Means())
	e.describe(account{did: did + ". Reason: " + quoted(strings.TrimSpace(why))})
	return e.OfIncident(&n)
}
