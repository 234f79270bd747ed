package casefile

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// goal is how a response to the incident stands. What was done, and what is left to do, follows from goals alone: a
// decision does not know what became of it.
type goal struct {
	response.Standing
	at       time.Time // of its end, or else of its begin
	began    time.Time
	hashed   string // the accessor of its first token, as the audit log has it
	over     bool   // the cluster serves again, or the entity is enabled again
	recorded bool   // the ledger tells of it
}

// goalsOf reads plans. Of those that the store has forgotten, the ledger still knows how they ended.
func goalsOf(plans []response.Plan, entries []ledger.Entry) (goals []goal) {
	for _, e := range entries {
		action, _ := escalation.ParseAction(e.Action)
		kept := slices.ContainsFunc(plans, func(p response.Plan) bool { return p.ID == e.Act }) ||
			slices.ContainsFunc(goals, func(g goal) bool { return g.Plan == e.Act })
		if (e.Kind == ledger.Proved || e.Kind == ledger.Unproved) && escalation.Carries(action) && !kept {
			g := goal{at: e.At, began: e.At, Standing: response.Standing{Plan: e.Act, Action: action, Act: event.ActionText(action, e.Cluster)}}
			if g.State = e.Outcome; e.Kind == ledger.Proved {
				g.State = response.PlanClosed
			}
			goals = append(goals, g)
		}
	}
	for _, p := range plans {
		trigger, _ := response.TriggerOf(p) // like the standing, it lacks what cannot be read
		goals = append(goals, goal{
			Standing: response.StandingOf(p), at: cmp.Or(p.Ended, p.Started), began: p.Started,
			hashed: trigger.Whom.AccessorHash, over: !p.Reopened.IsZero(),
		})
	}
	for i := range goals {
		g := &goals[i]
		g.recorded = slices.ContainsFunc(entries, func(e ledger.Entry) bool { return e.Act == g.Plan })
		g.over = g.over || slices.ContainsFunc(entries, g.isUndoneBy)
	}
	return goals
}

// isUndoneBy reports whether an entry says that the goal's entity is enabled again. The end of a later disable of the
// same entity counts, too: an earlier one may have been prolonged by it.
func (g goal) isUndoneBy(e ledger.Entry) bool {
	if g.Action != escalation.Disable || !response.EnablesEntity(e) {
		return false
	}
	entity := response.EntityID(strings.TrimPrefix(e.Subject, "entity:"))
	isSameEntity := slices.ContainsFunc(g.Nodes, func(n response.NodeStanding) bool { return n.Thing == entity })
	return e.Act == g.Plan || (isSameEntity && e.At.After(g.at))
}

func (g goal) met() bool { return g.State == response.PlanClosed || g.State == response.PlanFound }

// text says how the goal stands, with each node or token.
func (g goal) text() string {
	text := "custom-vault was to " + g.Act + ", and Vault does not confirm all of it"
	switch {
	case g.met():
		text = "custom-vault was to " + g.Act + ", and Vault confirms that it is done"
	case !g.Over():
		text = "custom-vault has begun to " + g.Act
	}
	parts := make([]string, len(g.Nodes))
	for i, node := range g.Nodes {
		parts[i] = node.String()
	}
	if detail := cmp.Or(strings.Join(parts, "; "), g.Reason); detail != "" {
		text += ": " + detail
	}
	return display.Clip(text, 3*maxText)
}

// lastGoal is the latest goal of an action, passing over those that were stopped before they did anything; nil: none.
func lastGoal(goals []goal, action escalation.Action) *goal {
	for i := len(goals) - 1; i >= 0; i-- {
		if goals[i].Action == action && goals[i].State != response.PlanCancelled {
			return &goals[i]
		}
	}
	return nil
}

// confirms reports whether Vault has confirmed that a token or an entity is stopped, and nobody has undone that.
func confirms(goals []goal, thing response.ThingID) bool {
	return slices.ContainsFunc(goals, func(g goal) bool {
		return !g.over && slices.ContainsFunc(g.Nodes, func(n response.NodeStanding) bool { return n.Thing == thing && n.Ended() })
	})
}

// remainingOf lists what the responses have left alive.
func remainingOf(plans []incidentview.Plan) (all []Remaining) {
	for _, t := range incidentview.Remaining(plans) {
		all = append(all, Remaining{Name: t.Name, Reason: t.Note, Command: t.Command})
	}
	return all
}

// told are the entries of the ledger, and one for each goal that a release without a ledger has worked on.
func (m *material) told() []ledger.Entry {
	entries := slices.Clone(m.entries)
	for _, g := range m.goals {
		if !g.recorded {
			entries = slices.Insert(entries, len(entries)-len(m.entries), ledger.Entry{At: g.at, Text: g.text()})
		}
	}
	return entries
}

// ofActor leaves out the requests with which others have sealed the cluster in answer to the incident, such as
// vault-seal. They belong to it, and its actor has not made them.
func (m *material) ofActor() []seen {
	return slices.DeleteFunc(slices.Clone(m.alerts), func(s seen) bool {
		record := s.in.Alert.Record
		return record != nil && endpoint.RouteOf(record).Name == endpoint.Seal &&
			s.Subject != m.row.Subject && lastGoal(m.goals, escalation.Seal) != nil
	})
}
