package health

// The codes of daemonKinds. The running daemon finds these faults by itself.
const (
	StoreFailing  Code = "store-failing"
	WorkerStuck   Code = "worker-stuck"
	ConfigRefused Code = "configuration-refused"
	NotListening  Code = "not-listening"
	StoreReplaced Code = "store-replaced"
	StoreTooBig   Code = "store-too-big"
)

// daemonKinds are the faults of the daemon itself: its store, its configuration and its workers.
func daemonKinds() []Kind {
	return []Kind{
		{
			Code: StoreFailing, Severity: Error,
			What: "the daemon cannot read or write its store, and tries again",
			Why:  "new alerts wait in their files, and nothing is sealed meanwhile",
			Do:   "check the disk of store.dir: free space, inodes, and whether it is mounted read-only; the error says more",
			Run:  "df -h {store}; df -i {store}; journalctl -u custom-vault -n 50",
		},
		{
			Code: WorkerStuck, Severity: Error,
			What: "a part of the daemon has been busy with one thing for too long",
			Why:  "alerts or responses come late",
			Do:   "check the disk of store.dir, and the log: journalctl -u custom-vault; if it does not end, restart the daemon, which loses nothing: systemctl restart custom-vault",
			Run:  "systemctl restart custom-vault",
		},
		{
			Code: ConfigRefused, Severity: Error,
			What: "the new configuration has mistakes, so the daemon keeps the old one",
			Why:  "your changes have no effect, and the daemon would not start again with this file",
			Do:   "run enrich config check, correct the file, and reload the daemon: systemctl reload custom-vault",
			Run:  "${EDITOR:-vi} {config} && enrich config check && systemctl reload-or-restart custom-vault",
		},
		{
			Code: NotListening, Severity: Warning,
			What: "the daemon cannot open the socket or port of enrich status or of the metrics",
			Why:  "enrich status or your monitoring gets no answer",
			Do:   "end the program that uses the address, or choose another address in the configuration; then reload the daemon: systemctl reload custom-vault",
			Run:  "systemctl reload custom-vault",
		},
		{
			Code: StoreReplaced, Severity: Warning,
			What: "within the last 24 hours the daemon found its store lost, or replaced by an old copy",
			Why:  "it does not know what was done before, so older alerts lead to no response",
			Do:   "if you did this yourself, nothing; otherwise find out who did it, and why",
			Run:  "journalctl -u custom-vault --since -24h",
		},
		{
			Code: StoreTooBig, Severity: Warning,
			What: "the database is over store.max_size, and nothing in it is old enough to be deleted",
			Why:  "the disk may fill up",
			Do:   "raise store.max_size, or find out why there are so many alerts",
			Run:  "df -h {store}; grep -n max_size {config}",
		},
	}
}
