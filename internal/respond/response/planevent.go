package response

import (
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// States of a response as events tell them; rules 100640 and following go by them.
const (
	stateDispatched = "dispatched"
	stateSealed     = "sealed"
	statePartly     = "partly"
	stateFailed     = "failed"
	stateHeld       = "held"
	stateCancelled  = "cancelled"
	stateStuck      = "stuck"    // nodes are still open, and something is in the way; the plan goes on
	stateReopened   = "reopened" // a node serves again that was sealed
	stateReleased   = "released" // a person has ended the watch, and key holders may unseal
	stateProved     = "proved"   // an act that is no seal is done, and Vault says so

	// The ends of a drill.
	stateDrilled = "drilled"
	stateUnready = "unready"
)

// eventState is how an event tells the end of the plan.
func (g *Goal) eventState() string {
	met := g.State == PlanClosed || g.State == PlanFound
	switch {
	case g.State == PlanCancelled:
		return stateCancelled
	case g.Action == escalation.Drill && met:
		return stateDrilled
	case g.Action == escalation.Drill:
		return stateUnready
	case takesAccess(g.Action) && met:
		return stateProved
	case met:
		return stateSealed
	case g.State == PlanFailed && g.Action != escalation.Follow:
		return stateFailed
	}
	return statePartly
}

// event says how a goal stands.
func (g *Goal) event(state, reason string, at time.Time) event.Event {
	say := actSentence
	switch g.Action {
	case escalation.Seal:
		say = sentence
	case escalation.Drill:
		say = drillSentence
	case escalation.Follow:
		say = followSentence
	default:
	}
	said, do := say(g, state, reason)
	return g.eventOf(state, g.nodeStates(), reason, said, do, at)
}

// eventOf makes an event about a goal. Its id depends on plan and state, and on what else is given.
func (g *Goal) eventOf(state string, nodes []string, reason, said, do string, at time.Time, about ...string) event.Event {
	t := &g.Work.Trigger
	return event.Event{
		V: event.Version, Kind: event.KindResponse, ID: event.IDOf(event.KindResponse, append([]string{g.ID, state}, about...)...),
		AlertID: t.AlertID, Agent: t.Agent, Cluster: g.Cluster, Incident: t.Incident,
		Sentence: display.Clip(display.Visible(said+" Next: "+do+"."), maxSentence), Do: do, Wording: event.Wording{Text: said},
		Response: &event.Response{
			Plan: g.ID, Action: g.Action.String(), State: state, Nodes: nodes, Detail: reason,
			TookMS: at.Sub(g.Started).Milliseconds(), Ordered: g.Work.OrderedBy,
		},
	}
}

// maxSentence is that of Wazuh's descriptions, less what stands around one.
const maxSentence = 1000

// SealedElsewhere is what an event says of a cluster that was sealed before custom-vault's command arrived.
const SealedElsewhere = "It was sealed outside custom-vault."

// sealByHand is the step for an operator when custom-vault could not seal.
const sealByHand = "as a Vault administrator, run `vault operator seal` on each Vault server that is still unsealed"

// closeByHand names no command that the open nodes would refuse: Vault seals only a node that leads.
func (g *Goal) closeByHand() string {
	switch {
	case g.servesNobody():
		return "restart or stop Vault on each of these nodes, because Vault cannot seal them"
	case len(g.Work.Nodes) > 1:
		return "on the active Vault node, as a Vault administrator: `vault operator seal`. Restart or stop Vault on each standby, since Vault refuses to seal those"
	}
	return sealByHand
}

// checkByHand is for whoever has to find out why a node would not be sealed.
const checkByHand = "run `vault-seal check` on each of the others, which says what to do, and then the drill again"

// ByHand says how people do what a response could not.
func ByHand(action escalation.Action) string {
	switch action {
	case escalation.Seal:
		return sealByHand
	case escalation.Drill:
		return checkByHand
	default:
	}
	return finishByHand
}

// sentence says how a plan stands, and what to do next.
func sentence(plan *Goal, state, reason string) (said, do string) {
	trigger, cause := plan.Work.Trigger, plan.Work.Trigger.cause()
	confirmed := fmt.Sprintf("confirmed by %s", display.Count(len(plan.Work.Nodes), "node"))
	const we = "custom-vault, the Wazuh integration for Vault,"
	switch state {
	case stateDispatched:
		return fmt.Sprintf("Vault cluster %s is being sealed: applications get no secrets from it. %s seals it %s (%s).",
			plan.Cluster, we, cause, plan.Work.OrderedBy), "wait for the next event, which reports the result within seconds"
	case stateSealed:
		if plan.State == PlanFound {
			return fmt.Sprintf("Vault cluster %s is sealed (%s): applications get no secrets from it. "+SealedElsewhere+
				" %s was about to do so %s.", plan.Cluster, confirmed, we, cause), event.BeforeUnsealing(trigger.From)
		}
		return fmt.Sprintf("Vault cluster %s is sealed (%s): applications get no secrets from it. %s sealed it %s (%s).", plan.Cluster, confirmed, we, cause, plan.Work.OrderedBy), event.BeforeUnsealing(trigger.From)
	case stateStuck:
		return fmt.Sprintf("Vault cluster %s is NOT sealed yet, and the attacker may still get secrets. custom-vault retries "+
			"until %s. Seal manually: %s.",
			plan.Cluster, plan.Deadline.UTC().Format("15:04:05 UTC"), remaining(plan)), plan.closeByHand()
	case statePartly:
		if plan.servesNobody() {
			return fmt.Sprintf("Vault cluster %s serves no requests, but the seal is incomplete: unsealing one node restores "+
					"service. Left to do: %s.", plan.Cluster, remaining(plan)),
				plan.closeByHand()
		}
		return fmt.Sprintf("Vault cluster %s may still be open%s, and the attacker may still get secrets. Seal manually: %s.",
			plan.Cluster, because(reason), remaining(plan)), plan.closeByHand()
	case stateCancelled:
		return fmt.Sprintf("custom-vault did not seal Vault cluster %s%s: no command was sent.", plan.Cluster, because(reason)),
			"if the attack continues, seal Vault manually as a Vault administrator: `vault operator seal`"
	case stateFailed:
		return fmt.Sprintf("Vault cluster %s was NOT sealed%s: no command could be sent, and the attacker may still get secrets. "+
			"Seal manually: %s.", plan.Cluster, because(reason), remaining(plan)), sealByHand
	}
	asked := "though a rule asks for it "
	if trigger.Command != nil {
		asked = "though it was told to, "
	}
	return fmt.Sprintf("custom-vault does not seal Vault cluster %s, %s%s. The reason: %s.", plan.Cluster, asked, cause, reason),
		"if the attack continues, seal Vault manually as a Vault administrator: `vault operator seal`"
}

// drillSentence is sentence for a drill, in which nothing is sealed.
func drillSentence(plan *Goal, state, reason string) (said, do string) {
	ready := len(plan.Work.Nodes) - len(plan.openNodes())
	about := fmt.Sprintf("A drill at Vault cluster %s, %s", plan.Cluster, plan.Work.Trigger.cause())
	switch state {
	case stateDrilled:
		return fmt.Sprintf("%s: %d of %s would have sealed.", about, ready, display.Count(len(plan.Work.Nodes), "node")), "nothing is left to do"
	case stateUnready:
		return fmt.Sprintf("%s: only %d of %s would have sealed%s. The others: %s.", about, ready, display.Count(len(plan.Work.Nodes), "node"), because(reason), remaining(plan)), checkByHand
	}
	return fmt.Sprintf("%s did not begin. The reason: %s.", about, reason), "run it again when that has changed"
}

// cause says because of whom there is a response, or by whose order.
func (t Trigger) cause() string {
	switch {
	case t.Command != nil:
		return "because " + display.Clip(display.Visible(t.Command.By+" has ordered it: "+t.Command.Why), 300)
	case t.Deed != "":
		return "because " + t.Deed
	case t.Name != "":
		return "because of " + display.Word(t.Name, 120)
	}
	return "because of an unidentified actor"
}

func because(reason string) string {
	if reason == "" {
		return ""
	}
	return " (" + reason + ")"
}

// remaining says what is left to do, node by node.
func remaining(plan *Goal) string {
	if len(plan.Work.Nodes) == 0 {
		return "look at each of its nodes"
	}
	var lines []string
	for i, line := range plan.nodeStates() {
		if i >= len(plan.Work.Nodes) || !plan.done(&plan.Work.Nodes[i]) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "; ")
}
