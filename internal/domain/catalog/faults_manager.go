package catalog

import "time"

// edit opens a file at the line that has to be changed.
const edit = "${EDITOR:-vi} +{line} {file} && systemctl restart wazuh-manager"

// dropElement removes an element that begins and ends in one line.
const dropElement = "sed -i '{line}s|<{element}>[^<]*</{element}>||' {file} && systemctl restart wazuh-manager"

// installHook copies the program from where the package keeps a second one: Wazuh's containers replace its folder.
const installHook = "install -o root -g {group} -m 0750 /usr/lib/custom-vault/hook {file} && systemctl restart wazuh-manager"

// editConfig opens the daemon's configuration.
const editConfig = "${EDITOR:-vi} {config} && systemctl reload-or-restart custom-vault"

const restartManager = "systemctl restart wazuh-manager"

// Faults of the Wazuh manager on this machine.
var (
	WazuhMissing = manager.fault(Fault{
		Code: "wazuh-missing", Severity: Error,
		What: "there is no Wazuh manager where the configuration says",
		Why:  "the daemon does not start",
		Do:   "write the manager's folder into wazuh.home of the configuration; this command finds it",
		Run:  "find / -xdev -name ossec.conf -path '*/etc/*' 2>/dev/null",
	})
	WazuhUnsupported = manager.fault(Fault{
		Code: "wazuh-unsupported", Severity: Error,
		What: "the configuration is for another major version of Wazuh than the manager has",
		Why:  "Wazuh 4 and 5 have different files and interfaces, so the daemon reads no alerts",
		Do:   "after an upgrade to Wazuh 5, run enrich setup; otherwise correct wazuh.version and wazuh.home",
		Run:  setUpIndexer,
	})
	OssecConfBroken = manager.fault(Fault{
		Code: "ossec-conf-broken", Severity: Error,
		What: "Wazuh cannot read its own configuration, ossec.conf",
		Why:  "the manager does not start again with it",
		Do:   "correct the line that the message names",
		Run:  edit,
	})
	AgentConfBroken = manager.fault(Fault{
		Code: "agent-conf-broken", Severity: Error,
		What: "Wazuh cannot read the agent.conf that names Vault's audit log",
		Why:  "the agents of the group stop reading the log",
		Do:   "correct the line that the message names",
		Run:  "${EDITOR:-vi} +{line} {file}",
	})
	JournalUnwritable = manager.fault(Fault{
		Code: "journal-unwritable", Severity: Error,
		What: "integratord's program custom-vault cannot write into its journal",
		Why:  "there is no second copy of alerts, and the daemon may not start",
		Do:   "give the folder to Wazuh's user",
		Run:  "install -d -m 0770 {file} && chown -R {user}:{group} {file} && chmod -R ug+rw {file}",
	})
	JSONAlertsOff = manager.fault(Fault{
		Code: "json-alerts-off", Severity: Error,
		What: "the manager does not write alerts.json",
		Why:  "neither the daemon nor integratord gets any alert",
		Do:   "switch it on, and restart the manager",
		Run:  "sed -i 's|<jsonout_output>[^<]*<|<jsonout_output>yes<|' {file} && systemctl restart wazuh-manager",
	})
	AlertLevelHigh = manager.fault(Fault{
		Code: "alert-level-high", Severity: Error,
		What: "the manager writes no alerts of level 3",
		Why:  "the daemon does not see ordinary requests, so it cannot count them, nor see its own events again",
		Do:   "set log_alert_level to 3, and restart the manager",
		Run:  "sed -i 's|<log_alert_level>[^<]*<|<log_alert_level>3<|' {file} && systemctl restart wazuh-manager",
	})
	AlertsDetached = manager.fault(Fault{
		Code: "alerts-file-detached", Severity: Error,
		What: "alerts.json is missing, or is not the file that wazuh-analysisd writes",
		Why:  "neither the daemon nor integratord gets any alert",
		Do:   "restart the manager, which links the file again; do not let logrotate move it",
		Run:  restartManager,
	})
	ManagerDaemonDown = manager.fault(Fault{
		Code: "manager-daemon-down", Severity: Error, After: time.Minute,
		What: "a daemon of the Wazuh manager does not run",
		Why:  "alerts stop, or logins to the Wazuh API fail",
		Do:   "restart the manager; its log says why the daemon ended: /var/ossec/logs/ossec.log",
		Run:  restartManager,
	})
	CommandUnknown = manager.fault(Fault{
		Code: "command-not-registered", Severity: Error,
		What: "the manager does not know the command that wazuh.api.command names, or the command runs another program than vault-seal",
		Why:  "no seal command can be sent to an agent",
		Do: "add the <command> and <active-response> blocks of /usr/share/custom-vault/ossec.conf/manager.xml, or write " +
			"!vault-seal into wazuh.api.command, which needs neither; this command does the latter",
		Run: "sed -i 's|\\<command: *[^ ,}]*|command: \"!vault-seal\"|' {config} && systemctl reload custom-vault",
	})
	SecretsInAlerts = manager.fault(Fault{
		Code: "secrets-in-alerts", Severity: Error,
		What: "the audit log contains tokens and secrets in plaintext",
		Why:  "anyone who can read alerts can use them: the audit device has log_raw=true",
		Do: "enable the audit device again without log_raw; then revoke the tokens, rotate the secrets, and delete the alerts " +
			"that contain them",
		Run: replaceDevice,
		Or:  "vault audit list -detailed",
	})
	IntegratordDown = manager.fault(Fault{
		Code: "integratord-down", Severity: Warning, After: time.Minute,
		What: "wazuh-integratord does not run",
		Why:  "there is no second copy of alerts",
		Do:   "restart the manager; its log says why the daemon ended: /var/ossec/logs/ossec.log",
		Run:  restartManager,
	})
	LogUncollected = manager.fault(Fault{
		Code: "audit-log-uncollected", Severity: Warning,
		What: "no agent.conf tells the agent of a node to read the audit log any more",
		Why:  "requests to this node raise no alert",
		Do: "let enrich setup write the block again; add --group NAME if the agent is not in the group default, or --group none if " +
			"its own ossec.conf has the block",
		Run: "enrich setup --config {config} --home {home} --node {address} --yes --restart",
	})
	HookMissing = manager.fault(Fault{
		Code: "hook-missing", Severity: Warning,
		What: "integratord's program custom-vault is not installed",
		Why:  "there is no second copy of alerts",
		Do:   "copy the program back, and restart the manager: integratord looks for it when it starts",
		Run:  installHook,
	})
	HookDifferent = manager.fault(Fault{
		Code: "hook-different", Severity: Warning,
		What: "integratord's program custom-vault was replaced with another program",
		Why:  "there is no second copy of alerts, and the other program gets each alert about Vault",
		Do:   "find out who replaced the program, then restore the original",
		Run:  installHook,
	})
	HookRefused = manager.fault(Fault{
		Code: "hook-refused", Severity: Warning,
		What: "integratord's program custom-vault has a wrong owner or mode",
		Why:  "there is no second copy of alerts; integratord refuses a program that its own user could change, and one that it may not run",
		Do:   "restore the program's owner and mode",
		Run:  "chown root:{group} {file} && chmod 0750 {file}",
	})
	HookNotConfigured = manager.fault(Fault{
		Code: "hook-not-configured", Severity: Warning,
		What: "ossec.conf has no <integration> block for custom-vault",
		Why:  "there is no second copy of alerts",
		Do:   "add the block, and restart the manager",
		Run: "echo " +
			"'<ossec_config><integration><name>custom-vault</name><group>vault</group><alert_format>json</alert_format></integration></ossec_config>' >> {file}" +
			" && systemctl restart wazuh-manager",
	})
	HookFiltered = manager.fault(Fault{
		Code: "hook-filtered", Severity: Warning,
		What: "the <integration> block for custom-vault leaves alerts out",
		Why:  "there is no second copy of these alerts",
		Do:   "remove the element that the message names; <group> has to be vault",
		Run:  dropElement,
		Or:   edit,
	})
	SiteBusy = manager.fault(Fault{
		Code: "site-busy", Severity: Note,
		What: "Vault causes more than a million alerts a day, and Wazuh writes two large ones for each request",
		Why:  "alerts.json and the indexer use three times the necessary space",
		Do:   "install the rules with the profile for busy sites; /usr/share/doc/custom-vault/sizing.md says what it leaves out",
		Run:  busyProfile,
	})
	HookNearLimit = manager.fault(Fault{
		Code: "hook-near-limit", Severity: Warning,
		What: "the rate of Vault alerts is near integratord's limit",
		Why:  "the second copy of alerts will lag, and so will the manager's other integrations; no decision waits for it",
		Do:   "the profile for busy sites halves the alerts; if you have it, read /usr/share/doc/custom-vault/sizing.md",
		Run:  busyProfile,
	})
	AgentNearLimit = manager.fault(Fault{
		Code: "agent-near-limit", Severity: Warning,
		What: "an agent is near Wazuh's limit of lines per second",
		Why:  "above 1,000 a second its queue fills up, and then it drops audit records",
		Do:   "find the busiest clients, and give them a cache or a rate limit; see /usr/share/doc/custom-vault/sizing.md",
		Run:  "enrich scan {home}/logs/alerts/alerts.json",
	})
	HookOptions = manager.fault(Fault{
		Code: "hook-options", Severity: Warning,
		What: "the <integration> block for custom-vault has an option that the program does not use",
		Why:  "the option has no effect, and other users of this machine can read its value",
		Do:   "remove the element; if it contains a secret, rotate the secret",
		Run:  dropElement,
		Or:   edit,
	})
	HookFormat = manager.fault(Fault{
		Code: "hook-format", Severity: Warning,
		What: "integratord hands alerts over in a format that the daemon cannot read",
		Why:  "there is no second copy of alerts",
		Do:   "write <alert_format>json</alert_format> into the <integration> block of custom-vault",
		Run: "sed -i -e '{line}s|<alert_format>[^<]*</alert_format>||' -e '{at}s|</name>|&<alert_format>json</alert_format>|' " +
			"{file} && systemctl restart wazuh-manager",
		Or: edit,
	})
	HookTwice = manager.fault(Fault{
		Code: "hook-configured-twice", Severity: Warning,
		What: "ossec.conf has several <integration> blocks for custom-vault",
		Why:  "integratord starts the program several times for each alert, and is slower for all integrations",
		Do:   "remove all but one of the blocks",
		Run:  edit,
	})
	ManagerOldSettings = manager.fault(Fault{
		Code: "manager-not-restarted", Severity: Warning,
		What: "ossec.conf, or a decoder or rule of custom-vault, has changed since the manager started",
		Why:  "the change may have no effect yet",
		Do: "check the files, and restart the manager; a worker loads the rules that it has received only then, or after PUT " +
			"/cluster/analysisd/reload at the master's API",
		Run: "{home}/bin/wazuh-analysisd -t && systemctl restart wazuh-manager",
	})
	AnalysisdDrops = manager.fault(Fault{
		Code: "analysisd-drops", Severity: Warning,
		What: "wazuh-analysisd is overloaded, and drops events",
		Why:  "alerts about Vault can be among them",
		Do:   "find out what floods the manager; this command shows the counters",
		Run:  "grep -E 'received|dropped|usage' {home}/var/run/wazuh-analysisd.state",
	})
	AlertsOld = manager.fault(Fault{
		Code: "alerts-old", Severity: Warning,
		What: "nothing was written to alerts.json for a day",
		Why:  "a running manager writes alerts every day, so this may be the wrong file, or the manager gets no events",
		Do:   "check that the manager is running, and read its log",
		Run:  "{home}/bin/wazuh-control status; tail {home}/logs/ossec.log",
	})
	SealByRule = manager.fault(Fault{
		Code: "seal-by-rule", Severity: Warning,
		What: "ossec.conf lets Wazuh seal Vault by itself",
		Why:  "anyone who can write a line to a log can seal Vault, bypassing custom-vault's guards",
		Do:   "remove level, rules_id and rules_group from the <active-response> block of vault-seal",
		Run:  dropElement,
		Or:   edit,
	})
	AccessorsHashed = manager.fault(Fault{
		Code: "accessors-hashed", Severity: Warning,
		What: "the audit log hashes accessors, and the configuration says that it does not",
		Why:  "the daemon cannot ask Vault who they belong to",
		Do:   "enable the audit device again with hmac_accessor=false; if you cannot, set hashed: true in audit_devices, and hash_index",
		Run:  replaceDevice,
		Or:   "vault audit list -detailed",
	})
	WazuhVersion = manager.fault(Fault{
		Code: "wazuh-version-differs", Severity: Warning,
		What: "the manager has another version than the configuration says",
		Why:  "Wazuh 4.3 takes events in another form than later releases",
		Do:   "write the manager's version into wazuh.version, and reload the daemon",
		Run:  "sed -i 's|^\\( *version:\\).*|\\1 \"{version}\"|' {file} && systemctl reload custom-vault",
	})
	WazuhKnownBugs = manager.fault(Fault{
		Code: "wazuh-known-bugs", Severity: Note,
		What: "this release of Wazuh has bugs that affect custom-vault",
		Why:  "the message names them, and the release that fixes them",
		Do:   "upgrade the manager when you can",
		Run:  "apt-get install --only-upgrade wazuh-manager",
	})
	EventsLimited = manager.fault(Fault{
		Code: "events-limited", Severity: Note,
		What: "ossec.conf limits the events that Wazuh handles in a second",
		Why:  "above the limit Wazuh delays events and then drops them, so a flood can hide an attack",
		Do:   "remove the limit, or keep it well above your busiest second",
		Run:  dropElement,
		Or:   edit,
	})
	ArchivesOn = manager.fault(Fault{
		Code: "archives-on", Severity: Note,
		What: "the manager keeps every event in its archives, and not only alerts",
		Why:  "each request to Vault is stored once more, and the archives are never deleted",
		Do:   "if you do not need the archives, disable logall and logall_json",
		Run:  "sed -i 's|<\\(logall[_json]*\\)>yes<|<\\1>no<|' {file} && systemctl restart wazuh-manager",
	})
	ListsWhole = manager.fault(Fault{
		Code: "lists-not-elided", Severity: Note,
		What: "the audit log includes list responses in full",
		Why:  "the agent truncates long records, which makes them unreadable",
		Do:   "enable the audit device again with elide_list_responses=true",
		Run:  replaceDevice,
		Or:   "vault audit list -detailed",
	})
)

const busyProfile = "enrich ruleset install --home {home} --profile busy && systemctl restart wazuh-manager"
