package e2e

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/golden"
	"custom-vault/lab/vault"
)

// command runs vault-seal by hand.
func (h *sealHost) command(t *testing.T, name string) (exitCode int, said string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), vaultSealBinary(t), name, "-config", h.config)
	cmd.Dir, cmd.Env = h.home, []string{}
	output, err := cmd.CombinedOutput()
	fatalIf(t, endedByItself(err))
	if strings.Contains(string(output), h.sealer.ClientToken) {
		t.Errorf("vault-seal %s tells the token: %s", name, output)
	}
	return cmd.ProcessState.ExitCode(), string(output)
}

// use gives the host another token.
func (h *sealHost) use(t *testing.T, token vault.Auth) {
	t.Helper()
	path := filepath.Join(h.home, "token")
	fatalIf(t, os.Remove(path))
	fatalIf(t, token.WriteTokenFile(path))
	h.sealer = token
}

// What Vault answers about tokens of each kind, and what vault-seal makes of it.
func TestTheSealersTokenIsLookedAtAndRenewed(t *testing.T) {
	t.Parallel()
	h := newSealHost(t)
	issue := func(body map[string]any) vault.Auth {
		t.Helper()
		body["policies"], body["no_default_policy"] = []string{"wazuh-seal"}, true
		token, err := h.vault.Root().Issue(t.Context(), "auth/token/create-orphan", body)
		fatalIf(t, err)
		return token
	}
	want := func(command string, code int, says ...string) {
		t.Helper()
		got, said := h.command(t, command)
		if got != code {
			t.Errorf("%s: exit code %d, want %d", command, got, code)
		}
		for _, text := range says {
			if !strings.Contains(said, text) {
				t.Errorf("%s does not say %q:\n%s", command, text, said)
			}
		}
	}

	h.use(t, issue(map[string]any{"period": "720h"})) // as docs/install.md has it
	check := func(label string, code int) {
		t.Helper()
		got, said := h.command(t, "check")
		if got != code {
			t.Errorf("%s: exit code %d, want %d", label, got, code)
		}
		golden.CheckLines(t, label, said, " vault-1: ")
		lines := strings.Split(strings.TrimSpace(said), "\n")
		golden.Check(t, label+", the verdict", lines[len(lines)-1])
	}
	check("periodic", 0)
	want("renew", 0, "RENEWED - the token lasts 30 days")
	h.wantReportOf(t, "RENEWED", "the token lasts 30 days", "none", "none")

	h.use(t, issue(map[string]any{"ttl": "1h"}))
	want("renew", 1, "EXPIRING - the token ends in 1h0m, although it was renewed")
	h.wantReportOf(t, "EXPIRING", "the token ends in 1h0m", "none", "none")

	h.use(t, issue(map[string]any{"ttl": "720h", "renewable": false}))
	want("renew", 0, "RENEWED - the token lasts")

	h.use(t, vault.Auth{ClientToken: h.vault.Keys().RootToken})
	want("renew", 0, "RENEWED - the token never ends")
	check("root", 0)

	short := issue(map[string]any{"ttl": "1s"})
	h.use(t, short)
	testbed.Until(t, "the token expires", func() bool {
		_, err := h.vault.Root().WithToken(short.ClientToken).LookupSelf(t.Context())
		return vault.StatusOf(err) == 403
	})
	want("renew", 3, "EXPIRING - the token is dead")
	check("expired", 1)
	if code := h.order(t, "plan-1"); code != 1 {
		t.Errorf("an order: exit code %d", code)
	}
	h.wantReport(t, "ERROR", "token is not valid", "plan-1")

	h.useAppRole(t)
	want("renew", 0, "RENEWED - there is a new token, which lasts 30 days")
	check("from an AppRole", 0)
	fresh, err := os.ReadFile(filepath.Join(h.home, "token"))
	fatalIf(t, err)
	_, err = h.vault.Root().Write(t.Context(), "auth/token/revoke", map[string]any{"token": strings.TrimSpace(string(fresh))})
	fatalIf(t, err)
	if code := h.order(t, "plan-2"); code != 0 { // it logs in by itself
		t.Errorf("an order with a dead token and an AppRole: exit code %d", code)
	}
	h.wantSealed(t, true)
	h.wantReport(t, "SUCCESS", "sealed", "plan-2")
}

// useAppRole makes the role that docs/install.md describes, and adds it to the configuration.
func (h *sealHost) useAppRole(t *testing.T) {
	t.Helper()
	root := h.vault.Root()
	_, err := root.Write(t.Context(), "sys/auth/approle", map[string]any{"type": "approle"})
	fatalIf(t, err)
	const role = "auth/approle/role/vault-seal"
	_, err = root.Write(t.Context(), role, map[string]any{
		"token_policies": "wazuh-seal", "token_no_default_policy": true, "token_period": "720h", "secret_id_num_uses": 0, "secret_id_ttl": 0,
	})
	fatalIf(t, err)
	var id struct {
		Data struct {
			RoleID   string `json:"role_id"`
			SecretID string `json:"secret_id"`
		}
	}
	for _, question := range []struct{ method, path string }{{http.MethodGet, role + "/role-id"}, {http.MethodPost, role + "/secret-id"}} {
		answer, err := root.Do(t.Context(), question.method, question.path, nil)
		fatalIf(t, err)
		fatalIf(t, json.Unmarshal(answer.Body, &id))
	}
	secretID := filepath.Join(h.home, "secret-id")
	fatalIf(t, os.WriteFile(secretID, []byte(id.Data.SecretID+"\n"), 0o600))
	settings, err := os.ReadFile(h.config)
	fatalIf(t, err)
	fatalIf(t, os.WriteFile(h.config, append(settings, "approle: {role_id: "+id.Data.RoleID+", secret_id_file: "+secretID+"}\n"...), 0o600))
}
