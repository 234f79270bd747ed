package catalog

// Faults of the daemon itself: its store, its configuration and its workers.
var (
	StoreFailing = daemon.fault(Fault{
		Code: "store-failing", Severity: Error,
		What: "the daemon cannot read or write its store, and tries again",
		Why:  "new alerts wait in their files, and nothing is sealed meanwhile",
		Do: "check the disk of store.dir: free space, inodes, and whether it is mounted read-only. With store.url, check the " +
			"database and the network instead. The error says more",
		Run: "df -h {store}; df -i {store}; journalctl -u custom-vault -n 50",
	})
	NoLeader = daemon.fault(Fault{
		Code: "no-leader", Severity: Error,
		What: "none of the managers that share the store decides",
		Why:  "alerts wait in the database, and nothing is sealed meanwhile, unless by hand",
		Do:   "wait 20 seconds, in which another manager takes over; if none does, each one's log says why it cannot lead",
		Run:  "journalctl -u custom-vault -n 50",
	})
	ManagerSilent = daemon.fault(Fault{
		Code: "manager-silent", Severity: Error,
		What: "the daemon of another manager sends no heartbeat",
		Why:  "while an agent of Vault reports to that manager, nobody sees an attack; counts are marked as incomplete",
		Do: "start its daemon, and check its way to the database; its alerts are then caught up. If that manager is gone for good: " +
			"enrich store retire NAME",
		Run: "enrich status",
	})
	ManagerDiffers = daemon.fault(Fault{
		Code: "manager-differs", Severity: Warning,
		What: "another manager has another version, other rules, another configuration, other secrets or another time",
		Why:  "custom-vault would decide differently, or could not respond, once that manager leads",
		Do:   "give all managers the same, and reload each; during an upgrade this passes by itself",
		Run:  "enrich status",
	})
	ManagerFaulty = daemon.fault(Fault{
		Code: "manager-faulty", Severity: Warning,
		What: "another manager has a fault of its own",
		Why:  "its alerts may not arrive, or it could not take over",
		Do:   "run enrich check on that manager",
		Run:  "enrich status",
	})
	WorkerStuck = daemon.fault(Fault{
		Code: "worker-stuck", Severity: Error,
		What: "a part of the daemon has been busy with one thing for too long",
		Why:  "alerts or responses come late",
		Do: "check the disk of store.dir, and the log: journalctl -u custom-vault; if it does not end, restart the daemon, which " +
			"loses nothing: systemctl restart custom-vault",
		Run: "systemctl restart custom-vault",
	})
	ConfigRefused = daemon.fault(Fault{
		Code: "configuration-refused", Severity: Error,
		What: "the new configuration has mistakes, so the daemon keeps the old one",
		Why:  "your changes have no effect, and the daemon would not start again with this file",
		Do:   "run enrich config check, correct the file, and reload the daemon: systemctl reload custom-vault",
		Run:  "${EDITOR:-vi} {config} && enrich config check && systemctl reload-or-restart custom-vault",
	})
	NotListening = daemon.fault(Fault{
		Code: "not-listening", Severity: Warning,
		What: "the daemon cannot open the socket or port of enrich status, the metrics or the console",
		Why:  "enrich status, your monitoring or the console's users get no answer",
		Do: "end the program that uses the address, or choose another address in the configuration; then reload the daemon: " +
			"systemctl reload custom-vault",
		Run: "systemctl reload custom-vault",
	})
	StoreReplaced = daemon.fault(Fault{
		Code: "store-replaced", Severity: Warning, OwnEvent: true,
		What: "within the last 24 hours the daemon found its store lost, or replaced by an old copy",
		Why:  "it does not know what was done before, so older alerts lead to no response",
		Do:   "if you did this yourself, nothing; otherwise find out who did it, and why",
		Run:  "journalctl -u custom-vault --since -24h",
	})
	StoreTooBig = daemon.fault(Fault{
		Code: "store-too-big", Severity: Warning,
		What: "the database is over store.max_size, and nothing more may be deleted: incidents and their evidence never go early",
		Why:  "the disk may fill up",
		Do:   "raise store.max_size or lower store.keep, or find out why there are so many alerts",
		Run:  "df -h {store}; grep -n max_size {config}",
	})
)
