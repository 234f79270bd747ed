package catalog

// Faults of the daemon itself: its store, its configuration and its workers.
var (
	StoreFailing = daemon.fault(Fault{
		Code: "store-failing", Severity: Error,
		What: "the daemon cannot read or write its store, and is retrying",
		Why:  "new alerts wait in their files, and nothing is sealed meanwhile",
		Do: "check the disk of store.dir: free space, inodes, and whether it is mounted read-only. With store.url, check the " +
			"database and the network instead. The error says more",
		Run: "df -h {store}; df -i {store}; journalctl -u custom-vault -n 50",
	})
	NoLeader = daemon.fault(Fault{
		Code: "no-leader", Severity: Error,
		What: "the high availability group has no leader",
		Why:  "alerts wait in the database, and only manual seals work meanwhile",
		Do:   "wait 20 seconds for another manager to take over; if none does, each manager's log says why it cannot lead",
		Run:  "journalctl -u custom-vault -n 50",
	})
	ManagerSilent = daemon.fault(Fault{
		Code: "manager-silent", Severity: Error,
		What: "the daemon of another manager sends no heartbeat",
		Why:  "attacks reported to that manager go undetected, and counts are marked as incomplete",
		Do: "start its daemon, and check its connection to the database; it then catches up. If the manager is permanently gone, " +
			"run enrich store retire NAME",
		Run: "enrich status",
	})
	ManagerDiffers = daemon.fault(Fault{
		Code: "manager-differs", Severity: Warning,
		What: "another manager differs in version, rules, configuration, secrets or time",
		Why:  "custom-vault would decide differently, or could not respond, once that manager leads",
		Do:   "make all managers identical, and reload each; during an upgrade this clears by itself",
		Run:  "enrich status",
	})
	ManagerFaulty = daemon.fault(Fault{
		Code: "manager-faulty", Severity: Warning,
		What: "a health check is failing on another manager",
		Why:  "its alerts may not arrive, or it could not take over",
		Do:   "run enrich check on that manager",
		Run:  "enrich status",
	})
	WorkerStuck = daemon.fault(Fault{
		Code: "worker-stuck", Severity: Error,
		What: "a component of the daemon is stuck",
		Why:  "alerts or responses are delayed",
		Do: "check the disk of store.dir, and the log: journalctl -u custom-vault; if it persists, restart the daemon, which " +
			"loses no data: systemctl restart custom-vault",
		Run: "systemctl restart custom-vault",
	})
	ConfigRefused = daemon.fault(Fault{
		Code: "configuration-refused", Severity: Error,
		What: "the new configuration is invalid, so the daemon keeps the old one",
		Why:  "your changes have no effect, and the daemon would not start again with this file",
		Do:   "run enrich config check, correct the file, and reload the daemon: systemctl reload custom-vault",
		Run:  "${EDITOR:-vi} {config} && enrich config check && systemctl reload-or-restart custom-vault",
	})
	NotListening = daemon.fault(Fault{
		Code: "not-listening", Severity: Warning,
		What: "the daemon cannot open the socket or port of enrich status, the metrics or the console",
		Why:  "enrich status, your monitoring or the console's users get no answer",
		Do: "stop the program that uses the address, or configure another address; then reload the daemon: systemctl " +
			"reload custom-vault",
		Run: "systemctl reload custom-vault",
	})
	StoreReplaced = daemon.fault(Fault{
		Code: "store-replaced", Severity: Warning, OwnEvent: true,
		What: "within the last 24 hours the daemon found its store lost, or replaced by an old copy",
		Why:  "it has no record of earlier responses, so older alerts cause no response",
		Do:   "if this was not planned, find out who did it, and why",
		Run:  "journalctl -u custom-vault --since -24h",
	})
	StoreTooBig = daemon.fault(Fault{
		Code: "store-too-big", Severity: Warning,
		What: "the database exceeds store.max_size, and the rest cannot be pruned: incidents and their evidence are " +
			"never deleted early",
		Why: "the disk may fill up",
		Do:  "raise store.max_size or lower store.keep, or find out why there are so many alerts",
		Run: "df -h {store}; grep -n max_size {config}",
	})
)
