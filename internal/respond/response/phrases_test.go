package response

import (
	"testing"

	"custom-vault/test/golden"
)

func TestTheLabHasTodaysPhrases(t *testing.T) {
	t.Parallel()
	golden.CheckPhrases(t, map[string]string{
		"plan-expired":     timeOver,
		"hold-expired":     holdExpired,
		"by-agent":         byAgent,
		"external-actor":   ByExternal,
		"not-commanded":    notCommanded,
		"sweep-cut-record": cutRecord,
	})
}
