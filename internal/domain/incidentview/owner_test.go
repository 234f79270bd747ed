package incidentview_test

import (
	"slices"
	"testing"

	"custom-vault/internal/domain/incidentview"
)

func TestExposedSecretsAreTheAttackersAlone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		story   []step
		exposed []string
	}{
		"a rule flags the owner after the theft": {
			[]step{read("t", owner, "own", earlier), read("t", attacker, "a", replayed), read("t", owner, "own", pages)},
			[]string{"secret/a"},
		},
		"a sum over the identity flags the owner": {
			[]step{read("t", owner, "own"), read("t", attacker, "a", replayed), read("t", owner, "own", summed)},
			[]string{"secret/a"},
		},
		"the owner logs in again": {
			[]step{read("t", owner, "own", earlier), read("t", attacker, "a", replayed), read("new", owner, "own", pages)},
			[]string{"secret/a"},
		},
		"only the network tells the attacker": {
			[]step{read("t", owner, "own", earlier), read("t", attacker, "a", outside, pages), read("t", owner, "own", pages)},
			[]string{"secret/a"},
		},
		"the owner is outside, too": {
			[]step{read("t", owner, "own", earlier, outside), read("t", attacker, "a", replayed), read("t", owner, "own", outside, pages)},
			[]string{"secret/a"},
		},
		"the attacker moves on to a new address": {
			[]step{read("t", attacker, "a", replayed), read("t", "10.9.9.9", "b", pages)},
			[]string{"secret/a", "secret/b"},
		},
		"the first address paged before the second appeared": {
			[]step{read("t", owner, "a", pages), read("t", attacker, "b", replayed)},
			[]string{"secret/a", "secret/b"},
		},
		"the usual address does something grave": {
			[]step{read("t", owner, "a"), read("t", attacker, "b", replayed), read("t", owner, "c", grave, pages)},
			[]string{"secret/a", "secret/b", "secret/c"},
		},
		"no client stands out": {
			[]step{read("t", owner, "a"), read("t", "10.9.9.9", "b", pages), read("t", owner, "c", pages)},
			[]string{"secret/a", "secret/b", "secret/c"},
		},
	} {
		view := incidentview.Build(factsOf(c.story...))
		var exposed []string
		for _, secret := range view.Secrets {
			exposed = append(exposed, secret.Path)
		}
		if !slices.Equal(exposed, c.exposed) || view.Totals.SecretsRead != len(c.exposed) {
			t.Errorf("%s: %d secrets are exposed: %q, want %q", name, view.Totals.SecretsRead, exposed, c.exposed)
		}
	}
}
