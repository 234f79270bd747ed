package catalog

import "time"

// Faults of lookups: the daemon's token, its way to Vault, the declared names, and what the audit log lacks.
var (
	Intruder = lookups.fault(Fault{
		Code: "intruder", Severity: Error, OwnEvent: true,
		What: "within the last 24 hours a Vault token that belongs to custom-vault was used by another client",
		Why:  "its holder can look up the owner of any token, or seal Vault",
		Do: "search Wazuh for data.custom_vault.event: intruder, which names the token; revoke it; write a new one to its file, " +
			"which the daemon rereads; find out who could read the old one",
		Run: newToken,
		Or:  newSecretID,
	})
	TokenInvalid = lookups.fault(Fault{
		Code: "vault-token-invalid", Severity: Error, After: 10 * time.Second,
		What: "Vault does not accept the daemon's token, or there is none",
		Why:  "actors are identified from the audit log only, without confirmation",
		Do: "write a new token into the file that token_file names, or a new secret id into that of approle.secret_id_file; the " +
			"daemon reads it by itself",
		Run: newToken,
		Or:  newSecretID,
	})
	VaultUnreachable = lookups.fault(Fault{
		Code: "vault-unreachable", Severity: Error, After: 10 * time.Second,
		What: "no node of the cluster answers: it is down, sealed or not trusted",
		Why:  "actors are identified from the audit log only, without confirmation",
		Do:   "if it is sealed, find out who sealed it and why before you unseal it; otherwise check the nodes, the network and ca_file",
		Run:  "vault status -address={address}",
	})
	OwnUnknown = lookups.fault(Fault{
		Code: "own-token-unknown", Severity: Error, After: 15 * time.Second,
		What: "the daemon has not yet learned how its own token appears in the audit log",
		Why:  "an armed seal is held back, because the daemon could mistake its own requests for an attacker's",
		Do: "let the daemon reach Vault once; if it does reach Vault, its policy lacks auth/token/lookup-self or sys/audit-hash: " +
			"compare it with /usr/share/custom-vault/vault-policies/wazuh-lookup.hcl",
		Run: writePolicy,
	})
	TokenUnfit = lookups.fault(Fault{
		Code: "vault-token-unfit", Severity: Warning,
		What: "the daemon's Vault token, or its AppRole role, has too short a TTL or too few uses",
		Why:  "the daemon repeatedly loses its access to Vault",
		Do: "create a periodic token; for an AppRole, change the setting that the message names, and reload the daemon: " +
			"systemctl reload custom-vault",
		Run: newToken,
		Or:  "systemctl reload custom-vault",
	})
	TokenExpiring = lookups.fault(Fault{
		Code: "vault-token-expiring", Severity: Warning,
		What: "the daemon's Vault token expires soon, and is not being renewed",
		Why:  "after that, actors are identified from the audit log only",
		Do:   "write a new token, preferably a periodic one, to the file in token_file",
		Run:  newToken,
		Or:   newSecretID,
	})
	TokenProblem = lookups.fault(Fault{
		Code: "vault-token-problem", Severity: Warning, After: 10 * time.Second,
		What: "the daemon's Vault token has a problem",
		Why:  "some actors may not be confirmed",
		Do:   "follow the message; the correct policy is /usr/share/custom-vault/vault-policies/wazuh-lookup.hcl",
		Run:  writePolicy,
	})
	VaultClock = lookups.fault(Fault{
		Code: "vault-clock", Severity: Warning, After: 10 * time.Second,
		What: "the clocks of a Vault node and of this machine differ by more than a minute",
		Why:  "times in alerts mislead analysts and Wazuh's rules; the daemon itself corrects for the difference",
		Do:   "synchronise both clocks: timedatectl, chronyc tracking",
		Run:  setClock,
	})
	VaultNodeAway = lookups.fault(Fault{
		Code: "vault-node-away", Severity: Warning, After: 30 * time.Second,
		What: "one node of the cluster does not answer, and others do",
		Why:  "the daemon cannot see whether that node is sealed",
		Do:   "check the node and the network: vault status -address=https://NODE:8200",
		Run:  "vault status -address={address}",
	})
	DeclaredUnknown = lookups.fault(Fault{
		Code: "declared-unknown", Severity: Warning,
		What: "a name in the allowlist (declared) matches no identity in Vault",
		Why: "the entry has no effect. For a name in protected, automatic responses are held back for every identity " +
			"that it could mean",
		Do: "correct the name; enrich lookup NAME shows what it matches. Vault knows an LDAP or OIDC user only after " +
			"the first login",
		Run: editConfig,
	})
	DeclaredAmbiguous = lookups.fault(Fault{
		Code: "declared-ambiguous", Severity: Warning,
		What: "a name in the allowlist (declared) matches several identities",
		Why:  "the entry applies to all of them",
		Do:   "write one of the forms that the message lists",
		Run:  editConfig,
	})
	ProtectedNameReused = lookups.fault(Fault{
		Code: "protected-name-reused", Severity: Warning,
		What: "a name in declared.protected matches an identity that it is not pinned to",
		Why:  "an attacker may be imitating a protected account. If you created the account again yourself, it is not protected now",
		Do: "find out who created the new role, user or entity. If it is legitimate, run enrich protected pin NAME; " +
			"otherwise revoke and delete it",
		Run: "enrich protected list",
	})
	DeclaredUnchecked = lookups.fault(Fault{
		Code: "declared-unchecked", Severity: Info,
		What: "the daemon's token lacks permission to resolve the names in the allowlist",
		Why:  "a mistyped name goes unnoticed, protected names are not pinned, and the role of an AWS IAM login matches no identity",
		Do:   "write the current wazuh-lookup policy to Vault",
		Run:  writePolicy,
	})
	RecordsLost = lookups.fault(Fault{
		Code: "audit-records-lost", Severity: Warning, Recurs: true,
		What: "within the last 24 hours an agent lost lines of Vault's audit log",
		Why: "an attack in those lines would have been missed. That period's counts, rotation lists and certificates are " +
			"marked as incomplete",
		Do: "read Vault's own audit file for that time; run enrich check, which looks at the agent's settings; limit the rate of " +
			"requests with a quota in Vault. A local rule that drops audit records has the same effect",
		Run: "ssh root@{node} grep -E 'queue is full|buffer is full' /var/ossec/logs/ossec.log",
	})
	StreamUnmeasured = lookups.fault(Fault{
		Code: "audit-stream-unmeasured", Severity: Warning,
		What: "for three minutes the Wazuh API has not returned the logcollector statistics of an agent that collects audit records",
		Why:  "if the agent drops lines, the daemon does not notice it",
		Do:   "start the agent, or give the API user agent:read on it. wazuh.api.measure_every: 0 switches the measurement off",
		Run:  "enrich check --config {config}",
	})
	RecordsUndated = lookups.fault(Fault{
		Code: "records-undated", Severity: Warning,
		What: "within the last hour audit records arrived without the key time; the JSON parsers of Fluentd and Fluent Bit take it out",
		Why:  "the daemon counts them by the time of the alert, so lines that arrive late and at once look like a burst",
		Do: "let the log shipper keep the key (Fluent Bit: Time_Keep On; Fluentd: keep_time_key true), or let the agent read " +
			"Vault's own file",
		Run: "ssh root@{node} grep -rE 'Time_Keep|keep_time_key' /etc/fluent-bit /etc/fluent /etc/td-agent",
	})
)
