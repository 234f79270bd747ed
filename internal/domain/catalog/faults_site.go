package catalog

// InstallTemplate gives the Wazuh indexer our index template. curl asks for the password.
const InstallTemplate = putTemplate + "https://127.0.0.1:9200/_template/custom-vault"

const putTemplate = "curl -fsS -u admin --cacert /etc/filebeat/certs/root-ca.pem -X PUT -H Content-Type:application/json " +
	"--data-binary @/usr/share/custom-vault/indexer/custom-vault.json "

// Faults of what enrich setup prepares outside the manager.
var (
	AgentBufferSmall = site.fault(Fault{
		Code: "agent-buffer-small", Severity: Warning,
		What: "no agent.conf enlarges the buffer of a Vault node's agent",
		Why:  "the agent drops audit lines during a burst of requests, and a flood needs no token",
		Do:   "let enrich setup write <client_buffer>; vault-seal check on the node reads logcollector's queue, too",
		Run:  "enrich setup --config {config} --home {home} --node {address} --yes --restart",
	})
	AgentSkipsRecords = site.fault(Fault{
		Code: "agent-skips-records", Severity: Warning,
		What: "the <localfile> of an audit log lacks <only-future-events>no</only-future-events>",
		Why:  "the agent loses what Vault writes while it restarts or reloads, and each change of its group's agent.conf reloads it",
		Do:   "let enrich setup write the block again, or add the setting to the block in the agent's own ossec.conf",
		Run:  "enrich setup --config {config} --home {home} --node {address} --yes --restart",
	})
	AgentCollectorSlow = site.fault(Fault{
		Code: "agent-collector-untuned", Severity: Warning,
		What: "an agent's logcollector looks for a rotated log too rarely, or has a small queue",
		Why:  "after a log rotation the daemon sees no request for up to 64 s, and a burst of requests loses audit lines",
		Do: "upgrade the agent's package, or set logcollector.vcheck_files=2 and logcollector.queue_size=100000 in its " +
			"local_internal_options.conf; then restart the agent",
		Run: "ssh root@{node} systemctl restart wazuh-agent",
	})
	NoVaultUnit = site.fault(Fault{
		Code: "no-vault-unit", Severity: Warning,
		What: "vault-seal may not restart Vault on a node of a raft cluster",
		Why:  "Vault cannot seal nodes that have lost their quorum, so the seal stays incomplete and gets no certificate",
		Do:   "name Vault's systemd unit, and copy the files of each node again",
		Run:  "enrich setup --config {config} --home {home} --vault-unit vault --yes",
	})
	TemplateMissing = site.fault(Fault{
		Code: "index-template-missing", Severity: Warning,
		What: "the Wazuh indexer does not have the index template custom-vault",
		Why:  "the keys of request bodies become fields, so any client can make the indexer reject alerts",
		Do:   "install the template; it applies from the next day's index",
		Run:  putTemplate + "{url}",
		Or:   InstallTemplate,
	})
	TemplateUnseen = site.fault(Fault{
		Code: "index-template-unseen", Severity: Note,
		What: "enrich check has no login for the Wazuh indexer, and cannot look for the index template",
		Why:  "without the template, any client can make the indexer reject alerts",
		Do:   "name the indexer, and a file with the password of its administrator",
		Run:  "enrich check --indexer https://127.0.0.1:9200 --indexer-password-file /root/indexer-password",
	})
)
