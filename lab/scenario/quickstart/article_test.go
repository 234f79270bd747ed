package quickstart

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

// The article leaves a device that hashes accessors, a file of rules, and a response that seals by itself.
func TestOneRunTakesTheArticlesInstallationOver(t *testing.T) {
	d := installed(t, (*day).startVault)
	options := map[string]string{"file_path": d.path("vault", "vault_audit.log"), "mode": "644", "elide_list_responses": "true"}
	_, err := d.vault.Root().Do(t.Context(), http.MethodPut, "sys/audit/file", map[string]any{"type": "file", "options": options})
	must(t, err)
	const response = `<ossec_config>
<command><name>vault-seal</name><executable>vault-seal.sh</executable><timeout_allowed>no</timeout_allowed></command>
<active-response><disabled>no</disabled><command>vault-seal</command><location>local</location><rules_id>100617,100618</rules_id></active-response>
</ossec_config>
`
	path := filepath.Join(d.home(), "etc/ossec.conf")
	conf, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, append(conf, response...), 0o640))
	must(t, os.WriteFile(filepath.Join(d.home(), "etc/rules/vault_audit.xml"), []byte(`<group name="vault,"></group>`), 0o640))

	must(t, d.setUp(t.Context()))
	if devices := d.get(t, "sys/audit").Map(); len(devices) != 1 || !devices["file/"].Exists() {
		t.Errorf("the audit devices are %v", devices)
	}
	must(t, d.ask(t.Context())) // bob is confirmed, and enrich check finds nothing
	d.changesNothing(t, d.setup())
}
