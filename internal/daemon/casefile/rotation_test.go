package casefile

import (
	"testing"
	"time"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/incidentview"
)

func TestOnlyANewValueTicksASecretOff(t *testing.T) {
	t.Parallel()
	taken := time.Date(2026, 10, 20, 14, 0, 0, 0, time.UTC)
	written := taken.Add(time.Hour)
	for outcome, want := range map[fingerprint.Outcome]bool{
		fingerprint.Rotated: true, fingerprint.Unchanged: false, fingerprint.Partial: false, fingerprint.Unverified: false,
		incidentview.ByAttacker: false,
	} {
		item := Item{Kind: ItemSecret, taken: taken}
		item.tickByLog(written, false)
		item.tickByRotation(&incidentview.Rotation{Outcome: outcome, At: written})
		if item.Done != want {
			t.Errorf("%s: ticked off is %t", outcome, item.Done)
		}
	}
}
