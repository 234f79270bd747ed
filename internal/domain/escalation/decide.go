package escalation

import (
	"slices"

	"custom-vault/internal/domain/observe"
)

// Decide lets every rule look, and takes each act that one asks for and all guards allow. If all acts are held back, they
// become a notification that says so, unless nothing but a refuted claim is behind them.
func Decide(rules *RuleSet, in Input) Decision {
	d := decideByRules(rules, in)
	if used := in.Alert.UsedDecoy(); used != nil {
		d.pageForDecoy(used)
	}
	return d
}

func decideByRules(rules *RuleSet, in Input) Decision {
	l := rules.review(&in)
	defer evaluators.Put(l.evaluator)
	d := Decision{Rule: "none", Severity: in.Alert.Rule.Level, Found: l.found, InSession: l.own, Problems: l.problems}
	for _, m := range l.matched {
		d.Matched = append(d.Matched, m.Name)
		if m.onFindings {
			d.ByFindings = append(d.ByFindings, m.Name)
		}
		if m.Implies != "" && !slices.Contains(d.Implies, m.Implies) {
			d.Implies = append(d.Implies, m.Implies)
		}
		switch {
		case m.rests:
			d.Rested = append(d.Rested, m.Name)
		case m.Cooldown > 0 && !m.misled:
			d.Cooling = append(d.Cooling, m.Name)
		}
	}
	d.Besides, d.Silence = l.besides(), l.silence(&in)
	if len(l.matched) == 0 {
		return d
	}
	acts, held := l.acts(in)
	wanted := l.gravest(func(a asking) bool {
		return !a.rests || slices.ContainsFunc(acts, func(act Act) bool { return act.Action == a.Action })
	})
	if wanted == nil {
		return d
	}
	d.Wanted, d.Rule, d.Severity, d.Alone = wanted.Action, wanted.Name, wanted.severity, wanted.Alone
	d.ByLevel = wanted.Severity == 0
	d.addText(l, wanted)
	d.Action = min(d.Wanted, Notify)
	if wanted.misled && l.gravest(func(a asking) bool { return a.Action >= Notify && !a.rests && !a.misled }) == nil {
		d.Action = min(d.Action, Watch)
	}
	for _, act := range slices.Backward(acts) {
		if act.Action < d.Wanted {
			d.addText(l, l.gravest(func(a asking) bool { return a.Name == act.Rule }))
		}
		d.add(act)
	}
	for _, rung := range held {
		switch {
		case rung.Action == d.Wanted:
			d.Held = rung.Held
		case rung.Action < d.Action:
			d.Below = append(d.Below, rung)
		case rung.Action < d.Wanted:
			d.Between = append(d.Between, rung)
		}
	}
	return d
}

// add enters an act that is lower than all before it.
func (d *Decision) add(act Act) {
	switch {
	case Carries(d.Action), act.Asks && d.Asks != Record:
		d.Also = slices.Insert(d.Also, 0, act)
		return
	case act.Asks:
		d.Asks = act.Action
	default:
		if d.Action, d.Undone = act.Action, act.Undone; act.Action < d.Wanted {
			d.By = act.Rule
		}
	}
	d.For = max(d.For, act.For)
}

// besides are the reasons of the gravest rule that has found something itself. They stand where Wazuh's rule is wrong.
func (l *review) besides() []string {
	found := l.gravest(func(a asking) bool { return a.Severity != 0 && a.Action >= Notify && !a.rests && !a.misled })
	if found == nil {
		return nil
	}
	var d Decision
	if d.addText(l, found); len(d.Reasons) == 0 {
		return []string{"rule " + found.Name + " asks for a review"}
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

// acts finds the acts that guards allow or leave to people, and those that they hold back, each the lowest first.
func (l *review) acts(in Input) (acts []Act, held []Rung) {
	for action := Revoke; action <= Seal; action++ {
		act, rung := l.act(in, action)
		if act != nil {
			acts = append(acts, *act)
		}
		if rung != nil && (act == nil || act.Asks) {
			held = append(held, *rung)
		}
	}
	return acts, held
}

// act takes the gravest of the rules that ask for an action and that nothing holds back, or nothing but people. An entity
// is disabled for the longest time that one of them asks for. rung is what holds that rule back, or else the gravest.
func (l *review) act(in Input, action Action) (act *Act, rung *Rung) {
	for _, a := range l.by(action) {
		in.Asking = l.asking(a, in)
		holds := heldBy(in, action, deciding)
		if in.Again != nil {
			holds = carryOverHolds(holds, in.Again.HeldOn(action))
		}
		asks := in.asksPeople(action, holds)
		allowed := asks || len(holds) == 0
		if act == nil && (allowed || rung == nil) {
			rung = &Rung{Action: action, Rule: a.Name, Held: holds}
		}
		if !allowed {
			continue
		}
		if act == nil {
			act = &Act{Action: action, Rule: a.Name, Asks: asks, Undone: in.State.undone(action)}
		}
		act.For = max(act.For, int64(a.For.Seconds()))
	}
	return act, rung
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

// HeldBack names the guard that holds the act back which the decision comes down to; empty: none does. A higher act may
// be held back all the same.
func (d Decision) HeldBack() string {
	if held := d.HeldOn(d.Action); len(held) > 0 {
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
