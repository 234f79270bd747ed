package health

import "fmt"

// Faults of what enrich setup prepares outside the manager.
const (
	AgentBufferSmall Code = "agent-buffer-small"
	NoVaultUnit      Code = "no-vault-unit"
	TemplateMissing  Code = "index-template-missing"
)

// InstallTemplate gives the Wazuh indexer our index template. curl asks for the password.
const InstallTemplate = "curl -fsS -u admin --cacert /etc/filebeat/certs/root-ca.pem -X PUT -H Content-Type:application/json " +
	"--data-binary @/usr/share/custom-vault/indexer/custom-vault.json https://127.0.0.1:9200/_template/custom-vault"

// OpenBaoDevice is the block of OpenBao's configuration file that declares an audit device for custom-vault.
func OpenBaoDevice(name, file string) string {
	return fmt.Sprintf(`audit "file" %q {
  options {
    file_path            = %q
    hmac_accessor        = "false"
    elide_list_responses = "true"
  }
}
`, name, file)
}

func siteKinds() []Kind {
	return []Kind{
		{
			Code: AgentBufferSmall, Severity: Warning,
			What: "no agent.conf enlarges the buffer of a Vault node's agent",
			Why:  "the agent drops audit lines during a burst of requests, and a flood needs no token",
			Do:   "let enrich setup write <client_buffer>; vault-seal check on the node reads logcollector's queue, too",
			Run:  "enrich setup --config {config} --home {home} --node {address} --yes --restart",
		},
		{
			Code: NoVaultUnit, Severity: Warning,
			What: "vault-seal may not restart Vault on a node of a raft cluster",
			Why:  "Vault refuses to seal the nodes that are left without a quorum, so the cluster is not closed and gets no certificate",
			Do:   "name Vault's systemd unit, and copy the files of each node again",
			Run:  "enrich setup --config {config} --home {home} --vault-unit vault --yes",
		},
		{
			Code: TemplateMissing, Severity: Warning,
			What: "the Wazuh indexer does not have the index template custom-vault",
			Why:  "the keys of request bodies become fields, so anybody can make the indexer refuse alerts",
			Do:   "install the template, with the address of your indexer; it holds from the next day's index on",
			Run:  InstallTemplate,
		},
	}
}
