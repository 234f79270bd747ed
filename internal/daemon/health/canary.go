package health

import (
	"cmp"
	"fmt"
	"time"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// tested reports whether a canary has looked for a fault yet.
func tested(code catalog.Code, trip canary.Trip) bool {
	return code == catalog.SilentLog && trip.Request.Tried || code == catalog.EventsSilent && trip.Event.Tried || code == catalog.HoneySilent && trip.HoneyTried
}

// AssessTrip judges a test of the alarm chain. The other faults help to name the first dead link.
func AssessTrip(cluster string, trip canary.Trip, others []catalog.Finding) (found []catalog.Finding) {
	add := func(code catalog.Code, since time.Time, format string, args ...any) {
		found = append(found, catalog.Finding{Code: code, Of: cluster, Since: since, Text: fmt.Sprintf(format, args...)})
	}
	const manager = "the manager: wazuh-analysisd does not write the events of custom-vault to alerts.json"
	if lost := trip.Request.Lost; !lost.IsZero() {
		guess := "not known: enrich check --canary also tests the manager"
		switch {
		case trip.Event.Back():
			guess = "between Vault's audit file and the rules for it: the manager works, so Vault does not write the file, the agent does not send it, or a local decoder or rule takes its lines"
		case trip.Event.Tried:
			guess = manager
		}
		add(catalog.SilentLog, lost, "the audit log of cluster %s does not arrive: the record of a request of %s is missing. The first dead link is %s",
			cluster, stamp(lost), cmp.Or(trip.Dead, catalog.DeadLink(cluster, others), guess))
		return found
	}
	if lost := trip.Event.Lost; !lost.IsZero() {
		add(catalog.EventsSilent, lost, "a test event of %s is not in alerts.json. The first dead link is %s", stamp(lost), manager)
	}
	if len(trip.HoneyLost) > 0 {
		add(catalog.HoneySilent, time.Time{}, "requests for these honey paths of cluster %s raise no alert, and other requests do: %s", cluster, display.Words(trip.HoneyLost, 100))
	}
	return found
}
