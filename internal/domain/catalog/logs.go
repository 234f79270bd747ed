package catalog

import (
	"slices"
	"strings"
)

func log(code, what, why, do string) Text {
	return Text{Kind: KindLog, Code: code, What: what, Why: why, Do: do}
}

// logs are the words with which lines of the log begin, up to the colon. They say which part of the daemon has trouble.
var logs = []Text{
	log("accept", "a line could not be read as an alert, or came from a place that clusters[].sources does not list",
		"nobody watches what it reports", "look at the line: the fields file and offset say where it is"),
	log("fault event", "the daemon could not write the event about a fault to the store or to analysisd, and tries again",
		"analysts learn of the fault late", "look at the disk of store.dir, and whether analysisd runs"),
	log("console", "a login or a proof was refused, a passkey was registered, or a page has failed",
		"somebody may be trying to get in, or cannot", "look at the fields client, by and why; enrich console list shows who has a passkey"),
	log("decide", "a rule could not be applied, or a cluster has no sources",
		"an attack may lead to no response", "check the rules and the configuration: enrich rules lint FILE, enrich config check"),
	log("follow", "alerts.json or the hook's journal cannot be read, or has lost lines",
		"the daemon may miss an attack", "check the file that the line names, and the disk"),
	log("health", "something is wrong with the daemon or around it",
		"the field fault has the code of the fault", "do what the field do says; for more, run enrich texts CODE"),
	log("keep", "something could not be written to the store",
		"the line says what is lost", "look at the disk of store.dir, and report the error"),
	log("late", "too many alerts wait until Vault can name their actors, or one of them was lost",
		"their events name the actor as the audit log does, and nobody has confirmed that",
		"see whether Vault answers: enrich status"),
	log("ledger", "something could not be written into the ledger, or its signed head cannot be published",
		"an auditor may find a gap", "look at the disk of store.dir; then run enrich ledger verify"),
	log("log", "the log file cannot be written",
		"the log goes to the journal of systemd only", "check log.file: its folder, owner and space"),
	log("lookup", "Vault cannot be asked who acted, or the daemon's own token has trouble",
		"only the audit log names actors", "run enrich status: it says what to do about the token"),
	log("managers", "this manager cannot hand over its alerts or cannot lead, or it has stopped leading",
		"its alerts wait, or another manager has to decide", "run enrich status; the error names the cause"),
	log("notify", "people or systems in notify are not told of events",
		"they learn of an attack too late, or not at all", "run enrich status: it names the destination and says why"),
	log("pipeline", "alerts could not be written to the store",
		"they wait, and are tried again", "look at the disk of store.dir"),
	log("publish", "events do not reach Wazuh",
		"analysts do not see them yet", "see whether wazuh-analysisd runs: enrich status"),
	log("response", "a seal has begun, has ended, or was held back",
		"if it was held back or failed, the attacker may still have access",
		"search Wazuh for data.custom_vault.event: response; ask each node: vault status -address=https://NODE:8200"),
	log("rules", "the earlier signals about an actor cannot be read from the store",
		"later alerts are decided without them", "look at the disk of store.dir, and report the error"),
	log("screen", "somebody else may use a token that belongs to custom-vault",
		"whoever has it can find out who owns which token", "search Wazuh for data.custom_vault.event: intruder"),
	log("seal watch", "a cluster was sealed or unsealed, or that could not be stored",
		"the daemon goes by it when it decides whether to seal again",
		"if it was not planned, find out who did it: search Wazuh for requests on sys/seal"),
	log("serve", "a part of the daemon has trouble",
		"the line says what does not happen", "run enrich status; if it does not help, systemctl restart custom-vault"),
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
