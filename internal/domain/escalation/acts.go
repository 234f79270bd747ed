package escalation

import (
	"cmp"
	"slices"
)

// Act is one response of a decision. Revoke, disable and seal have different targets, and none contains another: a
// decision has each that a rule asks for and the guards allow.
type Act struct {
	Action Action `json:"action"`
	Rule   string `json:"rule"`
	For    int64  `json:"for_s,omitempty"`  // how long an entity is disabled, in seconds
	Asks   bool   `json:"asks,omitempty"`   // nothing but an approval by people holds it back
	Undone string `json:"undone,omitempty"` // why it is only told, though it is decided
}

// Carried reports whether custom-vault carries the act out itself, without asking.
func (a Act) Carried() bool { return !a.Asks && a.Undone == "" }

// Acts are all that the decision takes or asks people about, the lowest first.
func (d Decision) Acts() []Act {
	acts := slices.Clone(d.Also)
	if Carries(d.Action) {
		acts = append(acts, Act{Action: d.Action, Rule: cmp.Or(d.By, d.Rule), Undone: d.Undone})
	}
	if Carries(d.Asks) {
		acts = append(acts, Act{Action: d.Asks, Rule: d.rung(d.Asks).Rule, Asks: true})
	}
	for i := len(d.Also); i < len(acts); i++ {
		if acts[i].Action == Disable {
			acts[i].For = d.For
		}
	}
	slices.SortFunc(acts, func(a, b Act) int { return cmp.Compare(a.Action, b.Action) })
	return acts
}

// Takes reports whether an action is decided, be it the gravest or not.
func (d Decision) Takes(action Action) bool {
	return d.Action == action || slices.ContainsFunc(d.Also, func(a Act) bool { return a.Action == action && !a.Asks })
}

// Only is the decision as far as it is about one of its acts: the authority of one intent, or one question.
func (d Decision) Only(act Act) Decision {
	held := d.HeldOn(act.Action)
	d.For, d.Undone, d.By, d.Also, d.Below = act.For, act.Undone, "", nil, nil
	if act.Asks {
		d.Action, d.Asks, d.Wanted, d.Rule, d.Held, d.Between = Notify, act.Action, act.Action, act.Rule, held, nil
		return d
	}
	if d.Action = act.Action; act.Action < d.Wanted {
		d.By = act.Rule
	}
	return d
}

// HeldActs are the acts that rules ask for and guards hold back, the lowest first.
func (d Decision) HeldActs() []Rung {
	held := slices.Concat(d.Below, d.Between)
	if len(d.Held) > 0 {
		held = append(held, Rung{Action: d.Wanted, Rule: d.Rule, Held: d.Held})
	}
	return held
}

// HeldOn are the guards that hold an action back.
func (d Decision) HeldOn(action Action) []Held { return d.rung(action).Held }

func (d Decision) rung(action Action) Rung {
	for _, rung := range d.HeldActs() {
		if rung.Action == action {
			return rung
		}
	}
	return Rung{}
}
