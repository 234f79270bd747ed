package response

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// Progress is how far an act has come.
type Progress struct {
	Things []Thing `json:"things"` // the act is done when there is one, and each is proved
}

// Thing is what is acted on: a token, an entity, a lease.
type Thing struct {
	ID      ThingID   `json:"id,omitzero"`
	Name    string    `json:"name"`              // for people
	Proved  time.Time `json:"proved,omitzero"`   // when Vault was asked last, and said that it is done
	Tried   bool      `json:"tried,omitempty"`   // something was asked of Vault that may have had its effect
	Charged bool      `json:"charged,omitempty"` // only in what 0.2.0 has written; see Charge
	Detail  string    `json:"detail,omitempty"`
	Command string    `json:"command,omitempty"` // with which a person ends it for good

	// Of one that is listed.
	Watched bool `json:"watched,omitempty"` // its use can call for another goal
	Doubted bool `json:"doubted,omitempty"` // it may not be the attacker's
	Unused  bool `json:"unused,omitempty"`  // it is a password without an entity
}

func (p Progress) done() bool {
	return len(p.Things) > 0 && !slices.ContainsFunc(p.Things, func(t Thing) bool { return t.Proved.IsZero() })
}

// States of what is acted on.
const (
	thingDone     NodeState = "done"
	thingUnproved NodeState = "not proved"
)

// Ended reports whether Vault has confirmed that a credential works no more.
func (n NodeStanding) Ended() bool { return n.State == thingDone }

// things says how far each thing is: the goal's own one, and then what still works, since events and sentences are cut.
func (p *Progress) things() []NodeStanding {
	all := make([]NodeStanding, len(p.Things))
	for i, t := range p.Things {
		all[i] = NodeStanding{Thing: t.ID, Name: t.Name, State: thingDone, Detail: t.Detail, Command: t.Command}
		if t.Proved.IsZero() {
			all[i].State = thingUnproved
		}
	}
	slices.SortStableFunc(all[min(1, len(all)):], func(a, b NodeStanding) int { return cmp.Compare(b.State, a.State) })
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
const finishByHand = "review the actor's tokens and entity in Vault, and finish the containment manually"

// actSentence is sentence for an action that Vault itself is asked for.
func actSentence(plan *Goal, state, reason string) (said, do string) {
	t := plan.Work.Trigger
	act, cause, by := t.Act(plan.Action, plan.Cluster), t.cause(), plan.Work.OrderedBy
	show, isolate := finishByHand, ""
	if t.Incident != "" {
		show = "for the actor and the manual steps, run `enrich incident show " + t.Incident + "`"
	}
	if t.Whom.Host != "" {
		isolate = "isolate the machine that the requests came from, since malware may act when it loses its access: it has Wazuh " + t.Whom.Host + ". Then "
	}
	switch state {
	case stateDispatched:
		return fmt.Sprintf("custom-vault, the Wazuh integration for Vault, begins to %s, %s (%s).", act, cause,
			by), isolate + "wait for the event that reports the result"
	case stateProved:
		do = "review what was exposed, and rotate the user's password, secret ID or key so that the attacker cannot log in again"
		if plan.Action == escalation.Disable {
			do += ". To give access back, run this on the Wazuh manager: `enrich undo " + cmp.Or(t.Incident, t.Whom.Entity) + "`"
		}
		return fmt.Sprintf("Contained. Vault confirmed the request to %s, %s (%s).", act, cause, by), isolate + do
	case stateStuck:
		until := plan.Deadline.UTC().Format("15:04:05 UTC")
		if !plan.Work.Paused.IsZero() {
			until = "Vault is unsealed"
		}
		return fmt.Sprintf("custom-vault could NOT fully %s yet, and retries until %s. The attacker may still have access: %s.",
			act, until, plan.Work.Acted.left()), isolate + show
	case statePartly, stateFailed:
		said = "could NOT " + act
		if acted := plan.Work.Acted; acted != nil && len(acted.Things) > 0 && !acted.Things[0].Proved.IsZero() {
			said = "could " + act + ", but could NOT end all that was made with it"
		}
		return fmt.Sprintf("custom-vault %s%s, and the attacker may still have access: %s.", said, because(reason), plan.Work.Acted.left()), isolate + show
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
