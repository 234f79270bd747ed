package canary

import (
	"cmp"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

const firstDeadLink = "The first dead link is"

// Report adds what a test of a cluster's alarm chain has found. The faults that r has already help to name the first
// dead link.
func (t Trip) Report(r *catalog.Report, cluster string) {
	const manager = "the manager: wazuh-analysisd does not write the events of custom-vault to alerts.json"
	if lost := t.Request.Lost; !lost.IsZero() {
		guess := "not known: enrich check --canary also tests the manager"
		switch {
		case t.Event.Back():
			guess = "between Vault's audit file and the rules for it: the manager works, so Vault does not write the file, the agent does " +
				"not send it, or a local decoder or rule takes its lines"
		case t.Event.Tried:
			guess = manager
		}
		r.Add(catalog.SilentLog, cluster, "the audit log of cluster %s does not arrive: the record of a request of %s is missing. %s %s",
			cluster, catalog.Stamp(lost), firstDeadLink, cmp.Or(t.Dead, catalog.DeadLink(cluster, r.Found), guess)).Since = lost
		return
	}
	if lost := t.Event.Lost; !lost.IsZero() {
		r.Add(catalog.EventsSilent, cluster, "a test event of %s is not in alerts.json. %s %s", catalog.Stamp(lost),
			firstDeadLink, manager).Since = lost
	}
	if len(t.HoneyLost) > 0 {
		r.Add(catalog.HoneySilent, cluster, "requests for these decoys of cluster %s raise no alert, though other requests do: %s",
			cluster, display.Words(t.HoneyLost, 100))
	}
}

// KeepUntested keeps the stored faults that no test has looked for since the start.
func (t Trip) KeepUntested(r *catalog.Report, cluster string) {
	tried := map[catalog.Code]bool{catalog.SilentLog: t.Request.Tried, catalog.EventsSilent: t.Event.Tried, catalog.HoneySilent: t.HoneyTried}
	for code, done := range tried {
		if !done {
			r.Undecided(cluster, code)
		}
	}
}
