package response

import (
	"context"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
)

// checkGuards asks the guards that may have changed their mind since the decision, under the configuration of now. The
// reason is empty where none holds.
func (r *Responder) checkGuards(ctx context.Context, plan *activePlan, running bool) (reason string, err error) {
	if plan.Action == escalation.Follow { // which does nothing
		return "", nil
	}
	if r.Carrier == nil && r.Acts[plan.Action] == nil {
		return "no wazuh.api is configured", nil
	}
	state, err := r.stateFor(ctx, plan)
	switch {
	case err != nil:
		return "", fmt.Errorf("look at the guards of cluster %s: %w", plan.Cluster, err)
	case plan.Work.Trigger.Again != "":
		return reasons(heldAgain(state, plan)), nil
	case plan.Work.Trigger.Command != nil:
		return reasons(escalation.HeldFromPeople(state, plan.Action)), nil
	}
	evidence := plan.Work.Trigger.Evidence.alert()
	if running {
		state.SealBudget++ // its own part was taken when it began
		state.SealedLately = false
		if !state.Closed.Open {
			state.Closed = escalation.Closure{} // it is this plan that closes the cluster
		}
	}
	held := escalation.StillHeld(escalation.Input{
		Alert: evidence, State: state, Now: r.Now(), Approved: plan.Work.Trigger.Consent != nil, Waited: time.Duration(plan.Work.Trigger.Evidence.WaitedMS) * time.Millisecond,
	}, plan.Action)
	if len(held) == 0 && state.Cluster != plan.Cluster {
		return fmt.Sprintf("agent %s belongs to cluster %s now", evidence.Agent.ID, state.Cluster), nil
	}
	return reasons(held), nil
}

// stateFor is how things stand with the guards for a plan.
func (r *Responder) stateFor(ctx context.Context, plan *activePlan) (escalation.State, error) {
	if plan.Work.Trigger.settled() {
		return r.ClusterState(ctx, plan.Cluster)
	}
	return r.State(ctx, plan.Work.Trigger.Evidence.alert())
}

func reasons(held []escalation.Held) string {
	texts := make([]string, len(held))
	for i, h := range held {
		texts[i] = h.Reason
	}
	return strings.Join(texts, "; ")
}
