package catalog

import "time"

// Faults of the alarm chain: alerts that come in, and events that go out.
var (
	SilentLog = alarmChain.fault(Fault{
		Code: "audit-log-silent", Severity: Error,
		What: "the record of a test request to Vault did not come back through the audit log, the agent and alerts.json",
		Why:  "nobody sees what is done in Vault, and an attacker may have done this",
		Do: "mend the link that the message names; after a log rotation, reload Vault and restart the agent on the active node; " +
			"/var/ossec/logs/ossec.log there says which files the agent reads",
		Run: "ssh root@{node} 'systemctl reload vault; systemctl restart wazuh-agent'",
	})
	EventsSilent = alarmChain.fault(Fault{
		Code: "events-silent", Severity: Error,
		What: "a test event of custom-vault did not appear in alerts.json",
		Why:  "analysts do not see what custom-vault finds",
		Do:   "remove local decoders and rules that take lines of JSON before those of custom-vault, then restart the manager",
		Run:  restartManager,
	})
	HoneySilent = alarmChain.fault(Fault{
		Code: "honey-path-silent", Severity: Error,
		What: "a test request for a honey path raised no alert",
		Why:  "nobody notices an attacker who reads this secret",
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
		What: "wazuh-analysisd does not take the daemon's events",
		Why:  "analysts do not see them yet; they wait in the store",
		Do:   "start wazuh-analysisd; if it runs, find out what floods it",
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
		Why:  "the people or the system behind it do not know of them",
		Do: "read these events in Wazuh (search for data.integration: custom-vault); mend the destination, and try it: enrich " +
			"notify test NAME",
		Run: "enrich notify list",
	})
	NotifyAway = alarmChain.fault(Fault{
		Code: "notify-away", Severity: Error, After: time.Minute, OwnEvent: true,
		What: "a destination in notify takes no messages",
		Why:  "the people or the system behind it learn of events late, and after 24 hours not at all",
		Do:   "the text says why: mend that; the daemon reads files with addresses, tokens and keys again by itself, and sends what waits",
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
		Why:  "these records are not counted, and lead to no response",
		Do: "set the clocks of the Vault node and of this machine right (timedatectl, chronyc tracking); if both are right, " +
			"somebody writes false records into the log",
		Run: setClock,
	})
	NoSources = alarmChain.fault(Fault{
		Code: "no-sources", Severity: Error, OwnEvent: true,
		What: "a cluster has no sources in the configuration",
		Why:  "the daemon cannot tell Vault's own lines from imitations, so it never seals this cluster",
		Do:   "run enrich config check: it prints the block to add to the cluster",
		Run:  "enrich config check",
	})
	AlertsLost = alarmChain.fault(Fault{
		Code: "alerts-lost", Severity: Warning, OwnEvent: true,
		What: "within the last 24 hours alerts were lost before the daemon could read them",
		Why:  "an attack in them was not seen",
		Do: "search Wazuh for data.custom_vault.event: gap, which names the file and the reason; then read the alerts of that time " +
			"yourself",
		Run: "journalctl -u custom-vault --since -24h",
	})
	NotUnderstood = alarmChain.fault(Fault{
		Code: "log-not-understood", Severity: Warning,
		What: "within the last 24 hours custom-vault could not understand some lines of a cluster's logs",
		Why:  "nobody watches what they report",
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
		What: "files of others are in the folder queue/custom-vault/journal below wazuh.home",
		Why:  "such a file can keep integratord's program custom-vault from writing alerts there",
		Do: "remove the files; if a file is named after an hour that is yet to come, set the clock right instead, and the daemon " +
			"reads and deletes it",
		Run: "ls -la {home}/queue/custom-vault/journal",
	})
	SourceBehind = alarmChain.fault(Fault{
		Code: "source-behind", Severity: Warning, After: time.Minute,
		What: "the daemon is behind: many alerts are not read yet",
		Why:  "events and responses come late",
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
		What: "within the last 24 hours lines that look like Vault's came from a place that is not in clusters[].sources",
		Why:  "somebody may imitate Vault; these lines are not counted, and lead to no response",
		Do: "search Wazuh for data.custom_vault.event: foreign-source, which names agent and place; if Vault writes there, add the " +
			"place to clusters[].sources; if not, find out who does",
		Run: "grep foreign-source {home}/logs/alerts/alerts.json | tail -n 1",
	})
)
