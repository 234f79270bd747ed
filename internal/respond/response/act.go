package response

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

// Act is an action that Vault itself is asked for, and no agent: it revokes tokens, or disables an entity. There is one
// for each such action, in a file of its own.
type Act interface {
	// Step does what is left of a task, and looks whether it is done. It is called until everything is proved, nothing
	// more can be done, or the plan's time is over; after a crash also for what was done already, so it must do no harm
	// twice. What it returns is kept, and comes back with the next call. An error is told, and the next call tries
	// again.
	Step(ctx context.Context, task Task) (Progress, error)
}

// Task is what an act has to do.
type Task struct {
	Plan    string
	Cluster string
	Trigger Trigger // Subject is whom it is about; Decision.For is how long an entity is disabled
	Before  Progress
}

// Progress is how far an act has come.
type Progress struct {
	Things []Thing `json:"things"` // the act is done when there is one, and each is proved
	Final  bool    `json:"final,omitempty"`
	Why    string  `json:"why,omitempty"` // nothing more can be done
}

// Thing is what is acted on: a token, an entity, a lease.
type Thing struct {
	Name   string    `json:"name"`
	Proved time.Time `json:"proved,omitzero"` // when Vault was asked last, and said that it is done
	Tried  bool      `json:"tried,omitempty"` // something was asked of Vault that may have had its effect
	Detail string    `json:"detail,omitempty"`
}

func (p Progress) done() bool {
	return len(p.Things) > 0 && !slices.ContainsFunc(p.Things, func(t Thing) bool { return t.Proved.IsZero() })
}

const (
	actTime  = 10 * time.Second // for one step of an act
	actEvery = time.Second
)

// can says whether there is a way to carry an action out.
func (r *Responder) can(action escalation.Action) bool {
	_, act := r.Acts[action]
	return act || action == escalation.Seal || action == escalation.Drill || action == escalation.Follow
}

// carryOut works on a plan until it has ended. Here alone actions part.
func (r *Responder) carryOut(ctx context.Context, plan *activePlan) error {
	if act, ok := r.Acts[plan.Action]; ok {
		return r.perform(ctx, plan, act)
	}
	return r.execute(ctx, plan)
}

// perform takes the steps of an act.
func (r *Responder) perform(ctx context.Context, plan *activePlan, act Act) error {
	if plan.Work.Acted == nil {
		plan.Work.Acted = &Progress{}
	}
	for !plan.Work.Acted.done() && !plan.Work.Acted.Final {
		r.markActive(plan.lane())
		if !r.Now().Before(plan.Deadline) {
			plan.Work.Stopped = timeOver
			break
		}
		reason, err := r.checkGuards(ctx, plan, true)
		if err != nil {
			return err
		}
		if plan.Work.Stopped, plan.Work.Held = reason, reason != ""; reason != "" {
			break
		}
		if err := r.step(ctx, plan, act); err != nil {
			return err
		}
		if !plan.Work.Acted.done() && !wait.For(ctx, actEvery) {
			return fmt.Errorf("plan %s goes on later: %w", plan.ID, ctx.Err())
		}
	}
	if plan.Work.Stopped == "" {
		plan.Work.Stopped = plan.Work.Acted.Why
	}
	return r.end(ctx, plan)
}

// step takes one, and keeps what came of it. Before the first it is kept that something may be done.
func (r *Responder) step(ctx context.Context, plan *activePlan, act Act) error {
	if !plan.Work.Ordered {
		plan.Work.Ordered = true
		if err := r.save(ctx, plan); err != nil {
			return err
		}
	}
	limited, cancel := context.WithTimeout(ctx, actTime)
	defer cancel()
	next, err := act.Step(limited, Task{Plan: plan.ID, Cluster: plan.Cluster, Trigger: plan.Work.Trigger, Before: *plan.Work.Acted})
	if err != nil {
		if ctx.Err() == nil {
			r.Report(report.Failure("response: a step of a response failed; the daemon tries again", err, report.Fields{"plan": plan.ID}))
		}
		return nil
	}
	plan.Work.Acted = &next
	return r.save(context.WithoutCancel(ctx), plan)
}

// States of what is acted on.
const (
	thingDone     NodeState = "done"
	thingUnproved NodeState = "not proved"
)

// things says how far each thing is.
func (p *Progress) things() []NodeStanding {
	all := make([]NodeStanding, len(p.Things))
	for i, t := range p.Things {
		all[i] = NodeStanding{Name: t.Name, State: thingDone, Detail: t.Detail}
		if t.Proved.IsZero() {
			all[i].State = thingUnproved
		}
	}
	return all
}

// left describes what is not proved.
func (p *Progress) left() string {
	switch {
	case p == nil: // the plan cannot be read
		return "what was done is not known"
	case len(p.Things) == 0:
		return "nothing was done"
	}
	var left []string
	for _, thing := range p.things() {
		if thing.State != thingDone {
			left = append(left, thing.String())
		}
	}
	return strings.Join(left, "; ")
}

func (p *Progress) outcome() string {
	switch {
	case p.done():
		return PlanClosed
	case slices.ContainsFunc(p.Things, func(t Thing) bool { return t.Tried || !t.Proved.IsZero() }):
		return PlanPartly
	}
	return PlanFailed
}

// finishByHand is for whoever has to do what custom-vault could not.
const finishByHand = "look at the actor's tokens and entity in Vault, and finish by hand what is left"

// actSentence is sentence for an action that Vault itself is asked for.
func actSentence(plan *activePlan, state, reason string) (said, do string) {
	t := plan.Work.Trigger
	act, cause, by := t.Act(plan.Action, plan.Cluster), t.cause(), plan.Work.OrderedBy
	show, isolate := finishByHand, ""
	if t.Incident != "" {
		show = "this shows who it is, and what to do by hand: `enrich incident show " + t.Incident + "`"
	}
	if t.Whom.Host != "" {
		isolate = "isolate the machine that the requests came from, since malware may act when it loses its access: it has Wazuh " + t.Whom.Host + ". Then "
	}
	switch state {
	case stateDispatched:
		return fmt.Sprintf("custom-vault, the Wazuh integration for Vault, begins to %s, %s (%s).", act, cause, by), isolate + "wait for the event that says how it ended"
	case stateProved:
		do = "find out what was taken before, and see to it that the attacker cannot log in again: give the user a new password, secret id or key"
		if plan.Action == escalation.Disable {
			do += ". To give access back, run this on the Wazuh manager: `enrich undo " + cmp.Or(t.Incident, t.Whom.Entity) + "`"
		}
		return fmt.Sprintf("Done, and Vault confirms it: custom-vault was to %s, %s (%s).", act, cause, by), isolate + do
	case statePartly, stateFailed:
		return fmt.Sprintf("custom-vault could NOT %s, or not all of it%s, and the attacker may still have access: %s.", act, because(reason), plan.Work.Acted.left()), isolate + show
	}
	return fmt.Sprintf("custom-vault does not %s, though it was asked to %s. The reason: %s.", act, cause, reason), isolate + show
}

// takesAccess says whether an action is about somebody's access, and not about a cluster.
func takesAccess(action escalation.Action) bool {
	return action == escalation.Revoke || action == escalation.Disable
}

// Act says what is done in an action, as in: custom-vault is to …
func (t Trigger) Act(action escalation.Action, cluster string) string {
	text := event.ActionText(action, cluster)
	if !takesAccess(action) {
		return text
	}
	if t.Name != "" {
		text += " of " + display.Word(t.Name, 120)
	}
	if lasts := time.Duration(t.Decision.For) * time.Second; action == escalation.Disable && lasts > 0 {
		text += " for " + display.Age(lasts)
	}
	return text + " at Vault cluster " + cluster
}
