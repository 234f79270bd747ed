package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// check runs "vault-seal check" as a person does, somewhere else than in the agent's home.
func (a *agent) check(t *testing.T) (code int, said string) {
	t.Helper()
	cmd := exec.Command(filepath.Join(a.home, relative), "check", "-config", a.config)
	cmd.Dir = t.TempDir()
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	if n := a.vault.Count("sys/seal"); n != 0 {
		t.Errorf("%d requests to seal", n)
	}
	if strings.Contains(string(output), ownToken) {
		t.Errorf("it tells the token: %s", output)
	}
	return cmd.ProcessState.ExitCode(), string(output)
}

func TestACheckSaysWhetherItWouldWork(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*testing.T, *agent)
		code    int
	}{
		"all is well": {func(*testing.T, *agent) {}, exit.Done},
		"a standby":   {func(_ *testing.T, a *agent) { a.vault.Standby(true) }, exit.Done},
		"a peer that does not answer": {func(t *testing.T, a *agent) {
			a.reconfigure(t, "timeout: 5s", "timeout: 5s\npeers: [{address: \""+a.vault.URL+"\"}, {address: \"https://127.0.0.1:1\"}]")
		}, exit.Done},
		"sealed":        {func(_ *testing.T, a *agent) { a.vault.Seal(true) }, exit.Done},
		"without a key": {func(t *testing.T, a *agent) { a.remove(t, "order.pub") }, exit.Done},
		"no key, and unsigned orders are refused": {func(t *testing.T, a *agent) {
			a.remove(t, "order.pub")
			a.reconfigure(t, "timeout: 5s", "timeout: 5s\nunsigned: refuse")
		}, exit.Failed},
		"an agent without its id": {func(t *testing.T, a *agent) { a.remove(t, "etc/client.keys") }, exit.Failed},
		"no place for reports and memory": {func(t *testing.T, a *agent) {
			a.remove(t, "logs")
			a.write(t, "var", "", 0o600)
		}, exit.Done},
		"a Vault that does not run": {func(t *testing.T, a *agent) { a.reconfigure(t, a.vault.URL, "https://127.0.0.1:1") }, exit.Failed},
		"no configuration":          {func(t *testing.T, a *agent) { a.remove(t, "vault-seal.yml") }, exit.Usage},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAgent(t)
			a.trust(t, "", keyOf("a"))
			a.vault.Reach(ownAccessor, "sys/seal", "sudo", "update")
			c.prepare(t, a)
			code, said := a.check(t)
			if code != c.code {
				t.Errorf("exit code %d, want %d", code, c.code)
			}
			golden.Check(t, "", golden.MaskTimes(said))
		})
	}
}

func TestACheckLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	if _, said := a.check(t); a.report(t) != "" {
		t.Errorf("it has reported: %s", said)
	}
	left, err := os.ReadDir(filepath.Join(a.home, "var/vault-seal"))
	if err != nil || len(left) != 0 {
		t.Errorf("the memory holds %v, %v", left, err)
	}
}
