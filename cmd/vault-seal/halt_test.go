package main

import (
	"strings"
	"testing"

	"custom-vault/internal/platform/exit"
)

func TestAHostThatIsHaltedObeysNobody(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.trust(t, "halt_file: "+a.home+"/halt", keyOf("a"))
	a.vault.Reach(ownAccessor, "sys/seal", "sudo", "update")
	a.write(t, "halt", "", 0o644)
	for _, line := range []string{lineOf("order=" + signed(t, keyOf("a"))), order} {
		if code := a.run(t, line); code != exit.Held || !strings.Contains(a.lastReport(t), "REFUSED - the order does nothing: somebody has halted this host: "+a.home+"/halt is there") {
			t.Errorf("exit code %d, %s", code, a.lastReport(t))
		}
	}
	if code := a.run(t, lineOf("order="+signed(t, keyOf("a"), asDrill))); code != exit.Failed || !strings.Contains(a.lastReport(t), "UNREADY - would not have sealed this node: halt: somebody has halted this host") {
		t.Errorf("a drill: exit code %d, %s", code, a.lastReport(t))
	}
	a.remove(t, "halt")
	if code := a.run(t, lineOf("order="+signed(t, keyOf("a")))); code != exit.Done {
		t.Errorf("afterwards: exit code %d, %s", code, a.lastReport(t))
	}
}
