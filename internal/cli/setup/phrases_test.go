package setup

import (
	"testing"

	"custom-vault/test/golden"
)

func TestTheLabHasTodaysPhrases(t *testing.T) {
	t.Parallel()
	golden.CheckPhrases(t, map[string]string{
		"setup-old":         inOldState,
		"setup-new":         inNewState,
		"setup-mixed":       inMixedState,
		"setup-undone":      undoneHeading,
		"setup-no-change":   nothingToChange,
		"setup-first-run":   noEarlierChange,
		"setup-api-account": accountName,
	})
}
