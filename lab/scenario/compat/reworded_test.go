package compat

import (
	"slices"
	"strings"
	"testing"

	"custom-vault/lab/testbed/golden"
)

// rewording is a sentence of a release, and what is printed in its place today.
type rewording struct{ released, today string }

// isReworded reports whether two texts differ, and may. Only sentences that are built when they are shown may: alerts,
// the ledger and certificates must stay as they were stored. The caller must pass the pair to checkRewordings.
func isReworded(path, released, today string) bool {
	isBuiltWhenShown := strings.HasPrefix(path, "explained.json.") || strings.HasPrefix(path, "incident.json.")
	areSentences := strings.Contains(released, " ") && strings.Contains(today, " ")
	return isBuiltWhenShown && areSentences && released != today
}

// checkRewordings accepts only the rewordings that the golden file lists.
func checkRewordings(t *testing.T, found []rewording) {
	t.Helper()
	var pairs []string
	for _, r := range found {
		pairs = append(pairs, "- "+r.released+"\n+ "+r.today)
	}
	slices.Sort(pairs)
	golden.Check(t, "", slices.Compact(pairs)...)
}
