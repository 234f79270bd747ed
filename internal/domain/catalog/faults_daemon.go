package catalog

// Faults of the daemon itself: its store, its configuration and its workers.
var (
	StoreFailing = daemon.fault(Fault{
		Code: "store-failing", Severity: Error,
		What: "the daemon cannot read or write its store, and tries again",
		Why:  "new alerts wait in their files, and nothing is sealed meanwhile",
		Do:   "check the disk of store.dir: free space, inodes, and whether it is mounted read-only; the error says more",
		Run:  "df -h {store}; df -i {store}; journalctl -u custom-vault -n 50",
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
