package event

import (
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/test/golden"
)

func TestTheLabHasTodaysPhrases(t *testing.T) {
	t.Parallel()
	golden.CheckPhrases(t, map[string]string{
		"dead-token":         deadTokenOf,
		"cut-record":         cutRecordWarning,
		"other-path-checked": otherPathChecked,
		"password-guessing":  passwordGuessing,
		"who-sealed":         findWhoSealed,
		"destroyed-secret":   destroyedAllVersions,
		"shut-down":          shutDown,
		"copying-secrets":    suspicions["read"],
		"logged-in":          loginText(alert.Done),
	})
}
