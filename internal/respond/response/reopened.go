package response

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/vault/sealwatch"
)

// closedFor is how long the nodes of a closed plan are watched: a supervisor restarts a service within seconds, and a
// key holder who undoes a seal does so within minutes.
const closedFor = 10 * time.Minute

// watchClosed looks whether a node serves again that a plan had closed. It tells people, always. It has the cluster
// sealed again, once, only where a key service has unsealed the node: to unseal with keys is a decision of their
// holders.
func (r *Responder) watchClosed(ctx context.Context) error {
	plans, err := r.Store.ClosedPlans(ctx, r.Now().Add(-closedFor))
	if err != nil {
		return err
	}
	for i, kept := range plans {
		if slices.ContainsFunc(plans[:i], kept.watchedBy) {
			continue
		}
		if r.PredatesReset(kept.Ended) {
			continue // it may have been told
		}
		said := r.Prober.Words(kept.Cluster)
		for name, word := range said {
			if word.Sealed || !word.Asked.After(kept.Ended) || r.reopened[kept.ID+" "+name] {
				continue
			}
			if kept.State == PlanFound && !word.AutoUnseal {
				continue // people have sealed it, and people have unsealed it
			}
			if err := r.publishReopened(ctx, kept, name, word); err != nil {
				return err
			}
			r.reopened[kept.ID+" "+name] = true // Run alone comes here
		}
	}
	return nil
}

// watchedBy reports whether the plan has only found the seal that an earlier plan watches.
func (p Plan) watchedBy(earlier Plan) bool {
	return earlier.Cluster == p.Cluster && (earlier.Reopened.IsZero() || earlier.Reopened.After(p.Started))
}

// publishReopened keeps that a node serves again, the event about it, and the intent to seal the cluster again.
func (r *Responder) publishReopened(ctx context.Context, kept Plan, node string, word sealwatch.Word) error {
	plan, err := r.activePlanOf(kept)
	if err != nil {
		r.Report(report.Failure("response: a node serves again that a plan had closed, and the plan cannot be read", err, report.Fields{"plan": kept.ID, "node": node}))
		return nil
	}
	after := word.Asked.Sub(kept.Ended).Round(time.Second)
	said := fmt.Sprintf("%s of Vault cluster %s serves again, %s after the cluster was sealed.", display.Word(node, 100), kept.Cluster, after)
	do := "find out who has unsealed it. If it was none of yours, seal it by hand, as a Vault administrator: `vault operator seal`"
	var again []Intent
	switch {
	case !word.AutoUnseal:
		said += " Somebody has unsealed it with its keys, and custom-vault does not seal it again."
	case plan.Work.Trigger.Again != "":
		said += " A key service has unsealed it at its start, for the second time. custom-vault does not seal it again."
		do = "stop Vault on that node, so that nothing can start it again"
	default:
		said += " A key service has unsealed it at its start. custom-vault seals the cluster again, once."
		do = "stop Vault on that node, so that nothing can start it again"
		intent, err := plan.again(r.Now())
		if err != nil {
			return err
		}
		again = append(again, intent)
	}
	event, err := r.eventOf(plan, stateReopened, []string{node + ": " + string(NodeServing)}, "", said, do, node)
	if err != nil {
		return err
	}
	entry := plan.Work.Trigger.entry(kept.Action, kept.Cluster, word.Asked)
	entry.Kind, entry.ID, entry.Act, entry.Text = ledger.Reopened, "reopened "+kept.ID+" "+node, kept.ID, said
	if err := r.Store.Reopen(ctx, kept.ID, r.Now(), entry, again, event); err != nil {
		return err
	}
	r.EventsWritten()
	r.Wake()
	r.Report(report.Entry{Level: report.Warning, Text: "response: a node serves again that was sealed", Fields: report.Fields{"plan": kept.ID, "cluster": kept.Cluster, "node": node, "auto_unseal": word.AutoUnseal}})
	return nil
}

// Again is the intent to do once more what a plan did that has ended, since something has come to light that it could
// not know.
func Again(kept Plan, at time.Time) (Intent, error) {
	plan := &activePlan{Plan: kept}
	if err := json.Unmarshal([]byte(kept.Detail), &plan.Work); err != nil || kept.Summed().Sum != kept.Sum {
		return Intent{}, fmt.Errorf("repeat plan %s: %w", kept.ID, errors.Join(err, errChanged))
	}
	return plan.again(at)
}

// again is the intent to do once more what a plan did, under the authority that it had. There is one for each plan.
func (p *activePlan) again(at time.Time) (Intent, error) {
	trigger := p.Work.Trigger
	trigger.Again, trigger.Plan = p.ID, NewPlanID()
	trigger.Evidence.Alerted, trigger.Evidence.Recorded = at, at // that it serves again is new, and no seal before covers it
	detail, err := json.Marshal(trigger)
	if err != nil {
		return Intent{}, fmt.Errorf("encode the trigger of an intent: %w", err)
	}
	return Intent{ID: "int-again-" + p.ID, Cluster: p.Cluster, Action: p.Action, Severity: commanded, Created: at, Detail: string(detail)}.Summed(), nil
}

// heldAgain asks what can still hold back a seal that is repeated, for which there is no new evidence: the halt file,
// observe_only, and that the action is no longer armed.
func heldAgain(state escalation.State, plan *activePlan) []escalation.Held {
	held := escalation.HeldFromPeople(state, plan.Action)
	_, armed := state.Armed[plan.Action]
	if !armed && plan.Work.Trigger.Command == nil && plan.Work.Trigger.Consent == nil {
		held = append(held, escalation.Held{Guard: "mode", Reason: fmt.Sprintf("%s is no longer armed", plan.Action)})
	}
	return held
}
