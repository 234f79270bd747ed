package catalog

import "time"

// Faults of the alarm chain: alerts that come in, and events that go out.
var (
	SilentLog = alarmChain.fault(Fault{
		Code: "audit-log-silent", Severity: Error,
		What: "the record of a test request to Vault did not arrive through the audit log, the agent and alerts.json",
		Why:  "activity in Vault is not monitored, possibly because of an attacker",
		Do: "fix the step that the message names; after a log rotation, reload Vault and restart the agent on the active node; " +
			"its /var/ossec/logs/ossec.log lists the files that the agent reads",
		Run: "ssh root@{node} 'systemctl reload vault; systemctl restart wazuh-agent'",
	})
	EventsSilent = alarmChain.fault(Fault{
		Code: "events-silent", Severity: Error,
		What: "a test event of custom-vault did not appear in alerts.json",
		Why:  "analysts do not see custom-vault's events",
		Do:   "remove local decoders and rules that match JSON lines before custom-vault's, then restart the manager",
		Run:  restartManager,
	})
	HoneySilent = alarmChain.fault(Fault{
		Code: "honey-path-silent", Severity: Error,
		What: "a test request for a decoy raised no alert",
		Why:  "an attacker could read this decoy unnoticed",
		Do: "look for a local rule of level 0 about the path, for a filter of the audit device, and for <ignore> in the agent's " +
			"<localfile>; the command lists the local rules",
		Run: "grep -n -A4 'level=\"[012]\"' --exclude='vault_rules*' {home}/etc/rules/*.xml",
	})
	SourceUnreadable = alarmChain.fault(Fault{
		Code: "source-unreadable", Severity: Error,
		What: "alerts.json or the hook's journal cannot be read",
		Why:  "the daemon may miss an attack until it can read them",
		Do:   "check that wazuh.home is right, that the Wazuh manager runs, and that user custom-vault is in group wazuh",
		Run:  "namei -l {home}/logs/alerts/alerts.json {home}/queue/custom-vault/journal",
	})
	AlertsSilent = alarmChain.fault(Fault{
		Code: "alerts-silent", Severity: Error,
		What: "the daemon gets alerts from integratord only, and none from alerts.json",
		Why:  "the daemon never learns whether its events arrived, and lines over 64 kB are lost",
		Do:   "check wazuh.home in the configuration, and that ossec.conf has <jsonout_output>yes</jsonout_output>",
		Run:  "grep -n jsonout_output {home}/etc/ossec.conf; ls -l {home}/logs/alerts",
	})
	AnalysisdAway = alarmChain.fault(Fault{
		Code: "analysisd-away", Severity: Error,
		What: "wazuh-analysisd is not accepting the daemon's events",
		Why:  "analysts do not see them yet; they wait in the store",
		Do:   "start wazuh-analysisd; if it is running, find out what is flooding it",
		Run:  restartManager,
	})
	EventsUnseen = alarmChain.fault(Fault{
		Code: "events-unseen", Severity: Error,
		What: "events of the last 24 hours never appeared in alerts.json, and are not sent again",
		Why:  "analysts have not seen them",
		Do:   "check that vault_rules_enriched.xml is in /var/ossec/etc/rules, and that log_alert_level in ossec.conf is 3 or less",
		Run:  "ls -l {home}/etc/rules; grep -n log_alert_level {home}/etc/ossec.conf",
	})
	NotifyLost = alarmChain.fault(Fault{
		Code: "notify-lost", Severity: Error, OwnEvent: true,
		What: "events of the last 24 hours could not be delivered to a destination in notify, and are not sent again",
		Why:  "its recipients were not notified of them",
		Do: "read these events in Wazuh (search for data.integration: custom-vault); fix the destination, and test it: enrich " +
			"notify test NAME",
		Run: "enrich notify list",
	})
	NotifyAway = alarmChain.fault(Fault{
		Code: "notify-away", Severity: Error, After: time.Minute, OwnEvent: true,
		What: "a destination in notify is not accepting messages",
		Why:  "its recipients are notified late, and messages are dropped after 24 hours",
		Do:   "fix the cause in the message; the daemon rereads address, token and key files, and sends the queued messages",
		Run:  "enrich notify list",
	})
	RuleIDsTaken = alarmChain.fault(Fault{
		Code: "rule-ids-taken", Severity: Error,
		What: "another rule of this manager has the same id as a rule of custom-vault",
		Why:  "Wazuh loads only the first of the two, so the other one never fires",
		Do:   "give the rules of custom-vault other ids: enrich ruleset install --base 110600; then restart the manager",
		Run:  "enrich ruleset install --home {home} --base {free} && systemctl restart wazuh-manager",
		Or:   "enrich ruleset install --home {home} --base 110600 && systemctl restart wazuh-manager",
	})
	RecordsAhead = alarmChain.fault(Fault{
		Code: "records-ahead", Severity: Error,
		What: "within the last hour audit records were dated in the future, and the clocks of Vault's nodes do not explain it",
		Why:  "these records are not counted, and cause no response",
		Do: "synchronise the clocks of the Vault node and this machine (timedatectl, chronyc tracking); if both are correct, the " +
			"records are forged",
		Run: setClock,
	})
	NoSources = alarmChain.fault(Fault{
		Code: "no-sources", Severity: Error, OwnEvent: true,
		What: "a cluster has no sources in the configuration",
		Why:  "the daemon cannot tell Vault's lines from forged ones, so it never seals this cluster",
		Do:   "run enrich config check: it prints the block to add to the cluster",
		Run:  "enrich config check",
	})
	AlertsLost = alarmChain.fault(Fault{
		Code: "alerts-lost", Severity: Warning, OwnEvent: true,
		What: "within the last 24 hours alerts were lost before the daemon could read them",
		Why:  "an attack in those alerts would have been missed",
		Do: "search Wazuh for data.custom_vault.event: gap, which names the file and the reason; then review that period's " +
			"alerts manually",
		Run: "journalctl -u custom-vault --since -24h",
	})
	NotUnderstood = alarmChain.fault(Fault{
		Code: "log-not-understood", Severity: Warning,
		What: "within the last 24 hours some lines of a cluster's logs could not be parsed",
		Why:  "the activity in those lines is not monitored",
		Do: "search Wazuh for rule.groups: vault_unread, which shows the lines; compare the agent's settings with " +
			"/usr/share/custom-vault/ossec.conf/agent.xml",
		Run: "grep vault_unread {home}/logs/alerts/alerts.json | tail -n 3",
	})
	HookSilent = alarmChain.fault(Fault{
		Code: "hook-silent", Severity: Warning,
		What: "the daemon gets alerts from alerts.json only, and none from integratord",
		Why:  "if alerts.json loses an alert, there is no second copy",
		Do: "add the <integration> block of /usr/share/custom-vault/ossec.conf/manager.xml to ossec.conf, and restart the manager; " +
			"if the block is there, read the errors in /var/ossec/logs/ossec.log",
		Run: "grep integratord {home}/logs/ossec.log | tail",
	})
	JournalForeign = alarmChain.fault(Fault{
		Code: "journal-foreign", Severity: Warning,
		What: "the folder queue/custom-vault/journal below wazuh.home contains unexpected files",
		Why:  "such a file can keep integratord's program custom-vault from writing alerts there",
		Do: "remove the files; if a file is named after a future hour, correct the clock instead, and the daemon " +
			"reads and deletes it",
		Run: "ls -la {home}/queue/custom-vault/journal",
	})
	SourceBehind = alarmChain.fault(Fault{
		Code: "source-behind", Severity: Warning, After: time.Minute,
		What: "the daemon has a large backlog of unread alerts",
		Why:  "events and responses are delayed",
		Do:   "if a flood of alerts has just ended, wait; otherwise check the disk, and whether Vault answers slowly",
		Run:  "journalctl -u custom-vault -n 50",
	})
	EventsWaiting = alarmChain.fault(Fault{
		Code: "events-waiting", Severity: Warning,
		What: "events have waited for more than five minutes to be sent",
		Why:  "analysts see them late",
		Do: "if a flood of alerts has just ended, wait; otherwise look at events_dropped of wazuh-analysisd, and raise " +
			"publish.pace if it is 0",
		Run: "grep events_dropped {home}/var/run/wazuh-analysisd.state",
	})
	ForeignSource = alarmChain.fault(Fault{
		Code: "foreign-source", Severity: Info,
		What: "within the last 24 hours Vault-like lines came from a log that is not in clusters[].sources",
		Why:  "the lines may be forged; they are not counted, and cause no response",
		Do: "search Wazuh for data.custom_vault.event: foreign-source, which names the agent and the log; if Vault writes that " +
			"log, add it to clusters[].sources; otherwise find out what does",
		Run: "grep foreign-source {home}/logs/alerts/alerts.json | tail -n 1",
	})
)
