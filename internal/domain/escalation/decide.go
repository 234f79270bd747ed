package escalation

import (
	"slices"

	"custom-vault/internal/domain/observe"
)

// Decide lets every rule look, and takes the highest action that one asks for and all guards allow. If all acts are
// held back, they become a notification that says so.
func Decide(rules *RuleSet, in Input) Decision {
	l := rules.review(in)
	defer evaluators.Put(l.evaluator)
	d := Decision{Rule: "none", Severity: in.Alert.Rule.Level, Found: l.found, Problems: l.problems}
	for _, m := range l.matched {
		d.Matched = append(d.Matched, m.Name)
		switch {
		case m.rests:
			d.Rested = append(d.Rested, m.Name)
		case m.Cooldown > 0:
			d.Cooling = append(d.Cooling, m.Name)
		}
	}
	d.Besides, d.Silence = l.besides(), l.silence(in)
	taken, held, asks := l.act(in)
	wanted := l.gravest(func(a asking) bool {
		return !a.rests || taken != nil && a.Action == taken.Action || asks != Record && a.Action == asks
	})
	if wanted == nil {
		return d
	}
	d.Wanted, d.Rule, d.Severity, d.Alone = wanted.Action, wanted.Name, wanted.severity, wanted.Alone
	d.ByLevel = wanted.Severity == 0
	d.addText(l, wanted)
	d.Action, d.Asks = min(d.Wanted, Notify), asks
	if taken != nil {
		d.Action, d.For, d.Undone = taken.Action, int64(taken.For.Seconds()), in.State.undone(taken.Action)
		if taken.Action < wanted.Action {
			d.By = taken.Name
			d.addText(l, taken)
		}
	}
	if asks == Disable {
		d.For = int64(l.by(asks)[0].For.Seconds())
	}
	for _, rung := range held {
		switch {
		case rung.Action == d.Wanted:
			d.Held = rung.Held
		case rung.Action < d.Wanted:
			d.Between = append(d.Between, rung)
		}
	}
	return d
}

// besides are the reasons of the gravest rule that has found something itself. They stand where Wazuh's rule is wrong.
func (l *review) besides() []string {
	found := l.gravest(func(a asking) bool { return a.Severity != 0 && a.Action >= Notify && !a.rests })
	if found == nil {
		return nil
	}
	var d Decision
	if d.addText(l, found); len(d.Reasons) == 0 {
		return []string{"rule " + found.Name + " asks for a look at it"}
	}
	return d.Reasons
}

// addText adds the reasons, the evidence and the references of a rule.
func (d *Decision) addText(l *review, a *asking) {
	d.References = append(d.References, a.References...)
	for _, reason := range a.reasons {
		d.Reasons = append(d.Reasons, reason.fill(l.evaluator))
	}
	if a.instead != "" {
		d.Reasons = append(d.Reasons, a.instead)
	}
	for _, evidence := range a.evidence {
		d.Evidence = append(d.Evidence, evidence.fill(l.evaluator))
	}
}

// act finds the highest act that guards allow, and tells which of the higher ones are held back, the lowest first. Of
// several rules that ask for one act the gravest is taken for which no guard holds. asks is the highest act that waits
// for nothing but people's approval; Record: none.
func (l *review) act(in Input) (taken *asking, held []Rung, asks Action) {
	for action := Seal; action > Notify; action-- {
		var rung *Rung
		for _, a := range l.by(action) {
			in.Asking = l.asking(a, in)
			guards := carryOverHolds(heldBy(in, action, deciding), in.Again.heldOn(action))
			if len(guards) == 0 {
				return a, held, asks
			}
			if people := asks == Record && in.asksPeople(action, guards); people || rung == nil {
				rung = &Rung{Action: action, Rule: a.Name, Held: guards}
				if people {
					asks = action
				}
			}
		}
		if rung != nil {
			held = append([]Rung{*rung}, held...)
		}
	}
	return nil, held, asks
}

// by are the rules that ask for an action, the gravest first.
func (l *review) by(action Action) []*asking {
	var asked []*asking
	for i := range l.matched {
		if l.matched[i].Action == action {
			asked = append(asked, &l.matched[i])
		}
	}
	slices.SortStableFunc(asked, func(a, b *asking) int { return b.severity - a.severity })
	return asked
}

func (l *review) asking(a *asking, in Input) *Asking {
	return &Asking{
		Rule: a.Name, Alone: a.Alone, Cooldown: a.Cooldown, Found: l.found, Around: l.around,
		Acted: l.cools(*a, in, func(asked observe.Asked) bool { return asked.Act != "" && !otherToken(asked, in) }), Repeats: l.repeats(a.Action, in),
	}
}

// gravest finds the rule that asks for the highest action; among equals the graver, then the earlier one.
func (l *review) gravest(of func(asking) bool) *asking {
	var gravest *asking
	for i := range l.matched {
		a := &l.matched[i]
		if of(*a) && (gravest == nil || a.Action > gravest.Action || a.Action == gravest.Action && a.severity > gravest.severity) {
			gravest = a
		}
	}
	return gravest
}

// heldOn are the guards that held an action back then.
func (d *Decision) heldOn(action Action) []Held {
	if d == nil {
		return nil
	}
	if action == d.Wanted {
		return d.Held
	}
	for _, rung := range d.Between {
		if rung.Action == action {
			return rung.Held
		}
	}
	return nil
}

// HeldBack names the guard that holds the act back which the decision comes down to; empty: none does. A higher act may
// be held back all the same.
func (d Decision) HeldBack() string {
	if held := d.heldOn(d.Action); len(held) > 0 {
		return held[0].Guard
	}
	return ""
}

// Carries reports whether an action is an act, which is carried out, and more than a message.
func Carries(action Action) bool { return action > Notify }

// Carried reports whether custom-vault carries the decision out itself.
func (d Decision) Carried() bool { return Carries(d.Action) && d.Undone == "" }

// NoResponder stands in place of a guard where an act is decided, and custom-vault has no way to carry it out.
const NoResponder = "no-responder"

// undone says why custom-vault cannot carry out an act; empty: it can.
func (s State) undone(action Action) string {
	if action != Revoke && action != Disable || s.NoResponder == "" {
		return ""
	}
	return s.NoResponder + ": do it by hand"
}
