package response

import (
	"context"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/wait"
)

// settleTime bounds how long a response waits for lines from before the start.
const settleTime = 30 * time.Second

// awaitOldAlerts waits until everything is read that was written before the start, where the evidence is as old: it may
// tell that the cluster was sealed and unsealed since. The bound counts from the start, or from the decision if that is
// later. The wait does not make the alert older.
func (r *Responder) awaitOldAlerts(ctx context.Context, plan *activePlan, decided time.Time) error {
	if plan.Work.Trigger.settled() {
		return nil
	}
	evidence := plan.Work.Trigger.Evidence.alert()
	seen := escalation.EvidenceTime(evidence)
	if decided.Before(r.began) {
		decided = r.began
	}
	for seen.Before(r.began) && r.Now().Before(decided.Add(settleTime)) {
		state, err := r.State(ctx, evidence)
		if err != nil || !state.UnreadAfter(seen) {
			return err
		}
		r.markActive(plan.lane())
		if !wait.For(ctx, r.ProbeEvery) {
			return ctx.Err()
		}
		plan.Work.Trigger.Evidence.WaitedMS += r.ProbeEvery.Milliseconds()
	}
	return nil
}
