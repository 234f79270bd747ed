package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/platform/display"
)

// OfCanary reports whether a test of the alarm chain finds this fault.
func (c Code) OfCanary() bool { return c == SilentLog || c == EventsSilent || c == HoneySilent }

// tested reports whether a canary has looked for a fault yet.
func tested(code Code, trip canary.Trip) bool {
	return code == SilentLog && trip.Request.Tried || code == EventsSilent && trip.Event.Tried || code == HoneySilent && trip.HoneyTried
}

// AssessTrip judges a test of the alarm chain. The other faults help to name the first dead link.
func AssessTrip(cluster string, trip canary.Trip, others []Found) (found []Found) {
	add := func(code Code, since time.Time, format string, args ...any) {
		found = append(found, Found{Code: code, Of: cluster, Since: since, Text: fmt.Sprintf(format, args...)})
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
		add(SilentLog, lost, "the audit log of cluster %s does not arrive: the record of a request of %s is missing. The first dead link is %s",
			cluster, stamp(lost), cmp.Or(trip.Dead, DeadLink(cluster, others), guess))
		return found
	}
	if lost := trip.Event.Lost; !lost.IsZero() {
		add(EventsSilent, lost, "a test event of %s is not in alerts.json. The first dead link is %s", stamp(lost), manager)
	}
	if len(trip.HoneyLost) > 0 {
		add(HoneySilent, time.Time{}, "requests for these honey paths of cluster %s raise no alert, and other requests do: %s", cluster, display.Words(trip.HoneyLost, 100))
	}
	return found
}

// link is a part of the alarm chain, with the faults that can break it.
type link struct {
	name   string
	faults []Code
}

// links are in the order in which an audit record passes them.
func links() []link {
	return []link{
		{"the audit device", []Code{AuditDeviceNone, AuditDeviceUnknown, AuditUnreadable, AuditFiltered}},
		{"the agent", []Code{AgentAway}},
		{"the manager", []Code{ManagerDaemonDown, AnalysisdAway, AnalysisdDrops}},
		{"the ruleset", append(rulesetFaults(), RuleIDsTaken, ManagerOldSettings)},
		{"alerts.json", []Code{JSONAlertsOff, AlertLevelHigh, AlertsDetached, DiskFull, SourceUnreadable, AlertsSilent}},
		{"the daemon", []Code{SourceUnlisted, StoreFailing, WorkerStuck, SourceBehind}},
	}
}

// DeadLink names the first link of a cluster's alarm chain that has one of the faults, or nothing.
func DeadLink(cluster string, found []Found) string {
	for _, link := range links() {
		for _, f := range found {
			if slices.Contains(link.faults, f.Code) && related(f.Of, cluster) {
				return link.name + ": " + f.Text
			}
		}
	}
	return ""
}
