package catalog

import (
	"testing"

	"custom-vault/test/golden"
)

func TestTheLabHasTodaysPhrases(t *testing.T) {
	t.Parallel()
	golden.CheckPhrases(t, map[string]string{
		"link-agent":           LinkAgent,
		"agent-command-failed": LogAgentCommandFailed,
	})
}
