package company

import (
	"slices"
	"testing"
)

func TestSlowSecondSetPlaysWithItsLabels(t *testing.T) {
	t.Parallel()
	playUntidy(t, Options{Second: true, Network: Network{NAT: true, Roaming: true}})
}

func TestSecondSetPlaysOnlyOnRequest(t *testing.T) {
	t.Parallel()
	others := slices.Concat(kinds(Options{Unseen: true}), kinds(Options{Untidy: true}))
	selected := kinds(Options{Second: true})
	for i, k := range slices.Concat(secondChanges(), secondAttacks()) { // by number: a failure is not to give away the names
		hasName := func(other kind) bool { return other.name == k.name }
		if slices.ContainsFunc(others, hasName) {
			t.Errorf("kind %d plays without the option, or has the name of another set's kind", i)
		}
		if n := len(where(selected, hasName)); n != 1 {
			t.Errorf("kind %d plays %d times with the option", i, n)
		}
	}
}
