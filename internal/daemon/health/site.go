package health

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
)

// Faults of what enrich setup prepares outside the manager.
const (
	AgentBufferSmall Code = "agent-buffer-small"
	NoVaultUnit      Code = "no-vault-unit"
	TemplateUnseen   Code = "index-template-unseen"
	TemplateMissing  Code = "index-template-missing"
)

// InstallTemplate gives the Wazuh indexer our index template. curl asks for the password.
const InstallTemplate = putTemplate + "https://127.0.0.1:9200/_template/custom-vault"

const putTemplate = "curl -fsS -u admin --cacert /etc/filebeat/certs/root-ca.pem -X PUT -H Content-Type:application/json " +
	"--data-binary @/usr/share/custom-vault/indexer/custom-vault.json "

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

// onOpenBao is a key of With.
const onOpenBao = "openbao"

// OnOpenBao marks a finding as one about an OpenBao server, so that its remedy is one that OpenBao accepts.
func (f Found) OnOpenBao() Found {
	with := With{onOpenBao: "yes"}
	maps.Copy(with, f.With)
	f.With = with
	return f
}

// forOpenBao replaces a remedy that enables an audit device by the API, which OpenBao refuses.
func (k Kind) forOpenBao(with With) Kind {
	if !strings.Contains(k.Run, "vault audit enable") {
		return k
	}
	name, file := cmp.Or(with["device"], "wazuh"), cmp.Or(with["log"], "/var/log/vault_audit.log")
	if k.Code == AuditDeviceSingle {
		name, file = "second", "/opt/openbao/audit.log"
	}
	k.Do = "OpenBao takes audit devices from its configuration file only. Write this there on every node, and send SIGHUP; " +
		"to change a device, first remove its block and send SIGHUP: " + strings.Join(strings.Fields(OpenBaoDevice(name, file)), " ")
	k.Run, k.Or = "vault audit list -detailed", ""
	return k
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
			Do:   "install the template; it holds from the next day's index on",
			Run:  putTemplate + "{url}",
			Or:   InstallTemplate,
		},
		{
			Code: TemplateUnseen, Severity: Note,
			What: "enrich check has no login for the Wazuh indexer, and cannot look for the index template",
			Why:  "without the template anybody can make the indexer refuse alerts",
			Do:   "name the indexer, and a file with the password of its administrator",
			Run:  "enrich check --indexer https://127.0.0.1:9200 --indexer-password-file /root/indexer-password",
		},
	}
}
