package pipeline

import (
	"fmt"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/pending"
)

// A rule that goes by the signals of others can ask for an act on an alert in which Wazuh has found nothing.
func TestABacklogDoesNotDriveOutAnActThatWaitsForVault(t *testing.T) {
	t.Parallel()
	w, _ := awayWorld(t)
	rules, err := escalation.Compile("test", []escalation.Rule{
		{Name: "sign", Family: "D", When: `rule.id == "100612"`, Severity: 5},
		{Name: "act", When: `any(signals, .rule == "sign") and rule.id == "100612"`, Action: escalation.Revoke, Severity: 13},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.deps.Rules = rules
	lines := []string{lineOf("theft", "100612", 3, "eve")}
	for i := range maxLate {
		lines = append(lines, lineOf(fmt.Sprint(i), "100611", 3, "app"))
	}
	theft := w.handle(t, lines...).Decided[0]
	if theft.Decision.Wanted != escalation.Revoke || w.pending.Get(pending.Identity, theft.Alert.Key) == nil {
		t.Errorf("it does not wait any more: %+v", theft.Decision)
	}
}
