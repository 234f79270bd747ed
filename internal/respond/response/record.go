package response

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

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
	t := triggerOf(i.Detail, planIDOf(i.Summed()))
	e := t.entry(i.Action, i.Cluster, i.Created)
	e.Kind, e.ID, e.By = ledger.Decided, "decided "+i.ID, "rule "+t.Decision.Rule
	e.Text = fmt.Sprintf("Decided to %s%s", t.Act(i.Action, i.Cluster), t.because())
	if t.Followed {
		e.By, e.Text = ByExternal, fmt.Sprintf("vault-seal sealed Vault on agent %s of cluster %s %s",
			display.Word(t.Agent.Name, 100), i.Cluster, notCommanded)
	}
	if c := t.Command; c != nil {
		e.By, e.Text = c.By, display.Clip(fmt.Sprintf("%s has ordered to %s: %s", c.By, t.Act(i.Action, i.Cluster), display.Visible(c.Why)), maxSentence)
	}
	return e
}

// EnablesEntity reports whether an entry says that a disabled entity works again. A hold can also end with the entity
// still disabled: by another hold, or because an operator has changed it.
func EnablesEntity(e ledger.Entry) bool {
	staysDisabled := e.Outcome == endLeft || e.Outcome == endLonger || e.Outcome == endLost
	return e.ID == "enabled "+e.Act && !staysDisabled
}

// Entry is what the ledger says of a note; ok is false where that is nothing.
func (n Note) Entry(at time.Time) (e ledger.Entry, ok bool) {
	if h := n.Hold; h != nil {
		said, _ := h.EndText()
		id := "enabled " + h.Plan // views go by it
		if h.How == endNever {    // its goal may still disable the entity
			id = endNever + " " + h.Plan
		}
		return ledger.Entry{
			Kind: ledger.Proved, ID: id, At: at, Act: h.Plan, Ends: true, Action: escalation.Disable.String(),
			Outcome: h.How, By: h.UndoneBy, Cluster: h.Cluster, Incident: h.Incident, Subject: "entity:" + h.Entity, Text: said,
		}, true
	}
	g := n.Goal
	t := &g.Work.Trigger
	e = t.entry(g.Action, g.Cluster, at)
	e.Act, e.By, e.Due = g.ID, g.Work.OrderedBy, g.Deadline
	switch n.Kind {
	case NoteHeld:
		e.Kind, e.ID, e.Act, e.Due, e.Ends, e.Outcome = ledger.Dropped, "dropped "+g.Intent, g.intent.Entry().Act, time.Time{}, true, "held"
		e.Text = fmt.Sprintf("custom-vault decided to %s, but held back: %s", t.Act(g.Action, g.Cluster), g.Work.Stopped)
	case NoteBegan:
		e.Kind, e.ID, e.Text = ledger.Planned, "planned "+g.ID, g.plannedText()
	case NoteSent:
		if e.Kind = ledger.Sent; g.Work.Acted != nil {
			e.ID, e.Text = "sent "+g.ID, "custom-vault asks Vault to "+t.Act(g.Action, g.Cluster)
			break
		}
		e.Text = fmt.Sprintf("Commands to %s Vault cluster %s: %s", g.Action, g.Cluster, g.deliveries())
		e.ID = "sent " + g.ID + " " + sumOf(e.Text)[:16]
	case NoteEnded:
		e.Kind, e.ID, e.Ends, e.Outcome, e.Text = ledger.Unproved, "ended "+g.ID, true, g.State, g.endedText()
		if g.Work.Ending == Met {
			e.Kind = ledger.Proved
		}
	case NoteReopened: // the goal's act has ended, and stays so
		e.Kind, e.ID, e.Act, e.By, e.Due, e.Text = ledger.Reopened, "reopened "+g.ID+" "+n.Node, "", "", time.Time{}, n.Said
	case NoteReleased: // the store knows Plan.Released by the id
		e.Kind, e.ID, e.Act, e.By, e.Due, e.Text = ledger.Released, "released "+g.ID, "", n.By, time.Time{}, n.Said
	case NoteTook, NoteStuck, NoteHoldEnded:
		return e, false
	}
	return e, true
}

func (g *Goal) plannedText() string {
	switch {
	case g.Action == escalation.Follow:
		return fmt.Sprintf("Vault cluster %s is being sealed outside custom-vault, which is checking its nodes", g.Cluster)
	case takesAccess(g.Action):
		return "custom-vault begins to " + g.Work.Trigger.Act(g.Action, g.Cluster)
	}
	return fmt.Sprintf("custom-vault begins to %s Vault cluster %s, with commands to %s", g.Action, g.Cluster, g.agents())
}

func (g *Goal) endedText() string {
	states, met := strings.Join(g.nodeStates(), "; "), g.Work.Ending == Met
	switch act := g.Work.Trigger.Act(g.Action, g.Cluster); {
	case g.Action == escalation.Follow && met:
		return fmt.Sprintf("Each node of Vault cluster %s has confirmed that it is sealed, %s", g.Cluster, notCommanded)
	case g.Action == escalation.Follow:
		return fmt.Sprintf("Vault cluster %s was sealed outside custom-vault, and not every node has "+
			"confirmed it: %s", g.Cluster, states)
	case takesAccess(g.Action) && met:
		return fmt.Sprintf("Confirmed by Vault: %s: %s", act, states)
	case takesAccess(g.Action):
		return fmt.Sprintf("Not fully confirmed by Vault: %s: %s", act, cmp.Or(states, "nothing was done"))
	case g.Action == escalation.Drill:
		return fmt.Sprintf("A drill at Vault cluster %s, in which nothing was sealed: %s", g.Cluster, cmp.Or(states, "no agent has reported"))
	case g.State == PlanCancelled:
		return fmt.Sprintf("custom-vault did not %s Vault cluster %s, and sent no command: %s", g.Action, g.Cluster, g.Work.Stopped)
	case met:
		return fmt.Sprintf("Each node of Vault cluster %s has confirmed that it is sealed: %s", g.Cluster, states)
	}
	return fmt.Sprintf("Not every node of Vault cluster %s has confirmed that it is sealed: %s", g.Cluster, cmp.Or(states, "no node has answered"))
}

// named says whom an order goes to.
func (to addressee) named() string {
	if to.node != "" {
		return "node " + to.node
	}
	return "agent " + string(to.agent)
}

// agents names whom orders go to.
func (g *Goal) agents() string {
	var names []string
	for _, n := range g.Work.Nodes {
		for _, r := range n.routes() {
			if !slices.Contains(names, r.to.named()) {
				names = append(names, r.to.named())
			}
		}
	}
	if set := g.Work.Scale.StatefulSet; set != "" {
		names = append(names, "Kubernetes, if StatefulSet "+set+" has to be scaled to zero")
	}
	return cmp.Or(strings.Join(names, ", "), "no agent")
}

// deliveries says what became of the last order on each way.
func (g *Goal) deliveries() string {
	var lines []string
	add := func(to string, o Orders) {
		line := fmt.Sprintf("%s at %s, %s", to, o.OrderedAt.UTC().Format(time.RFC3339Nano), cmp.Or(string(o.Delivery), "on its way"))
		if !o.OrderedAt.IsZero() && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	for _, n := range g.Work.Nodes {
		for _, r := range n.routes() {
			add(r.to.named(), r.Orders)
		}
	}
	add("StatefulSet "+g.Work.Scale.StatefulSet+" to zero", g.Work.Scale.Orders)
	return strings.Join(lines, "; ")
}
