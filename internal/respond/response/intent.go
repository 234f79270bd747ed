package response

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
)

// handleIntent makes a plan of an intent, unless a guard that is asked once more says no.
func (r *Responder) handleIntent(ctx context.Context, intent Intent) error {
	trigger, err := checkedTrigger(intent)
	if err != nil {
		return r.drop(ctx, intent, Trigger{}, err.Error())
	}
	target, ok := r.target(intent.Cluster)
	if !ok {
		return r.drop(ctx, intent, trigger, noCluster)
	}
	authority, err := authorise(intent, target)
	if err == nil && !r.can(authority.action) {
		err = errors.New(cannot(authority.action))
	}
	if err != nil {
		return r.drop(ctx, intent, trigger, err.Error())
	}
	plan := r.newPlan(intent, authority, target)
	if err := r.awaitOldAlerts(ctx, plan, intent.Created); err != nil {
		return err
	}
	lasts := r.PlanTime
	if plan.Action == escalation.Drill {
		lasts = min(lasts, drillTime)
	}
	if plan.Action == escalation.Follow {
		lasts = min(lasts, followTime)
	}
	plan.begin(r.Now(), lasts)
	switch reason, err := r.checkGuards(ctx, plan, false); {
	case err != nil:
		return err
	case reason != "":
		return r.drop(ctx, intent, authority.trigger, reason)
	}
	return r.begin(ctx, intent, plan)
}

// drillTime is how long agents have to report in a drill: long enough for their second order, which leaves after 15 s.
const drillTime = 20 * time.Second

const noCluster = "the cluster is no longer in the configuration"

// begin writes the plan down, and carries it out unless the cluster has one or its budget is used up.
func (r *Responder) begin(ctx context.Context, intent Intent, plan *activePlan) error {
	var err error
	if plan.Work.Fence, err = r.Store.NextFence(ctx, r.Now()); err != nil {
		return err
	}
	kept, err := plan.stored(PlanRunning, time.Time{})
	if err != nil {
		return err
	}
	var events []event.Message
	if plan.Action != escalation.Drill && plan.Action != escalation.Follow { // which concern nobody until they have ended
		ev, err := r.planEvent(plan, stateDispatched, "")
		if err != nil {
			return err
		}
		events = append(events, ev)
	}
	refusal, err := r.Store.BeginPlan(ctx, kept, r.budget(plan), events...)
	switch {
	case err != nil:
		return err
	case refusal != "":
		return r.drop(ctx, intent, plan.Work.Trigger, refusal)
	}
	r.EventsWritten()
	r.Report(Began{plan.ID, plan.Cluster, plan.Work.OrderedBy, plan.Action})
	return r.carryOut(ctx, plan)
}

// budget is what the configuration allows. What a person orders is not taken off it, and never refused by it. The same
// is true of what is done again. How many actors lose their access is counted with the decision: a thief who gets one
// token after the other counts once there.
func (r *Responder) budget(plan *activePlan) escalation.Budget {
	if plan.Work.Trigger.settled() || takesAccess(plan.Action) {
		return escalation.Budget{Hour: math.MaxInt, Day: math.MaxInt}
	}
	return r.Budgets[plan.Action]
}

func (r *Responder) drop(ctx context.Context, intent Intent, trigger Trigger, reason string) error {
	plan := &activePlan{Plan: Plan{ID: intent.ID, Cluster: intent.Cluster, Action: intent.Action, Started: intent.Created}, Work: Work{Trigger: trigger}}
	event, err := r.planEvent(plan, stateHeld, reason)
	if err != nil {
		return err
	}
	if err := r.Store.DropIntent(ctx, intent.ID, reason, r.Now(), event); err != nil {
		return err
	}
	r.EventsWritten()
	r.Report(Held{intent.ID, intent.Cluster, reason, intent.Action})
	return nil
}

func (r *Responder) target(name string) (Target, bool) {
	i := slices.IndexFunc(r.Targets, func(t Target) bool { return t.Name == name })
	if i < 0 {
		return Target{}, false
	}
	return r.Targets[i], true
}

func (r *Responder) newPlan(intent Intent, authority Authority, target Target) *activePlan {
	plan := &activePlan{
		Plan: Plan{
			ID: cmp.Or(authority.trigger.Plan, NewPlanID()), Intent: intent.ID, Cluster: intent.Cluster, Action: authority.action,
			Commanded: authority.trigger.settled(),
		},
		Work: Work{Trigger: authority.trigger, OrderedBy: authority.orderedBy}, authority: authority,
	}
	plan.setNodes(target)
	return plan
}

// resume goes on with a plan that a restart or a new configuration interrupted: for the nodes that the cluster has now.
// What cannot be gone on with ends, and says so, so that it is not in the way of the next one.
func (r *Responder) resume(ctx context.Context, kept Plan) error {
	about := report.Fields{"plan": kept.ID, "cluster": kept.Cluster}
	plan, err := r.activePlanOf(kept)
	if err != nil {
		r.Report(report.Failure("response: an interrupted plan cannot be continued; look at each node now: vault status -address=…", err, about))
		plan.Work.Stopped = err.Error()
		return r.end(ctx, plan)
	}
	target, ok := r.target(kept.Cluster)
	if !ok {
		plan.Work.Stopped = noCluster
		return r.end(ctx, plan)
	}
	r.Report(report.Entry{Level: report.Warning, Text: "response: an interrupted plan is continued", Fields: about})
	plan.setNodes(target)
	if plan.Work.Fence == 0 {
		if plan.Work.Fence, err = r.Store.NextFence(ctx, r.Now()); err != nil {
			return err
		}
	}
	if begun := r.Now(); begun.Before(plan.Deadline) {
		if err := r.awaitOldAlerts(ctx, plan, plan.Started); err != nil {
			return err
		}
		plan.Deadline = plan.Deadline.Add(r.Now().Sub(begun))
	}
	return r.carryOut(ctx, plan)
}
