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
	const text = "the configuration allows no further %s at this cluster within %s (decide.%[1]ss_per_%[3]s)"
	switch {
	case day+more > budget.Day:
		return fmt.Sprintf(text, action, "24 hours", "day"), false
	case hour+more > budget.Hour:
		return fmt.Sprintf(text, action, "an hour", "hour"), false
	}
	return "", day+reservedDay+more <= budget.Day && hour+reservedHour+more <= budget.Hour
}

// used counts the units of a cluster's budget within a time, with that of the goal which asks. A unit is a seal, an
// actor however many tokens they lose, or an orphan that may be somebody else's.
func (s *State) used(asking *Goal, action escalation.Action, within time.Duration) (spent, reserved int) {
	if action == escalation.Revoke {
		for _, gone := range s.charged(asking.Cluster, within) {
			if gone {
				spent++
			} else {
				reserved++
			}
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

// charged names the tokens that cost a unit of their own, each once however many goals are about it: true where it is gone,
// false where it is about to go.
func (s *State) charged(cluster string, within time.Duration) map[string]bool {
	tokens := make(map[string]bool)
	for _, g := range s.goals {
		if g.Cluster != cluster || g.Work.Acted == nil {
			continue
		}
		for _, thing := range g.Work.Acted.Things {
			gone := thing.Tried && !thing.Proved.IsZero() && s.now.Sub(thing.Proved) < within
			if thing.Charged && (gone || thing.Proved.IsZero() && g.running()) {
				tokens[thing.Name] = tokens[thing.Name] || gone
			}
		}
	}
	return tokens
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
