package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/platform/exit"
)

func (a *agent) renew(t *testing.T) (code int) {
	t.Helper()
	cmd := exec.Command(filepath.Join(a.home, relative), "renew", "-config", a.config)
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	if strings.Contains(string(output), ownToken) {
		t.Errorf("it tells the token: %s", output)
	}
	return cmd.ProcessState.ExitCode()
}

// lives gives the sealer's token another life.
func (a *agent) lives(ttl, period int) {
	a.vault.Token(ownAccessor, map[string]any{"ttl": ttl, "period": period})
}

func TestARenewalReportsHowLongTheTokenLasts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*testing.T, *agent)
		code    int
		level   string
		text    string
	}{
		"periodic":          {func(_ *testing.T, a *agent) { a.lives(30*24*3600, 30*24*3600) }, exit.Done, "RENEWED", "the token lasts 30 days"},
		"of a short period": {func(_ *testing.T, a *agent) { a.lives(3600, 3600) }, exit.Done, "RENEWED", "the token lasts 1h0m"},
		"without an end":    {func(_ *testing.T, a *agent) { a.lives(0, 0) }, exit.Done, "RENEWED", "the token never ends"},
		"near its end":      {func(_ *testing.T, a *agent) { a.lives(3600, 0) }, exit.Failed, "EXPIRING", "the token ends in 1h0m, although it was renewed: write one with a period"},
		"revoked":           {func(_ *testing.T, a *agent) { a.vault.RevokeOwn(ownToken) }, exit.Dead, "EXPIRING", "the token is dead"},
		"missing":           {func(t *testing.T, a *agent) { a.remove(t, "token") }, exit.Failed, "EXPIRING", "token: no such file or directory"},
		"sealed":            {func(_ *testing.T, a *agent) { a.vault.Seal(true) }, exit.Failed, "EXPIRING", "the token was not renewed: "},
		"not permitted":     {func(_ *testing.T, a *agent) { a.vault.Deny("auth/token/renew-self") }, exit.Failed, "EXPIRING", "not permitted"},
		"no configuration":  {func(t *testing.T, a *agent) { a.write(t, "vault-seal.yml", "nodes: []\n", 0o640) }, exit.Usage, "EXPIRING", "the token was not renewed: configuration"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			c.prepare(t, a)
			if code := a.renew(t); code != c.code {
				t.Errorf("exit code %d, want %d", code, c.code)
			}
			a.wantReport(t, c.level, c.text, "plan=none node=none")
		})
	}
}

// Nobody is woken because Vault is sealed while the timer runs.
func TestATokenThatLastsForDaysCanWaitForVault(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.lives(30*24*3600, 30*24*3600)
	if code := a.renew(t); code != exit.Done {
		t.Fatalf("exit code %d", code)
	}
	before := a.report(t)
	a.vault.Seal(true)
	if code := a.renew(t); code != exit.Unreachable || a.report(t) != before {
		t.Errorf("exit code %d, %s", code, a.report(t))
	}
	a.write(t, "var/vault-seal/token-ends", time.Now().Add(time.Hour).UTC().Format(time.RFC3339)+"\n", 0o600)
	if code := a.renew(t); code != exit.Failed || !strings.Contains(a.lastReport(t), "EXPIRING - the token ends in 1h0m, and was not renewed: ") {
		t.Errorf("exit code %d, %s", code, a.lastReport(t))
	}
}

func TestAnAppRoleReplacesATokenThatEnds(t *testing.T) {
	t.Parallel()
	const fresh = "hvs.FRESHtokenFRESHtoken"
	for name, prepare := range map[string]func(*testing.T, *agent){
		"dead":         func(_ *testing.T, a *agent) { a.vault.RevokeOwn(ownToken) },
		"missing":      func(t *testing.T, a *agent) { a.remove(t, "token") },
		"near its end": func(_ *testing.T, a *agent) { a.lives(3600, 0) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			prepare(t, a)
			a.vault.Own(fresh, "FreshAccessor", map[string]any{"ttl": 864000, "period": 864000})
			a.vault.Role("role-1", "secret-1", fresh)
			a.write(t, "secret-id", "wrong\n", 0o600)
			a.reconfigure(t, "timeout: 5s", "timeout: 5s\napprole: {role_id: role-1, secret_id_file: "+a.home+"/secret-id}")
			if code := a.renew(t); code != exit.Failed || !strings.Contains(a.lastReport(t), "role id or secret id refused: write a new secret id into "+a.home) {
				t.Errorf("with a wrong secret id: exit code %d, %s", code, a.lastReport(t))
			}
			a.write(t, "secret-id", "secret-1\n", 0o600)
			if code := a.renew(t); code != exit.Done || !strings.Contains(a.lastReport(t), "RENEWED - there is a new token, which lasts 10 days") {
				t.Errorf("exit code %d, %s", code, a.lastReport(t))
			}
			if token, err := os.ReadFile(filepath.Join(a.home, "token")); err != nil || string(token) != fresh+"\n" {
				t.Errorf("the file holds %q, %v", token, err)
			}
			if code := a.run(t, order); code != exit.Done {
				t.Errorf("an order afterwards: exit code %d, %s", code, a.lastReport(t))
			}
		})
	}
}

// Nobody runs the timer, and the token has died.
func TestAnOrderLogsInWhereTheTokenIsDead(t *testing.T) {
	t.Parallel()
	const fresh = "hvs.FRESHtokenFRESHtoken"
	for name, prepare := range map[string]func(*testing.T, *agent){
		"dead":            func(_ *testing.T, a *agent) { a.vault.RevokeOwn(ownToken) },
		"missing":         func(t *testing.T, a *agent) { a.remove(t, "token") },
		"dead on OpenBao": func(_ *testing.T, a *agent) { a.vault.OpenBao(); a.vault.RevokeOwn(ownToken) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			prepare(t, a)
			a.vault.Own(fresh, "FreshAccessor", nil)
			a.reconfigure(t, "timeout: 5s", "timeout: 5s\napprole: {role_id: role-1, secret_id_file: "+a.home+"/secret-id}")
			a.write(t, "secret-id", "secret-1\n", 0o600)
			if code := a.run(t, order); code == exit.Done || !strings.Contains(a.report(t), "INFO - there is no new token: log in at auth/approle/login: role id or secret id refused") {
				t.Errorf("without the role: exit code %d, %s", code, a.report(t))
			}
			a.vault.Role("role-1", "secret-1", fresh)
			if code := a.run(t, order); code != exit.Done || !strings.Contains(a.lastReport(t), "SUCCESS - sealed plan=plan-1 node=vault-1") {
				t.Errorf("exit code %d, %s", code, a.lastReport(t))
			}
		})
	}
}
