package catalog

import "time"

// Commands about audit devices. Vault cannot change the options of a device, so a second one records what happens while
// the first one is away. Vault refuses two devices with the same file.
const (
	deviceOptions = " mode=0600 hmac_accessor=false elide_list_responses=true"
	enableDevice  = "vault audit enable -path={device} file file_path={log}" + deviceOptions
	replaceDevice = "vault audit enable -path=meanwhile file file_path=stdout && vault audit disable {device} && " + enableDevice + " && vault audit disable meanwhile"
)

// Faults of the Vault clusters, and of what the configuration says about them.
var (
	VaultSealed = vaults.fault(Fault{
		Code: "vault-sealed", Severity: Error,
		What: "a Vault node is sealed",
		Why:  "it serves no secrets, and cannot identify actors",
		Do:   "find out who sealed it, and why, before you unseal it",
		Run:  "vault operator unseal -address={address}",
	})
	VaultNotInitialised = vaults.fault(Fault{
		Code: "vault-not-initialised", Severity: Error,
		What: "a Vault node is not initialised",
		Why:  "it has no secrets and cannot identify actors, and anyone who initialises it first controls it",
		Do:   "if the node is new, initialise it or let it join its cluster",
		Run:  "vault status -address={address}",
	})
	VaultOtherServer = vaults.fault(Fault{
		Code: "vault-other-server", Severity: Error,
		What: "the server at a node's address is not Vault",
		Why:  "the daemon cannot ask this node",
		Do:   "correct the address in the configuration; this command shows what answers",
		Run:  "curl -si --cacert {ca} {address}/v1/sys/seal-status",
	})
	VaultNoLeader = vaults.fault(Fault{
		Code: "vault-no-leader", Severity: Error,
		What: "a Vault cluster has no active node",
		Why:  "none of its nodes serves requests",
		Do:   "look at each node, and unseal the ones that are sealed",
		Run:  "vault status -address={address}",
	})
	VaultMixed = vaults.fault(Fault{
		Code: "vault-clusters-mixed", Severity: Error,
		What: "nodes that the configuration gives to one cluster belong to different ones",
		Why:  "a seal would leave part of this cluster unsealed, and seal another cluster",
		Do:   "correct the addresses in clusters[].nodes; this command shows to which cluster a node belongs",
		Run:  "vault status -address={address}",
	})
	VaultThrottles = vaults.fault(Fault{
		Code: "vault-throttles", Severity: Error,
		What: "a Vault rate limit rejects the daemon's requests",
		Why:  "the daemon cannot ask who acted, or renew its token",
		Do:   "raise the quota that covers auth/token, or remove it",
		Run:  "vault list sys/quotas/rate-limit",
	})
	VaultFailing = vaults.fault(Fault{
		Code: "vault-failing", Severity: Error, After: 10 * time.Second,
		What: "Vault is unsealed, and answers requests with an internal error",
		Why:  "the usual cause is that no audit device can write; Vault then serves no requests, and cannot be sealed",
		Do:   "free up space on the audit log's disk; Vault's server log shows other causes",
		Run:  "ssh root@{node} 'df -h; journalctl -u vault -n 20'",
	})
	AuditDeviceNone = vaults.fault(Fault{
		Code: "audit-device-none", Severity: Error,
		What: "Vault has no audit device",
		Why:  "activity in Vault is not recorded, possibly because of an attacker",
		Do:   "enable the device, and find out who disabled it",
		Run:  enableDevice,
		Or:   "vault audit enable -path=wazuh file file_path=/var/log/vault_audit.log" + deviceOptions,
	})
	AuditPrefixRefused = vaults.fault(Fault{
		Code: "audit-prefix-refused", Severity: Error,
		What: "Vault refused to enable an audit device, because it has a prefix",
		Why:  "since 1.20.1 a prefix needs allow_audit_log_prefixing in Vault's configuration, so the device is missing",
		Do:   "enable the device without a prefix: the decoders need none",
		Run:  enableDevice,
		Or:   "vault audit enable -path=wazuh file file_path=/var/log/vault_audit.log" + deviceOptions,
	})
	AuditElsewhere = vaults.fault(Fault{
		Code: "audit-device-elsewhere", Severity: Error,
		What: "the audit device writes to a file that is not a source, and the audit log does not arrive",
		Why:  "no agent reads what Vault writes",
		Do: "enable the device again with the file that the agents read; if Vault runs in a container, the two paths may differ by " +
			"design, so look at the volume first",
		Run: replaceDevice,
		Or:  "vault audit list -detailed",
	})
	AuditUnreadable = vaults.fault(Fault{
		Code: "audit-device-unreadable", Severity: Error,
		What: "an audit device writes nothing that the decoders understand",
		Why:  "Wazuh raises no alerts about requests to Vault",
		Do:   "enable the device again, with a file and the format json",
		Run:  replaceDevice,
		Or:   "vault audit list -detailed",
	})
	SourceUnlisted = vaults.fault(Fault{
		Code: "source-unlisted", Severity: Error,
		What: "Vault's audit log arrives from a location that is not in clusters[].sources",
		Why:  "the daemon ignores these records",
		Do:   "add the agent and the location that the message names to the cluster's sources, with kind: audit",
		Run:  editConfig,
	})
	AuditExposed = vaults.fault(Fault{
		Code: "audit-log-exposed", Severity: Warning,
		What: "the audit device lets every user of the node write its file",
		Why:  "any of them can forge records that cause a response",
		Do:   "enable the device again with mode 0600",
		Run:  replaceDevice,
		Or:   "vault audit list -detailed",
	})
	AuditFiltered = vaults.fault(Fault{
		Code: "audit-device-filtered", Severity: Warning,
		What: "an audit device leaves out records or fields",
		Why:  "the rules do not see what the device leaves out",
		Do:   "enable the device again without filter, exclude and fallback",
		Run:  replaceDevice,
		Or:   "vault audit list -detailed",
	})
	AuditDeviceSingle = vaults.fault(Fault{
		Code: "audit-device-single", Severity: Note,
		What: "Vault has only one audit device",
		Why:  "if this device is blocked, Vault serves no requests, and cannot be sealed",
		Do:   "enable a second device with a file on another disk, which no agent reads",
		Run:  "vault audit enable -path=second file file_path=/opt/vault/audit.log",
	})
	AuditDevicesUnseen = vaults.fault(Fault{
		Code: "audit-devices-unseen", Severity: Note,
		What: "the daemon's Vault token may not list the audit devices",
		Why:  "enrich check cannot judge their number and their options",
		Do:   "write the policy of this release",
		Run:  writePolicy,
	})
	IndexOff = vaults.fault(Fault{
		Code: "accessor-index-off", Severity: Note,
		What: "the audit log hashes accessors, and the accessor index is off",
		Why:  "Vault cannot confirm who owns a token that has no entity",
		Do:   "collect a device with hmac_accessor=false, or set hash_index.enabled: /usr/share/doc/custom-vault/identity.md",
		Run:  editConfig,
	})
	RekeyOpen = vaults.fault(Fault{
		Code: "vault-rekey-open", Severity: Note,
		What: "Vault lets unauthenticated clients start or cancel a rekey",
		Why:  "an attacker can block the key holders (CVE-2026-5807)",
		Do:   "remove enable_unauthenticated_access from Vault's configuration; this command finds it",
		Run:  "ssh root@{node} grep -rn enable_unauthenticated_access /etc/vault.d",
	})
	TokenTooWeak = vaults.fault(Fault{
		Code: "vault-token-too-weak", Severity: Error,
		What: "the daemon's Vault token lacks permissions that it needs",
		Why:  "some actors are named by the audit log only, and the daemon may not recognise its own requests",
		Do:   "write the policy again; if the token has another policy, make a new token",
		Run:  writePolicy + " && " + newToken,
		Or:   writePolicy,
	})
	SealPolicyWeak = vaults.fault(Fault{
		Code: "seal-policy-too-weak", Severity: Warning,
		What: "the policy wazuh-seal is missing, or does not allow a seal",
		Why:  "Vault denies vault-seal's token, and stays unsealed",
		Do:   "write the policy again; the tokens of the nodes stay valid",
		Run:  writePolicy,
	})
	QuotaCoversResponses = vaults.fault(Fault{
		Code: "vault-quota-covers-responses", Severity: Warning,
		What: "a rate limit of Vault covers sys/seal, or the requests that revoke and disable",
		Why:  "once other requests from the same address have used it up, a response has to wait",
		Do:   "exempt these paths; the command repeats the present settings, because Vault resets those that it is not given",
		Run:  "echo {quotas} | vault write sys/quotas/config -",
		Or:   "vault read sys/quotas/config",
	})
	TokenTooStrong = vaults.fault(Fault{
		Code: "vault-token-too-strong", Severity: Warning,
		What: "the daemon's Vault token has more permissions than it needs",
		Why:  "an attacker who steals it gets them too, and Wazuh's rules do not recognise the daemon's requests",
		Do:   "write the policy again; if the token has further policies, make a new token, and revoke the old one",
		Run:  writePolicy + " && " + newToken,
		Or:   writePolicy,
	})
	TokenNoOrphan = vaults.fault(Fault{
		Code: "vault-token-not-orphan", Severity: Warning,
		What: "the daemon's Vault token is not an orphan",
		Why:  "when its parent expires or is revoked, the daemon loses its access to Vault",
		Do:   "create a token with -orphan",
		Run:  newToken,
	})
	AuditDeviceUnknown = vaults.fault(Fault{
		Code: "audit-device-unknown", Severity: Warning,
		What: "Vault does not have an audit device that the configuration names",
		Why:  "activity in Vault may not be recorded, and the daemon may not recognise its own requests",
		Do:   "correct the name in audit_devices, or enable the device; this command does the latter",
		Run:  enableDevice,
		Or:   "vault audit enable -path=wazuh file file_path=/var/log/vault_audit.log" + deviceOptions,
	})
	VaultRemoved = vaults.fault(Fault{
		Code: "vault-node-removed", Severity: Warning,
		What: "a Vault node was removed from its cluster",
		Why:  "it does not serve any more, and the configuration still counts on it",
		Do:   "remove it from clusters[].nodes, or let it join again; this command shows the members",
		Run:  "vault operator raft list-peers",
	})
	VaultNodeUnlisted = vaults.fault(Fault{
		Code: "vault-node-unlisted", Severity: Warning,
		What: "a Vault cluster is led by a node that is not in the configuration",
		Why:  "custom-vault does not seal a node that it does not know, so the cluster would stay open",
		Do:   "add every node to clusters[].nodes, with its own address; this command lists them",
		Run:  "vault operator raft list-peers",
	})
	NodeWithoutAgent = vaults.fault(Fault{
		Code: "node-without-agent", Severity: Warning,
		What: "a Vault node has no agent in the configuration, or one that the manager does not know",
		Why:  "no seal command can be sent to this node",
		Do:   "install an agent on the node, and write its id into clusters[].nodes[].agent; this command lists the agents",
		Run:  "{home}/bin/agent_control -l",
	})
	VaultKnownHoles = vaults.fault(Fault{
		Code: "vault-known-holes", Severity: Note,
		What: "this version of Vault has known vulnerabilities",
		Why:  "custom-vault reports attacks, but cannot fix the vulnerabilities",
		Do:   "upgrade Vault; /usr/share/doc/custom-vault/check.md lists the vulnerabilities with their sources",
		Run:  "vault version",
	})
	VaultVersionsMixed = vaults.fault(Fault{
		Code: "vault-versions-mixed", Severity: Note,
		What: "the nodes of a Vault cluster have different versions",
		Why:  "this is expected only during an upgrade",
		Do:   "finish the upgrade",
		Run:  "vault operator members",
	})
	OneAddress = vaults.fault(Fault{
		Code: "nodes-at-one-address", Severity: Note,
		What: "several Vault nodes have the same address in the configuration",
		Why:  "behind a load balancer custom-vault cannot check each node, so it can never confirm a seal",
		Do:   "give each node its own address",
		Run:  "vault operator members",
	})
	SourceWithoutNode = vaults.fault(Fault{
		Code: "source-without-node", Severity: Note,
		What: "logs of Vault come from an agent that is on none of its nodes",
		Why:  "this is expected with central log collection; otherwise any user of that machine can forge Vault's log",
		Do:   "compare clusters[].sources with clusters[].nodes in the configuration",
		Run:  "enrich config check",
	})
)
