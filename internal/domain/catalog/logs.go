package catalog

import (
	"slices"
	"strings"
)

// Log lines that more than one package writes or waits for.
const (
	LogReloaded           = "serve: the configuration was reloaded"
	LogReloadRejected     = "serve: the new configuration is rejected; the old one stays active"
	LogAgentCommandFailed = "response: a command to an agent failed"
	LogAlertsUnreadable   = "serve: alerts cannot be read; the daemon tries again"
	// LogFollowing is frozen: scripts wait for it, in every release.
	LogFollowing = "serve: following"
)

func log(code, what, why, do string) Text {
	return Text{Kind: KindLog, Code: code, What: what, Why: why, Do: do}
}

// logs are the words with which lines of the log begin, up to the colon. They say which part of the daemon has trouble.
var logs = []Text{
	log("accept", "a line could not be parsed as an alert, or came from a log that is not in clusters[].sources",
		"the activity in that line is not monitored", "look at the line: the fields file and offset say where it is"),
	log("fault event", "the daemon could not write a health check's event to the store or to analysisd, and is retrying",
		"analysts learn of the problem late", "look at the disk of store.dir, and whether analysisd runs"),
	log("console", "a login or a passkey confirmation was rejected, a passkey was registered, or a page failed",
		"an attacker may be trying to log in, or a user cannot", "look at the fields client, by and why; "+
			"enrich console list shows who has a passkey"),
	log("decide", "a rule could not be applied, or a cluster has no sources",
		"an attack may lead to no response", "check the rules and the configuration: enrich rules lint FILE, enrich config check"),
	log("follow", "alerts.json or the hook's journal cannot be read, or has lost lines",
		"the daemon may miss an attack", "check the file that the line names, and the disk"),
	log("health", "a health check is failing",
		"the field fault has the code of the check", "follow the field do; for details, run enrich texts CODE"),
	log("keep", "something could not be written to the store",
		"the line says what is lost", "look at the disk of store.dir, and report the error"),
	log("late", "too many alerts wait until Vault can name their actors, or one of them was lost",
		"their events name the actor from the audit log, without confirmation",
		"see whether Vault answers: enrich status"),
	log("ledger", "something could not be written into the ledger, or its signed head cannot be published",
		"an auditor may find a gap", "look at the disk of store.dir; then run enrich ledger verify"),
	log("log", "the log file cannot be written",
		"the log goes to the journal of systemd only", "check log.file: its folder, owner and space"),
	log("lookup", "actors cannot be looked up in Vault, or the daemon's own token has a problem",
		"actors are identified from the audit log only", "run enrich status: it says what to do about the token"),
	log("managers", "this manager cannot hand over its alerts or cannot lead, or it has stopped leading",
		"its alerts wait, or another manager has to decide", "run enrich status; the error names the cause"),
	log("notify", "a destination in notify is not receiving events",
		"its recipients learn of an attack late, or not at all", "run enrich status: it names the destination and says why"),
	log("pipeline", "alerts could not be written to the store",
		"they wait, and are tried again", "look at the disk of store.dir"),
	log("publish", "events do not reach Wazuh",
		"analysts do not see them yet", "see whether wazuh-analysisd runs: enrich status"),
	log("response", "a seal has begun, has ended, or was held back",
		"if it was held back or failed, the attacker may still have access",
		"search Wazuh for data.custom_vault.event: response; ask each node: vault status -address=https://NODE:8200"),
	log("rules", "the earlier signals about an actor cannot be read from the store",
		"later alerts are decided without them", "look at the disk of store.dir, and report the error"),
	log("screen", "a token that belongs to custom-vault may be compromised",
		"its holder can look up the owner of any token", "search Wazuh for data.custom_vault.event: intruder"),
	log("seal watch", "a cluster was sealed or unsealed, or that could not be stored",
		"the daemon uses this to decide whether to seal again",
		"if it was not planned, find out who did it: search Wazuh for requests on sys/seal"),
	log("serve", "a component of the daemon has a problem",
		"the line says what is affected", "run enrich status; if it does not help, systemctl restart custom-vault"),
	log("vault", "a node of Vault does not answer",
		"other nodes are asked; if none answers, only the audit log names actors", "do what the line says"),
}

// WithLogCode makes a warning or an error begin with a code that has an entry. A line without one gets "serve".
func WithLogCode(line string) string {
	if slices.ContainsFunc(logs, func(t Text) bool { return strings.HasPrefix(line, t.Code+":") || strings.HasPrefix(line, t.Code+" ") }) {
		return line
	}
	return "serve: " + line
}
