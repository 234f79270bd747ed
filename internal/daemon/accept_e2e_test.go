package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

func TestANewRuleOnlyPagesUntilItIsAccepted(t *testing.T) {
	t.Parallel()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	m := newMachine(t)
	m.arm(newWazuhAPI(t, func(string) string { node.Seal(true); return orderSent }), "armed", node)
	m.allow("halt")
	m.start()
	_, before := m.statusSays()
	golden.CheckLines(t, "the modes", before, " observe")
	must(t, m.end())

	const own = `rules:
  - {name: article-exfiltration, off: true}
  - {name: mine, action: seal, alone: true, when: 'rule.id == "100617"'}
  - {name: typo, when: 'any(signals, .rule == "swep")'}
`
	must(t, os.WriteFile(m.path("own.yml"), []byte(own), 0o600))
	m.edit("rules: article", fmt.Sprintf("rules: [article, %s]", m.path("own.yml")))
	m.start()
	m.hasFault(catalog.RulesNotAccepted)
	m.hasFault(catalog.RuleReferenceDead)
	m.alerts(alertLine("1.1", 12))
	if decided := m.decided("1.1"); !strings.Contains(decided.Raw, "rule-not-accepted") {
		t.Fatalf("decided: %s", decided.Raw)
	}

	code, said := m.tries("rules", "accept")
	if os.Getuid() != 0 {
		if code != exit.NotPermitted {
			t.Errorf("without root: %d, %s", code, said)
		}
		return
	}
	if _, status := m.status(); len(status.Unaccepted) != 1 {
		t.Fatalf("unaccepted %q: %s", status.Unaccepted, said)
	}
	golden.CheckLines(t, "the trial", said, "mine ")
	m.enrich(exit.Done, "rules", "accept", "--yes")
	m.alerts(alertLine("1.2", 12))
	m.responded("sealed")
}
