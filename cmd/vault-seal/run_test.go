package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/platform/exit"
)

// These tests call the program's own function, for what execd throws away (stderr) and for what needs no process.

// obey hands the program a line. What it reports and remembers lies below the agent's home.
func (a *agent) obey(t *testing.T, input string) (code int, stderr string) {
	t.Helper()
	stdin, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	defer writer.Close()
	if _, err := io.WriteString(writer, input); err != nil {
		t.Fatal(err)
	}
	var stdout, told strings.Builder
	code = run(t.Context(), []string{"-config", a.config}, stdin, &stdout, &told)
	if stdout.Len() > 0 {
		t.Errorf("it printed on stdout, which execd takes for a key message: %q", stdout.String())
	}
	return code, told.String()
}

// newAgentAtHome is an agent that may be anywhere: its paths are absolute.
func newAgentAtHome(t *testing.T) *agent {
	t.Helper()
	a := newAgent(t)
	a.reconfigure(t, "timeout: 5s", fmt.Sprintf("timeout: 5s\nreport_file: %s\nmemory_dir: %s",
		filepath.Join(a.home, "logs/active-responses.log"), filepath.Join(a.home, "memory")))
	return a
}

func TestAPersonIsToldWhatCouldNotBeReported(t *testing.T) {
	t.Parallel()
	a := newAgentAtHome(t)
	if err := os.RemoveAll(filepath.Join(a.home, "logs")); err != nil {
		t.Fatal(err)
	}
	code, stderr := a.obey(t, order)
	if code != exit.Failed || a.vault.Count("sys/seal") != 1 {
		t.Errorf("exit code %d, %d requests to seal", code, a.vault.Count("sys/seal"))
	}
	for _, want := range []string{"active-responses.log: no such file or directory", "SUCCESS - sealed plan=plan-1 node=vault-1"} {
		if !strings.Contains(stderr, want) {
			t.Errorf("stderr does not say %q: %s", want, stderr)
		}
	}
	if strings.Contains(stderr, ownToken) {
		t.Errorf("stderr tells the token: %s", stderr)
	}
}

// Orders of a Wazuh rule, or of a person, name no plan: each of them counts.
func TestOrdersWithoutAPlanAreAllObeyed(t *testing.T) {
	t.Parallel()
	a := newAgentAtHome(t)
	for n := 1; n <= 2; n++ {
		if code, stderr := a.obey(t, strings.Replace(order, `"plan=plan-1"`, "", 1)); code != exit.Done {
			t.Errorf("order %d: exit code %d, %s", n, code, stderr)
		}
		if got := a.vault.Count("sys/seal"); got != n {
			t.Errorf("after order %d there were %d requests to seal", n, got)
		}
		a.vault.Seal(false) // somebody unseals it
	}
}

// The first order found one of two nodes only. The same order, sent again, has to find the other.
func TestAnOrderThatWasCarriedOutInPartIsCarriedOn(t *testing.T) {
	t.Parallel()
	a, other := newAgentAtHome(t), newAgent(t)
	a.write(t, "both.pem", string(a.vault.CAPEM)+string(other.vault.CAPEM), 0o644)
	a.reconfigure(t, "ca.pem", "both.pem", "}]", fmt.Sprintf("}, {name: vault-2, address: %q}]", other.vault.URL))
	other.vault.RevokeOwn(ownToken)
	if code, stderr := a.obey(t, order); code != exit.Unproved {
		t.Fatalf("exit code %d, %s\n%s", code, stderr, a.report(t))
	}
	other.vault.Own(ownToken, ownAccessor, nil)
	if code, stderr := a.obey(t, order); code != exit.Done || !strings.Contains(a.report(t), "SUCCESS - sealed plan=plan-1 node=vault-2") {
		t.Errorf("the second time: exit code %d, %s\n%s", code, stderr, a.report(t))
	}
	if a.vault.Count("sys/seal") != 1 {
		t.Errorf("the node that was sealed was told %d times", a.vault.Count("sys/seal"))
	}
}

// Wazuh sends the end of a response also to an agent whose Vault was taken away since.
func TestTheEndOfAResponseNeedsNoConfiguration(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.config = filepath.Join(a.home, "gone.yml")
	if code := a.run(t, strings.Replace(order, `"command":"add"`, `"command":"delete"`, 1)); code != exit.Done {
		t.Errorf("exit code %d", code)
	}
	a.wantReport(t, "INFO", "nothing to do", "plan=plan-1 node=none")
}

func TestAConfigurationInItsFormerPlaceIsUsedAndTold(t *testing.T) {
	t.Parallel()
	a := newAgentAtHome(t)
	stdin, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	defer writer.Close()
	if _, err := io.WriteString(writer, order); err != nil {
		t.Fatal(err)
	}
	if code := respond(t.Context(), a.config, true, false, stdin, io.Discard, io.Discard); code != exit.Done {
		t.Errorf("exit code %d", code)
	}
	lines := strings.Split(strings.TrimSpace(a.report(t)), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], "SUCCESS - sealed plan=plan-1") ||
		!strings.Contains(lines[1], "INFO - the configuration is still read from "+a.config+": move it to /etc/vault-seal/vault-seal.yml") {
		t.Errorf("the report is %q", lines)
	}
}
