package escalation

import (
	"testing"

	"custom-vault/internal/domain/alert"
)

// A condition that asks for an empty path, say, can tell a record that has none from one that has lost it.
func TestRulesKnowThatARecordWasCut(t *testing.T) {
	t.Parallel()
	for _, cut := range []bool{true, false} {
		var facts Facts
		facts.setFromInput(&Input{Alert: &alert.Alert{Record: &alert.Record{Cut: cut}}})
		if facts.Cut != cut {
			t.Errorf("cut %t, for rules %t", cut, facts.Cut)
		}
	}
}
