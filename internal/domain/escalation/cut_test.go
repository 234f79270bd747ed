package escalation

import (
	"testing"

	"custom-vault/internal/domain/alert"
)

// A condition that asks for an empty path, say, can tell a record that has none from one that has lost it.
func TestRulesKnowThatARecordWasCut(t *testing.T) {
	t.Parallel()
	for _, cut := range []bool{true, false} {
		if facts := factsOf(Input{Alert: &alert.Alert{Record: &alert.Record{Cut: cut}}}); facts.Cut != cut {
			t.Errorf("cut %t, for rules %t", cut, facts.Cut)
		}
	}
}
