package catalog

import "time"

// The faults of a site with Wazuh 5.
var (
	IndexerMissing = alarmChain.fault(Fault{
		Code: "indexer-missing", Severity: Error,
		What: "the manager is Wazuh 5, and the configuration names no indexer",
		Why:  "analysts do not see the daemon's events; they wait in the store",
		Do:   "run enrich setup with an administrator of the indexer",
		Run:  setUpIndexer,
	})
	IndexerAway = alarmChain.fault(Fault{
		Code: "indexer-away", Severity: Error, After: 30 * time.Second,
		What: "the Wazuh indexer is unreachable or overloaded",
		Why:  "events wait in the store, and no seal command can be sent through it",
		Do:   "start the indexer; if it is running, check its disk, the network, and addresses and ca_file of wazuh.indexer",
		Run:  "systemctl start wazuh-indexer",
	})
	IndexerDenied = alarmChain.fault(Fault{
		Code: "indexer-denied", Severity: Error,
		What: "the Wazuh indexer rejects the daemon's password, or its role lacks a permission",
		Why:  "events wait in the store, and no seal command can be sent through it",
		Do:   "run enrich setup again, which restores the user and its role",
		Run:  setUpIndexer,
	})
	IndexerDiffers = alarmChain.fault(Fault{
		Code: "indexer-differs", Severity: Error,
		What: "the Wazuh indexer lacks a stream or a field that custom-vault writes",
		Why:  "support for Wazuh 5 is a preview, and this release may have changed them; events wait in the store",
		Do:   "check that wazuh.indexer names the indexer of Wazuh 5; if it does, report the message with the versions",
		Run:  "enrich support",
	})
	IndexerClock = orders.fault(Fault{
		Code: "indexer-clock", Severity: Error,
		What: "the clocks of the Wazuh indexer and of the manager differ by more than 30 seconds",
		Why:  "a seal command is stamped with the indexer's clock, and the manager may delay or drop it",
		Do:   "synchronise the clocks of both machines",
		Run:  "timedatectl set-ntp true",
	})
	SealSlow = site.fault(Fault{
		Code: "seal-slow", Severity: Note,
		What: "seal commands reach some nodes through the Wazuh indexer",
		Why:  "the manager polls for them every 30 seconds and the agent every 10, so a seal and a drill take up to a minute",
		Do:   "give these nodes direct in the configuration, and run enrich setup",
		Run:  "enrich setup --direct",
	})
	EngineOutput = manager.fault(Fault{
		Code: "engine-output", Severity: Error,
		What: "the output of custom-vault is missing from Wazuh 5's engine, or was changed",
		Why:  "the engine may not write Vault's lines to the file that the daemon reads",
		Do:   "run enrich setup, which installs it, and restart the manager",
		Run:  "enrich setup --restart",
	})
	FindingsLost = alarmChain.fault(Fault{
		Code: "findings-lost", Severity: Error,
		What: "events of the last 24 hours were not stored as findings, and are not sent again",
		Why:  "analysts have not seen them",
		Do:   "look for the indexer's reason in the daemon's log",
		Run:  "journalctl -u custom-vault -n 50",
	})
)

const setUpIndexer = "enrich setup --indexer-password-file FILE"
