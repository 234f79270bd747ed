package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/test/vaultfake"
)

// withVault is a configuration with one cluster, and whatever comes behind it.
func (m *machine) withVault(vault *vaultfake.Server, more string) {
	m.t.Helper()
	must(m.t, os.WriteFile(m.path("ca.pem"), vault.CAPEM, 0o644))
	if _, err := os.Stat(m.path("token")); err != nil {
		must(m.t, os.WriteFile(m.path("token"), []byte("t\n"), 0o400))
	}
	m.configure(fmt.Sprintf(`clusters: [{name: prod, ca_file: %s/ca.pem, token_file: %s/token, nodes: [{name: vault-1, address: %q, agent: "001"}],
  sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]}]
%s`, m.dir, m.dir, vault.URL, more))
}

// Vault is sealed while somebody acts, the configuration is read anew, and Vault comes back.
func TestWhatWaitsForVaultOutlivesAReload(t *testing.T) {
	t.Parallel()
	vault, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(vault.Close)
	vault.Token("acc-1", map[string]any{"display_name": "userpass-bob"})
	vault.Seal(true)
	m := newMachine(t)
	m.withVault(vault, "")
	m.start()
	m.alerts(alertLine("1.1", 12))
	m.receives(1)
	m.withVault(vault, "lookup: {cache: 2m}")
	m.reload <- syscall.SIGHUP
	m.hears("RELOADING=1")
	m.hears("READY=1")
	vault.Seal(false)
	b := make([]byte, 1<<16)
	for deadline := time.Now().Add(patience); ; {
		must(t, m.queue.SetReadDeadline(deadline))
		n, err := m.queue.Read(b)
		if err != nil {
			t.Fatalf("who it was is never told: %v\n%s", err, m.said)
		}
		if text := string(b[:n]); strings.Contains(text, `"alert_id":"1.1"`) && strings.Contains(text, `"late":true`) {
			if !strings.Contains(text, `"confidence":"confirmed"`) {
				t.Errorf("late, and no better: %s", text)
			}
			break
		}
	}
	if err := m.end(); err != nil {
		t.Error(err)
	}
}
