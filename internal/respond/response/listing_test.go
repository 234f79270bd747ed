package response

import (
	"testing"
	"time"

	"custom-vault/internal/domain/lineage"
)

func TestOnlyAGapFromBeforeItsEndReopensAProvedGoal(t *testing.T) {
	ended := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)
	for began, reopens := range map[time.Duration]bool{-time.Minute: true, 0: true, time.Second: false, 50 * time.Second: false} {
		var g Goal
		g.State = PlanClosed
		g.Ended = ended
		var gap credential
		gap.Kind = lineage.Lost
		gap.At = ended.Add(began)
		if got := new(State).isNews(&g, &gap); got != reopens {
			t.Errorf("a gap from %s after the end: reopens is %t", began, got)
		}
	}
}
