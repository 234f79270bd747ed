package health

import (
	"slices"
	"time"
)

// The codes of lookupKinds. The running daemon finds these faults by itself.
const (
	Intruder         Code = "intruder"
	TokenInvalid     Code = "vault-token-invalid"
	VaultUnreachable Code = "vault-unreachable"
	OwnUnknown       Code = "own-token-unknown"
	TokenUnfit       Code = "vault-token-unfit"
	TokenExpiring    Code = "vault-token-expiring"
	TokenProblem     Code = "vault-token-problem"
	VaultClock       Code = "vault-clock"
	VaultNodeAway    Code = "vault-node-away"
)

// lookupKinds are the faults of lookups: the daemon's token, and its way to Vault.
func lookupKinds() []Kind {
	return append([]Kind{
		{
			Code: Intruder, Severity: Error,
			What: "within the last 24 hours somebody else used a Vault token that belongs to custom-vault",
			Why:  "whoever has the token can find out who owns which token, or seal Vault",
			Do:   "search Wazuh for data.custom_vault.event: intruder, which names the token; revoke the token; write a new one into its file, which the daemon reads by itself; find out who could read the old one",
			Run:  newToken,
			Or:   newSecretID,
		},
		{
			Code: TokenInvalid, Severity: Error, After: 10 * time.Second,
			What: "Vault does not accept the daemon's token, or there is none",
			Why:  "only the audit log names actors, and nobody confirms them",
			Do:   "write a new token into the file that token_file names, or a new secret id into that of approle.secret_id_file; the daemon reads it by itself",
			Run:  newToken,
			Or:   newSecretID,
		},
		{
			Code: VaultUnreachable, Severity: Error, After: 10 * time.Second,
			What: "no node of the cluster answers: it is down, sealed or not trusted",
			Why:  "only the audit log names actors, and nobody confirms them",
			Do:   "if it is sealed, find out who sealed it and why before you unseal it; otherwise check the nodes, the network and ca_file",
			Run:  "vault status -address={address}",
		},
		{
			Code: OwnUnknown, Severity: Error, After: 15 * time.Second,
			What: "Vault has not said yet how the daemon's own token appears in its audit log",
			Why:  "the cluster is not sealed, though the seal is armed: the daemon could take its own requests for an attacker's",
			Do:   "let the daemon reach Vault once; if it does reach Vault, its policy lacks auth/token/lookup-self or sys/audit-hash: compare it with /usr/share/custom-vault/vault-policies/wazuh-lookup.hcl",
			Run:  writePolicy,
		},
		{
			Code: TokenUnfit, Severity: Warning,
			What: "the daemon's Vault token, or the AppRole role that makes it, ends too soon or after a few requests",
			Why:  "the daemon loses its access to Vault again and again",
			Do:   "make a periodic token; for an AppRole, change the setting that the message names, and reload the daemon: systemctl reload custom-vault",
			Run:  newToken,
			Or:   "systemctl reload custom-vault",
		},
		{
			Code: TokenExpiring, Severity: Warning,
			What: "the daemon's Vault token ends soon, and is not being renewed",
			Why:  "from then on only the audit log names actors",
			Do:   "write a new token into the file that token_file names, best a periodic one",
			Run:  newToken,
			Or:   newSecretID,
		},
		{
			Code: TokenProblem, Severity: Warning, After: 10 * time.Second,
			What: "something is wrong with the daemon's Vault token",
			Why:  "some actors may not be confirmed",
			Do:   "do what the message says; the right policy is /usr/share/custom-vault/vault-policies/wazuh-lookup.hcl",
			Run:  writePolicy,
		},
		{
			Code: VaultClock, Severity: Warning, After: 10 * time.Second,
			What: "the clocks of a Vault node and of this machine differ by more than a minute",
			Why:  "times in alerts mislead people and Wazuh's rules; the daemon itself corrects the difference",
			Do:   "set both clocks right: timedatectl, chronyc tracking",
			Run:  setClock,
		},
		{
			Code: VaultNodeAway, Severity: Warning, After: 30 * time.Second,
			What: "one node of the cluster does not answer, and others do",
			Why:  "the daemon cannot see whether that node is sealed",
			Do:   "check the node and the network: vault status -address=https://NODE:8200",
			Run:  "vault status -address={address}",
		},
	}, slices.Concat(declaredKinds(), lossKinds())...)
}
