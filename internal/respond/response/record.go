package response

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// What the ledger says of intents and plans. The store writes it down wherever it keeps one, so that nobody can act and
// leave it out.

// entry is what all entries about a response have in common.
func (t Trigger) entry(action escalation.Action, cluster string, at time.Time) ledger.Entry {
	e := ledger.Entry{
		At: at, Act: t.Plan, Action: action.String(), Cluster: cluster, Incident: t.Incident, Subject: t.Subject,
		AlertID: t.AlertID, Alert: t.AlertKey, Happened: t.Evidence.Recorded,
	}
	if e.Happened.IsZero() {
		e.Happened = t.Evidence.Alerted
	}
	return e
}

// because is why there is a response, in words.
func (t Trigger) because() string {
	if reason := cmp.Or(t.Deed, t.Name); reason != "" {
		return ": " + reason
	}
	return ""
}

// triggerOf reads the trigger of an intent. What cannot be read of it is left out: what is done is recorded all the
// same.
func triggerOf(detail, act string) (t Trigger) {
	_ = json.Unmarshal([]byte(detail), &t)
	t.Plan = cmp.Or(t.Plan, act)
	return t
}

// Entry is what the ledger says when the intent is kept.
func (i Intent) Entry() ledger.Entry {
	t := triggerOf(i.Detail, i.ID)
	e := t.entry(i.Action, i.Cluster, i.Created)
	e.Kind, e.ID, e.By = ledger.Decided, "decided "+i.ID, "rule "+t.Decision.Rule
	e.Text = fmt.Sprintf("Decided to %s%s", t.Act(i.Action, i.Cluster), t.because())
	if t.Followed {
		e.By, e.Text = "somebody else", fmt.Sprintf("vault-seal has sealed Vault on agent %s of cluster %s, and custom-vault has not ordered that", display.Word(t.Agent.Name, 100), i.Cluster)
	}
	if c := t.Command; c != nil {
		e.By, e.Text = c.By, display.Clip(fmt.Sprintf("%s has ordered to %s: %s", c.By, t.Act(i.Action, i.Cluster), display.Visible(c.Why)), maxSentence)
	}
	return e
}

// DroppedEntry is what the ledger says when the intent is dropped.
func (i Intent) DroppedEntry(reason string, at time.Time) ledger.Entry {
	t := triggerOf(i.Detail, i.ID)
	e := t.entry(i.Action, i.Cluster, at)
	e.Kind, e.Ends, e.Outcome = ledger.Dropped, true, "held"
	e.Text = fmt.Sprintf("custom-vault does not %s, though it had decided to: %s", t.Act(i.Action, i.Cluster), reason)
	return e
}

// Entry is what the ledger says when the plan is kept in its present state.
func (p Plan) Entry(at time.Time) ledger.Entry {
	plan := activePlan{Plan: p}
	_ = json.Unmarshal([]byte(p.Detail), &plan.Work) // as triggerOf
	plan.Work.Trigger.Plan = p.ID
	e := plan.Work.Trigger.entry(p.Action, p.Cluster, at)
	e.By, e.Due = plan.Work.OrderedBy, p.Deadline
	states := strings.Join(plan.nodeStates(), "; ")
	act := plan.Work.Trigger.Act(p.Action, p.Cluster)
	switch {
	case p.Action == escalation.Follow && p.State == PlanRunning:
		e.Kind, e.ID = ledger.Planned, "planned "+p.ID
		e.Text = fmt.Sprintf("Somebody else has Vault cluster %s sealed, and custom-vault asks its nodes", p.Cluster)
	case p.Action == escalation.Follow && p.State == PlanClosed:
		e.Kind, e.Text = ledger.Proved, fmt.Sprintf("Each node of Vault cluster %s has confirmed that it is sealed; custom-vault has not ordered that", p.Cluster)
	case p.Action == escalation.Follow:
		e.Kind, e.Text = ledger.Unproved, fmt.Sprintf("Somebody else has had Vault cluster %s sealed, and not every node has confirmed it: %s", p.Cluster, states)
	case plan.Work.Acted != nil && p.State == PlanRunning:
		e.Kind, e.Text = ledger.Sent, fmt.Sprintf("custom-vault asks Vault to %s: %s", act, cmp.Or(states, "no answer yet"))
		sum := sha256.Sum256([]byte(e.Text))
		e.ID = "sent " + p.ID + " " + hex.EncodeToString(sum[:8])
	case plan.Work.Acted != nil && p.State == PlanClosed:
		e.Kind, e.Text = ledger.Proved, fmt.Sprintf("custom-vault was to %s, and Vault confirms that it is done: %s", act, states)
	case plan.Work.Acted != nil:
		e.Kind, e.Text = ledger.Unproved, fmt.Sprintf("custom-vault was to %s, and Vault does not confirm all of it: %s", act, cmp.Or(states, "nothing was done"))
	case p.State == PlanRunning && takesAccess(p.Action):
		e.Kind, e.Text, e.ID = ledger.Planned, "custom-vault begins to "+act, "planned "+p.ID
	case p.State == PlanRunning && !plan.ordered():
		e.Kind, e.Text = ledger.Planned, fmt.Sprintf("custom-vault begins to %s Vault cluster %s, by orders to %s", p.Action, p.Cluster, plan.agents())
		e.ID = "planned " + p.ID
	case p.State == PlanRunning:
		e.Kind, e.Text = ledger.Sent, fmt.Sprintf("Orders to %s Vault cluster %s: %s", p.Action, p.Cluster, plan.deliveries())
		sum := sha256.Sum256([]byte(e.Text))
		e.ID = "sent " + p.ID + " " + hex.EncodeToString(sum[:8]) // what did not change is not told again
	case p.Action == escalation.Drill:
		e.Kind, e.Text = ledger.Unproved, fmt.Sprintf("A drill at Vault cluster %s, in which nothing was sealed: %s", p.Cluster, cmp.Or(states, "no agent has reported"))
		if p.State == PlanClosed {
			e.Kind = ledger.Proved
		}
	case p.State == PlanCancelled:
		e.Kind, e.Text = ledger.Unproved, fmt.Sprintf("custom-vault did not %s Vault cluster %s, and no order had left: %s", p.Action, p.Cluster, plan.Work.Stopped)
	case p.State == PlanClosed, p.State == PlanFound:
		e.Kind, e.Text = ledger.Proved, fmt.Sprintf("Each node of Vault cluster %s has confirmed that it is sealed: %s", p.Cluster, states)
	default:
		e.Kind, e.Text = ledger.Unproved, fmt.Sprintf("Not every node of Vault cluster %s has confirmed that it is sealed: %s", p.Cluster, cmp.Or(states, "no node has answered"))
	}
	if p.State != PlanRunning {
		e.Ends, e.Outcome = true, p.State
	}
	return e
}

// agents names whom orders go to.
func (p *activePlan) agents() string {
	var names []string
	for _, n := range p.Work.Nodes {
		if name := "agent " + string(n.Agent); n.Agent != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return cmp.Or(strings.Join(names, ", "), "no agent")
}

// deliveries says what became of the last order to each agent.
func (p *activePlan) deliveries() string {
	var lines []string
	for _, n := range p.Work.Nodes {
		if n.OrderedAt.IsZero() {
			continue
		}
		line := fmt.Sprintf("agent %s at %s, %s", n.Agent, n.OrderedAt.UTC().Format(time.RFC3339Nano), cmp.Or(string(n.Delivery), "on its way"))
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "; ")
}
