package response

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/wait"
)

// RollCall asks the agents of a drill that has ended whether vault-seal is still there. It names the nodes whose agent
// took the order and did not answer, as Outcome.Mute does. Its orders are further steps of that drill, so they cannot
// seal. It writes no plan and no event.
func (r *Responder) RollCall(ctx context.Context, drill Plan) (mute []string, err error) {
	plan, err := r.activePlanOf(drill)
	if err != nil {
		return nil, err
	}
	target, ok := r.target(drill.Cluster)
	if !ok || drill.Action != escalation.Drill {
		return nil, fmt.Errorf("plan %s is no drill of a configured cluster", drill.ID)
	}
	if held, err := r.checkGuards(ctx, plan, false); err != nil || held != "" {
		return nil, err
	}
	began := r.Now()
	r.mu.Lock()
	delete(r.heard, plan.ID)
	r.mu.Unlock()
	sent := make(map[wazuh.AgentID]bool)
	for _, node := range target.Nodes {
		if _, asked := sent[node.Agent]; asked || node.Agent == "" {
			continue
		}
		plan.Deadline, plan.Work.Fence = r.Now().Add(drillTime), began.UnixMilli()
		order := plan.order(node.Agent, began)
		order.content.RollCall = true
		receipt, _ := r.Carrier.Carry(ctx, order) // the API and agents that are away have faults of their own
		sent[node.Agent] = receipt.Delivery == Sent
	}
	for wait.For(ctx, time.Second) {
		mute = nil
		for _, node := range target.Nodes {
			if sent[node.Agent] && !r.hasHeard(plan.ID, node.Agent) {
				mute = append(mute, node.Name)
			}
		}
		if len(mute) == 0 || r.Now().After(plan.Deadline) {
			return mute, nil
		}
	}
	return nil, ctx.Err()
}

func (r *Responder) hasHeard(plan string, agent wazuh.AgentID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.heard[plan], func(said Report) bool { return said.Agent == agent })
}
