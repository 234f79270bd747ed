package response

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
)

// budgetFor says whether the budget has room for a goal. spent is the reason where observed effects have used it up.
// Acts whose effect is not known yet only reserve their part: the goal is not free then, and waits.
func (s *State) budgetFor(g *Goal) (spent string, free bool) {
	if g.Commanded || !g.Effect.IsZero() {
		return "", true
	}
	return s.room(g, g.Action, 0)
}

// room is budgetFor for a goal and so many more units of an action's budget.
func (s *State) room(g *Goal, action escalation.Action, more int) (spent string, free bool) {
	budget := s.site.Budgets[action]
	day, reservedDay := s.used(g, action, 24*time.Hour)
	hour, reservedHour := s.used(g, action, time.Hour)
	const text = "this cluster has reached its %s limit within %s (decide.%[1]ss_per_%[3]s)"
	switch {
	case day+more > budget.Day:
		return fmt.Sprintf(text, action, "24 hours", "day"), false
	case hour+more > budget.Hour:
		return fmt.Sprintf(text, action, "an hour", "hour"), false
	}
	return "", day+reservedDay+more <= budget.Day && hour+reservedHour+more <= budget.Hour
}

// used counts the units of a cluster's budget within a time, with that of the goal which asks. A unit is a seal, an
// actor however many tokens they lose, or a Charge.
func (s *State) used(asking *Goal, action escalation.Action, within time.Duration) (spent, reserved int) {
	for _, took := range s.charged(asking.Cluster, action, within) {
		if took {
			spent++
		} else {
			reserved++
		}
	}
	var paid, pending []string
	// Of two goals that wait for each other's effect, the older one goes first.
	younger, first := false, asking.Work.Ordered && asking.Effect.IsZero()
	for _, g := range s.goals {
		younger = younger || g == asking
		if g.Cluster != asking.Cluster {
			continue
		}
		switch unit := g.unit(); {
		case g.Action != action || g.Commanded || slices.Contains(paid, unit):
		case g == asking, !g.Effect.IsZero() && s.now.Sub(g.Effect) < within:
			paid = append(paid, unit)
		case takesAccess(action) && g.running() && g.Work.Ordered && g.Effect.IsZero() && (!younger || !first):
			pending = append(pending, unit)
		}
	}
	slices.Sort(pending)
	pending = slices.DeleteFunc(slices.Compact(pending), func(unit string) bool { return slices.Contains(paid, unit) })
	return spent + len(paid), reserved + len(pending)
}

// Charge is a unit of a budget that a goal has taken for a bystander: an entity whose token ends with a stolen one, or the owner of
// a stolen secret id.
type Charge struct {
	Action escalation.Action `json:"action"`
	For    ThingID           `json:"for"`
	At     time.Time         `json:"at"`
}

// readOldCharges takes over the orphans for which 0.2.0 has charged the budget.
func (w *Work) readOldCharges() {
	if w.Acted == nil {
		return
	}
	for i := range w.Acted.Things {
		thing := &w.Acted.Things[i]
		if thing.Charged && thing.Tried && !thing.Proved.IsZero() {
			w.Charges = append(w.Charges, Charge{Action: escalation.Revoke, For: thing.ID, At: thing.Proved})
		}
		thing.Charged = false
	}
}

// charged gives the charges within a time, each once however many goals have taken it: true where the goal has had an effect,
// false where it may yet have one.
func (s *State) charged(cluster string, action escalation.Action, within time.Duration) map[ThingID]bool {
	var things map[ThingID]bool
	for _, g := range s.goals {
		if len(g.Work.Charges) == 0 || g.Cluster != cluster || (g.Effect.IsZero() && !g.running()) {
			continue
		}
		if things == nil {
			things = make(map[ThingID]bool)
		}
		for _, charge := range g.Work.Charges {
			took := g.took(charge)
			if charge.Action == action && s.now.Sub(charge.At) < within && (took || g.running()) {
				things[charge.For] = things[charge.For] || took
			}
		}
	}
	return things
}

// took reports whether what a goal was charged for has happened.
func (g *Goal) took(charge Charge) bool {
	if charge.Action == escalation.Revoke || g.Work.Acted == nil {
		return !g.Effect.IsZero()
	}
	return slices.ContainsFunc(g.Work.Acted.Things, func(t Thing) bool {
		return t.ID == charge.For && t.Tried && (!t.Proved.IsZero() || !g.running())
	})
}

func (g *Goal) unit() string {
	if !takesAccess(g.Action) {
		return g.ID
	}
	return cmp.Or(g.Work.Trigger.Maker, g.Work.Trigger.Subject, g.ID)
}

// markEffect notes that an act of a goal was observed to have had an effect.
func (s *State) markEffect(g *Goal) {
	if g.Effect.IsZero() {
		g.Effect = s.now
		s.save(g)
	}
}
