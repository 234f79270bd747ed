package watch

import (
	"testing"

	"custom-vault/test/golden"
)

func TestTheLabHasTodaysPhrases(t *testing.T) {
	t.Parallel()
	golden.CheckPhrases(t, map[string]string{
		"agent-status": agentIs,
	})
}
