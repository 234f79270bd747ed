package manager

// Where a manager of Wazuh 4 has what the daemon reads and writes, below its home. Wazuh 5 has none of the first two.
const (
	AlertsFile  = "logs/alerts/alerts.json"
	JournalDir  = "queue/custom-vault/journal"
	QueueSocket = "queue/sockets/queue"
)
