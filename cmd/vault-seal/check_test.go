package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/platform/exit"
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
		says    []string
	}{
		"all is well": {func(*testing.T, *agent) {}, exit.Done, []string{
			"ok    this host: orders: ", "1 key", ": warn", "ok    this host: report: ", "ok    this host: memory: ",
			"ok    vault-1: vault: it answers, and is not sealed", "ok    vault-1: permission: the token may seal", "would seal 1 of 1 node."}},
		"a standby": {func(_ *testing.T, a *agent) { a.vault.Standby(true) }, exit.Done, []string{"look  vault-1: role: it is a standby"}},
		"a peer that does not answer": {func(t *testing.T, a *agent) {
			a.reconfigure(t, "timeout: 5s", "timeout: 5s\npeers: [{address: \""+a.vault.URL+"\"}, {address: \"https://127.0.0.1:1\"}]")
		}, exit.Done, []string{"ok    this host: peer https://127.0.0.1:", "look  this host: peer https://127.0.0.1:1: unreachable, is it stopped?"}},
		"sealed": {func(_ *testing.T, a *agent) { a.vault.Seal(true) }, exit.Done, []string{"it is sealed already", "look  vault-1: token: whether it is valid cannot be seen now"}},
		"without a key": {func(t *testing.T, a *agent) { a.remove(t, "order.pub") }, exit.Done, []string{
			"look  this host: orders: ", "order.pub"}},
		"no key, and unsigned orders are refused": {func(t *testing.T, a *agent) {
			a.remove(t, "order.pub")
			a.reconfigure(t, "timeout: 5s", "timeout: 5s\nunsigned: refuse")
		}, exit.Failed, []string{"FAULT this host: orders: ", "would seal 0 of 1 node."}},
		"an agent without its id": {func(t *testing.T, a *agent) { a.remove(t, "etc/client.keys") }, exit.Failed, []string{"FAULT this host: orders: which agent this host has is not known"}},
		"no place for reports and memory": {func(t *testing.T, a *agent) {
			a.remove(t, "logs")
			a.write(t, "var", "", 0o600)
		}, exit.Done, []string{"look  this host: report: report to logs/active-responses.log: ", "look  this host: memory: memory of obeyed orders: "}},
		"a Vault that does not run": {func(t *testing.T, a *agent) { a.reconfigure(t, a.vault.URL, "https://127.0.0.1:1") }, exit.Failed, []string{"FAULT vault-1: vault: unreachable, is it stopped?"}},
		"no configuration":          {func(t *testing.T, a *agent) { a.remove(t, "vault-seal.yml") }, exit.Usage, []string{"vault-seal.yml: no such file or directory"}},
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
			for _, want := range c.says {
				if !strings.Contains(said, want) {
					t.Errorf("it does not say %q:\n%s", want, said)
				}
			}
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
