package loss

import (
	"testing"

	"custom-vault/test/golden"
)

func TestTheLabHasTodaysPhrases(t *testing.T) {
	t.Parallel()
	golden.CheckPhrases(t, map[string]string{
		"lines-dropped":  linesDropped,
		"lines-missing":  linesMissing,
		"probes-missing": probesMissing,
	})
}
