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
	NoVaultUnit = site.fault(Fault{
		Code: "no-vault-unit", Severity: Warning,
		What: "vault-seal may not restart Vault on a node of a raft cluster",
		Why:  "Vault refuses to seal the nodes that are left without a quorum, so the cluster is not closed and gets no certificate",
		Do:   "name Vault's systemd unit, and copy the files of each node again",
		Run:  "enrich setup --config {config} --home {home} --vault-unit vault --yes",
	})
	TemplateMissing = site.fault(Fault{
		Code: "index-template-missing", Severity: Warning,
		What: "the Wazuh indexer does not have the index template custom-vault",
		Why:  "the keys of request bodies become fields, so anybody can make the indexer refuse alerts",
		Do:   "install the template; it holds from the next day's index on",
		Run:  putTemplate + "{url}",
		Or:   InstallTemplate,
	})
	TemplateUnseen = site.fault(Fault{
		Code: "index-template-unseen", Severity: Note,
		What: "enrich check has no login for the Wazuh indexer, and cannot look for the index template",
		Why:  "without the template anybody can make the indexer refuse alerts",
		Do:   "name the indexer, and a file with the password of its administrator",
		Run:  "enrich check --indexer https://127.0.0.1:9200 --indexer-password-file /root/indexer-password",
	})
)
