package event

import (
	"strings"
	"time"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// Closed makes the event about an incident that somebody has closed.
func Closed(n incident.Incident, is incident.Verdict, by, why string, at time.Time) Event {
	e := Event{V: Version, Kind: KindClosed, ID: IDOf(KindClosed, n.ID, by, stamp(at)), Cluster: n.Cluster, Incident: n.ID}
	e.describe(account{
		did:  named(by) + " has closed incident " + n.ID + " (" + display.Word(n.Name, maxShown) + ") as " + is.Means() + ", and says why: " + quoted(strings.TrimSpace(why)),
		next: "nothing, if it was meant to happen",
	})
	return e
}
