package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/sealer"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// execd runs nothing else until the program ends, which must not depend on Vault.
func TestWhatTakesLongIsDoneByAnotherProcess(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "", keyOf("a"))
	a.reconfigure(t, "timeout: 5s", "timeout: 30s")
	a.vault.Always("sys/seal", vaultfake.Status(500, "vault cannot seal when in standby mode; please restart instead"))
	first := signed(t, keyOf("a"))
	began := time.Now()
	if code := a.run(t, lineOf("order="+first)); code != exit.Unproved {
		t.Errorf("exit code %d, %s", code, a.report(t))
	}
	if took := time.Since(began); took > 10*sealer.BeginTime {
		t.Errorf("execd was held up for %s", took)
	}
	if code := a.run(t, lineOf("plan=plan-2")); code != exit.Unproved || !strings.Contains(a.lastReport(t), "INFO - nothing to do: an order that came before is still being carried out plan=plan-2 node=none") {
		t.Errorf("an order meanwhile: exit code %d, %s", code, a.report(t))
	}
	a.vault.Always("sys/seal", nil) // it has become the leader
	testbed.Until(t, "the other process seals", func() bool { return strings.Contains(a.report(t), "SUCCESS - sealed plan=plan-1 node=vault-1") })
	testbed.Until(t, "the other process ends", func() bool {
		a.run(t, lineOf("order="+first))
		return strings.Contains(a.lastReport(t), "REFUSED - the order does nothing: this host has had it before")
	})
}

func TestNobodyElseGoesOnWithTheWork(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	for _, input := range []string{"{}", `{"plan":"../x"}`, order} {
		if code := a.run(t, input, carryOn); code != exit.Usage {
			t.Errorf("%q: exit code %d", input, code)
		}
	}
	if n := len(a.vault.Requests()); n != 0 {
		t.Errorf("%d requests", n)
	}
}

// The agent of the other host never had the order. It takes a second until that is seen, and nobody waits for it.
func TestAnotherHostIsLookedAfterInTheBackground(t *testing.T) {
	t.Parallel()
	a, other := newAgent(t), newAgent(t)
	a.write(t, "both.pem", string(a.vault.CAPEM)+string(other.vault.CAPEM), 0o644)
	a.reconfigure(t, "ca.pem", "both.pem", "timeout: 5s", "timeout: 5s\npeers: [{address: \""+other.vault.URL+"\"}]")
	if code := a.run(t, order); code != exit.Done {
		t.Errorf("exit code %d, %s", code, a.report(t))
	}
	a.vault.Seal(false)
	if code := a.run(t, strings.Replace(order, "plan-1", "plan-2", 1)); code != exit.Done || a.vault.Count("sys/seal") != 2 {
		t.Errorf("the next order: exit code %d, %s", code, a.report(t))
	}
	testbed.Until(t, "the other Vault is told to seal", func() bool { return other.vault.Count("sys/seal") > 0 })
	if !strings.Contains(a.report(t), "INFO - another node leads the cluster, and is not sealed yet: it is told to seal from here, too plan=plan-") {
		t.Errorf("the report is %s", a.report(t))
	}
}

// An init script leaves Vault running with the descriptors that it got. If the lock were among them, this host would
// obey no order for as long as that Vault runs.
func TestTheServiceDoesNotInheritTheLock(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	list := `[sh, -c, "ls -l /proc/self/fd/ > ` + a.home + `/descriptors; exit 1"]`
	a.reconfigure(t, "name: vault-1", "name: vault-1, service: {restart: "+list+", stop: "+list+`, is_active: ["true"]}`)
	a.vault.Always("sys/seal", vaultfake.Status(403, "permission denied"))
	a.run(t, order)
	testbed.Until(t, "the other process gives up", func() bool {
		text, _ := os.ReadFile(a.home + "/" + sealer.DefaultReportFile) // it may not be there yet
		return strings.Contains(string(text), "ERROR")
	})
	if open, err := os.ReadFile(a.home + "/descriptors"); err != nil || strings.Contains(string(open), "vault-seal/lock") {
		t.Errorf("the service has %s: %v\n%s", open, err, a.report(t))
	}
}
