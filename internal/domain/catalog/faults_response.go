package catalog

import "time"

// beforeUnsealing is also the source of the steps in docs/respond.md.
var beforeUnsealing = []string{
	"Read the incident that `enrich status` names: `enrich incident show ID`. It has the actor, the accessors, the addresses, and the " +
		"secrets that were read.",
	"Stop the attacker outside Vault: disable the account at its source (LDAP, OIDC, the machine that has the AppRole), and isolate " +
		"the machine from which the requests came.",
	"Restrict Vault's port to administrators, at the firewall or the load balancer.",
	"Release the seal: `enrich release ID`. Then unseal with the key holders: `vault operator unseal`.",
	"Before any other client is let in, disable the actor's entity: `vault write identity/entity/id/ID disabled=true`",
	"Revoke each of the actor's tokens by its accessor: `vault token revoke -accessor ACCESSOR`",
	"Rotate the secrets that were read, until `enrich incident rotate ID` shows no open item. Then open the port again.",
}

// Faults of responses: those that run, wait or are held back.
var (
	ResponseIncomplete = responses.fault(Fault{
		Code: "response-incomplete", Severity: Error, OwnEvent: true,
		What: "within the last 24 hours a seal was not confirmed by every node",
		Why:  "an unsealed node still serves secrets to the attacker",
		Do: "ask each node now: vault status -address=https://NODE:8200; seal each one that is not sealed: vault operator seal " +
			"-address=https://NODE:8200; if a node refuses, stop Vault on it",
		Run: "vault status -address={address}",
	})
	SealedByUs = responses.fault(Fault{
		Code: "sealed-by-us", Severity: Error, OwnEvent: true,
		What:  "custom-vault sealed a cluster, and it is still sealed",
		Why:   "no application gets a secret from it",
		Do:    "do not unseal before the attacker is contained; for the steps, run enrich texts sealed-by-us",
		Run:   "enrich texts sealed-by-us",
		Steps: beforeUnsealing,
	})
	ApprovalWaiting = responses.fault(Fault{
		Code: "approval-waiting", Severity: Error, OwnEvent: true,
		What: "a response is waiting for approval",
		Why:  "the attacker keeps access until it is approved",
		Do:   "review pending approvals: enrich approvals",
		Run:  "enrich approvals",
	})
	IntentsWaiting = responses.fault(Fault{
		Code: "intents-waiting", Severity: Error,
		What: "a response has not started more than a minute after the decision",
		Why:  "the attacker still has access",
		Do: "if it is urgent, seal the cluster manually: vault operator seal; the log gives the reason for the delay: journalctl " +
			"-u custom-vault",
		Run: "journalctl -u custom-vault -n 50",
	})
	EntityOverdue = responses.fault(Fault{
		Code: "entity-overdue", Severity: Error,
		What: "a disabled entity's time is up, but custom-vault cannot enable it again",
		Why:  "a user or an application is locked out for longer than intended",
		Do: "follow the message; to enable the entity manually, as a Vault administrator: vault write " +
			"identity/entity/id/ID disabled=false",
		Run: "vault write identity/entity/id/ID disabled=false",
	})
	AppRoleLockedOut = responses.fault(Fault{
		Code: "approle-locked-out", Severity: Warning, Urgent: true,
		What: "Vault has locked an AppRole out after too many failed logins",
		Why:  "no instance of the role can log in, even with a valid secret id. Retries with a destroyed secret id are enough to cause it",
		Do: "first stop the failing client, or give it a new secret id: it would lock the role again. Then unlock the role as a " +
			"Vault administrator; vault read sys/locked-users lists what is locked",
		Run: `vault write -f {prefix}"$(vault read -field=role_id {role})"`,
		Or:  "vault write -f {unlock}",
	})
	UserLockedOut = responses.fault(Fault{
		Code: "user-locked-out", Severity: Info,
		What: "Vault has locked a user out after too many failed logins",
		Why:  "the user cannot log in, even with the right password, until the lockout expires: after 15 minutes by default",
		Do:   "find out whether the failed logins were the user's own. If so, unlock the user as a Vault administrator",
		Run:  "vault write -f {unlock}",
	})
	ResponderToken = responses.fault(Fault{
		Code: "responder-token", Severity: Error, After: 10 * time.Second,
		What: "custom-vault is configured to revoke tokens or disable entities, but has no Vault token for that",
		Why:  "an attacker keeps access until an operator revokes it",
		Do: "write a token with the policy /usr/share/custom-vault/vault-policies/wazuh-respond.hcl into the file that " +
			"clusters[].responder_token_file names; the daemon reads it by itself",
		Run: "vault policy write wazuh-respond /usr/share/custom-vault/vault-policies/wazuh-respond.hcl",
	})
	HaltUnknown = responses.fault(Fault{
		Code: "halt-unknown", Severity: Error,
		What: "the daemon cannot check the halt file",
		Why:  "nothing is sealed until it can",
		Do:   "give user custom-vault the right to enter the folder of decide.halt_file",
		Run:  "namei -l {halt}",
	})
	OtherManager = responses.fault(Fault{
		Code: "other-manager", Severity: Error, OwnEvent: true,
		What: "within the last 24 hours another manager sent commands to the agents of these Vault nodes",
		Why:  "two managers may seal Vault for one alert",
		Do: "arm one manager only, and name it in decide.armed_node on all of them; if there is only one manager, it has lost its " +
			"store: enrich texts store-replaced",
		Run: "grep -n armed_node {config}",
	})
	Halted = responses.fault(Fault{
		Code: "halted", Severity: Warning, OwnEvent: true,
		What: "responses are halted: the halt file exists",
		Why:  "no response is carried out",
		Do:   "run enrich resume to allow responses again",
		Run:  "enrich resume",
	})
	RulesUntried = responses.fault(Fault{
		Code: "rules-untried", Severity: Warning,
		What: "responses are armed, but the current rules have not been replayed against past alerts",
		Why:  "their rate of false positives is unknown",
		Do: "run sudo enrich replay --report /var/lib/custom-vault/replay.json on the last month's alerts, and review the " +
			"result; that file clears this check",
		Run: "enrich replay --report {store}/replay.json {home}/logs/alerts/*/*/ossec-alerts-*.json*",
	})
	RulesNotAccepted = responses.fault(Fault{
		Code: "rules-not-accepted", Severity: Warning,
		What: "a responding rule is new since its response was armed",
		Why:  "it only pages, and does not stop an attack",
		Do:   "review what it would have done, and accept it; or switch it off in a file of rules",
		Run:  "enrich rules accept",
	})
	RuleReferenceDead = responses.fault(Fault{
		Code: "rule-reference-dead", Severity: Warning,
		What: "a custom rule refers to a signal that no loaded rule produces",
		Why:  "that part of its condition never matches",
		Do:   "correct the name in the file of rules, and reload the daemon",
		Run:  "enrich config check",
	})
	NotArmedNode = responses.fault(Fault{
		Code: "not-armed-node", Severity: Info,
		What: "decide.armed_node names another manager than this one",
		Why:  "this manager never seals",
		Do:   "if a manager has that name, nothing; otherwise correct the name, or no manager will seal",
		Run:  "grep -n armed_node {config}",
	})
	PlanRunning = responses.fault(Fault{
		Code: "plan-running", Severity: Info,
		What: "a response is in progress",
		Why:  "an identity loses access; with a seal, all applications do",
		Do:   "wait: within seconds an event reports the result, or what blocks it",
		Run:  "enrich status",
	})
)
