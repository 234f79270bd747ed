package escalation

import (
	"slices"
	"strings"
)

// Guard is one reason not to act. Holds must be pure, must hold when it cannot tell, and is asked only about actions
// above Notify. It formats a reason only if it holds.
type Guard struct {
	Name  string
	Holds func(in Input, action Action) (reason string, held bool)
	When  When
	What  string // when it holds, for enrich texts and docs/guards.md
	Do    string // what an operator can do then
}

// ByHand is the advice of most guards.
const ByHand = "if the attack continues, contain it manually: vault token revoke -accessor ACCESSOR, or vault operator seal"

// When says when a guard is asked.
type When int

const (
	// deciding: what the guard looks at is settled with the decision, or is looked at again in the plan's transaction.
	deciding When = iota
	// ordering: when deciding, and again before each order that leaves, under the configuration of that moment. Of the
	// alert there are then its agent, location, kind, node and times; identity and observations are not there.
	ordering
)

// Guards returns a copy of the table of guards.
func Guards() []Guard { return slices.Clone(guards) }

// guards is the table of guards, in the order in which events list them. A guard is a file guard_NAME.go and a row
// here: decisions, explanations, rule tests, the metric held_total, enrich texts and docs/guards.md follow from it.
var guards = []Guard{
	observeOnlyGuard(),
	modeGuard(),
	unacceptedGuard(),
	haltGuard(),
	notArmedNodeGuard(),
	foreignAgentGuard(),
	foreignSourceGuard(),
	noSourcesGuard(),
	maintenanceGuard(),
	newConfigurationGuard(),
	staleGuard(),
	clockSkewGuard(),
	beforeStartGuard(),
	movedOnGuard(),
	drillGuard(),
	refutedGuard(),
	incompleteGuard(),
	noActorGuard(),
	unsureGuard(),
	ourOwnGuard(),
	protectedGuard(),
	ownUnknownGuard(),
	planRunningGuard(),
	budgetGuard(),
	corroborationGuard(),
	cooldownGuard(),
}

// StillHeld asks the guards that can change their mind, right before an order leaves.
func StillHeld(in Input, action Action) []Held { return heldBy(in, action, ordering) }

// HeldFromPeople asks the guards that hold even what a person orders. A drill does no harm: it may leave where nothing
// else may.
func HeldFromPeople(state State, action Action) []Held {
	var held []Held
	in := Input{State: state}
	if reason, holds := holdHalt(in, action); holds {
		held = append(held, Held{"halt", reason})
	}
	if reason, holds := holdObserveOnly(in, action); holds && action != Drill {
		held = append(held, Held{"observe-only", reason})
	}
	return held
}

// heldBy asks the guards from a time on.
func heldBy(in Input, action Action, from When) []Held {
	var held []Held
	for _, guard := range guards {
		if guard.When < from {
			continue
		}
		if reason, holds := guard.Holds(in, action); holds {
			held = append(held, Held{Guard: guard.Name, Reason: reason})
		}
	}
	return held
}

// atFirst begins the reason of a guard that has held only when the alert was first decided.
const atFirst = "when this was first decided: "

// carryOverHolds adds the guards that held an act back before, though they would not now. Somebody may have lifted the
// halt file, or armed the action, because he knows what has happened. To learn later who it was is no reason to act
// after all. That goes for what is asked again before an order; the other guards look at what is found out about the
// alert. What a response had taken of the budget was given back if it failed.
func carryOverHolds(held, before []Held) []Held {
	underWay := slices.ContainsFunc(before, func(h Held) bool { return h.Guard == planRunning })
	for _, guard := range guards {
		if underWay && guard.Name == budget {
			continue
		}
		named := func(h Held) bool { return h.Guard == guard.Name }
		i := slices.IndexFunc(before, named)
		if guard.When == ordering && i >= 0 && !slices.ContainsFunc(held, named) {
			held = append(held, Held{Guard: guard.Name, Reason: atFirst + strings.TrimPrefix(before[i].Reason, atFirst)})
		}
	}
	return held
}
