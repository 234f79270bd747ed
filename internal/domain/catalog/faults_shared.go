package catalog

import (
	"maps"
	"time"
)

// Faults of a store in PostgreSQL, and of the managers that share it.
var (
	ManagerUnready = daemon.fault(Fault{
		Code: "manager-unready", Severity: Warning, After: time.Minute,
		What: "a follower has failed its check that it could lead",
		Why:  "after a takeover by that manager, custom-vault could not decide or respond",
		Do:   "run enrich check on that manager. If it does not trust the certificate of its Wazuh API, run enrich setup there",
		Run:  "enrich status",
	})
	DatabaseEncoding = daemon.fault(Fault{
		Code: "database-encoding", Severity: Warning,
		What: "the PostgreSQL database does not have the encoding UTF8",
		Why:  "characters that it lacks are stored as escapes, which other SQL clients show as they are",
		Do:   "if the store is new, create the database again with ENCODING 'UTF8' TEMPLATE template0",
		Run:  "enrich check",
	})
	AlertQuarantined = daemon.fault(Fault{
		Code: "alert-quarantined", Severity: Warning,
		What: "the database has rejected the content of an alert within the last day, and the daemon went on without that row",
		Why:  "an incident lacks evidence, or the event or response that the message names is missing",
		Do:   "read the alert in Wazuh, and the cause in the database's log",
		Run:  "enrich status",
	})
)

const onPostgres = "postgres"

// OnPostgres marks a finding as one of a daemon whose store is in PostgreSQL.
func (f Finding) OnPostgres() Finding {
	with := With{onPostgres: "yes"}
	maps.Copy(with, f.With)
	f.With = with
	return f
}

// forPostgres replaces the advice about a disk.
func (k Fault) forPostgres() Fault {
	if k.Code == StoreFailing {
		k.Do, k.Run = "fix the cause that the error names, in the database at store.url or on the way to it", "enrich check"
	}
	return k
}
