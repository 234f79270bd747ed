package main

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

const day = 24 * time.Hour

// spending is a true effect that costs a unit of a budget: an outage, or an actor.
type spending struct {
	goal   *goal
	action escalation.Action
	unit   string
	at     time.Time
}

// hadEffect takes an act that has really changed Vault.
func (j *judge) hadEffect(g *goal) {
	first := g.effectAt == 0
	if g.effectAt = j.now(); first && g.byRule() {
		j.spend(g, g.action, j.unitOf(g), g.budget)
	}
}

func (j *judge) unitOf(g *goal) string {
	if g.action == escalation.Seal {
		return "outage after " + j.cluster.lastOpened.String() // several goals may share one
	}
	if g.serves != nil && g.lasts > 0 {
		return entityIDs[g.entity]
	}
	token := g.token                                                         // all users that one attacker has made cost one unit
	for j.w.entityOf(token) == "" && j.w.vault.Tokens[token].Maker != none { // an orphan may share the unit of its maker
		token = j.w.vault.Tokens[token].Maker
	}
	return j.w.subjectOf(token)
}

// subjectOf names the actor behind a token: its entity, or else the token itself.
func (w *world) subjectOf(token model.TokenID) string {
	return cmp.Or(w.entityOf(token), accessor(token))
}

// narrowestUnit is what a goal costs if it shares its unit with as few others as possible.
func (j *judge) narrowestUnit(g *goal) string {
	switch {
	case g.action == escalation.Seal, g.serves != nil && g.lasts == 0:
		return g.intent
	case g.entity == none && j.crashes > 0: // a new process may not know the maker of an orphan
		return g.intent
	case g.action == escalation.Disable && g.entity != none:
		return entityIDs[g.entity]
	}
	return j.w.subjectOf(g.token)
}

func (j *judge) spend(g *goal, action escalation.Action, unit string, budget escalation.Budget) {
	exceeds := func(within time.Duration, most int) bool {
		var units []string
		for _, s := range j.spent {
			if s.action == action && j.latest.Sub(j.dated(s)) < within && j.observed(s, g) && !slices.Contains(units, s.unit) {
				units = append(units, s.unit)
			}
		}
		return !slices.Contains(units, unit) && len(units) >= most
	}
	j.readClock()
	// A goal that has paid goes on, also under a smaller budget.
	if g.charged.IsZero() && (exceeds(time.Hour, budget.Hour) || exceeds(day, budget.Day)) {
		j.violated(4, "budget exceeded", "%s takes %s, beyond the budget %+v", g, unit, budget)
	}
	j.spent = append(j.spent, spending{g, action, unit, j.w.clock()})
}

// dated is the earliest date that the manager can have given an effect. It has only its own clock.
func (j *judge) dated(s spending) time.Time {
	at := s.at
	if charged := s.goal.charged; !charged.IsZero() && charged.Before(at) {
		at = charged
	}
	if j.stepped >= s.goal.beganAt && s.goal.began.Before(at) {
		at = s.goal.began
	}
	return at
}

// observed reports whether the manager had seen an effect when the last act of a goal left, or was still looking for it.
func (j *judge) observed(s spending, g *goal) bool {
	seen := !s.goal.charged.IsZero() && s.goal.chargedStep < g.leftStep
	return seen || s.goal.open() && s.action != escalation.Seal // an outage that is over cannot be seen any more
}

// checkCharge judges Plan.Effect, by which budgets and cooldowns go, and a budget that is given as a reason.
func (j *judge) checkCharge(g *goal, said *response.Goal) {
	if !said.Effect.IsZero() && g.charged.IsZero() {
		if g.charged, g.chargedStep = said.Effect, j.step; !j.mayHaveHadEffect(g) {
			j.violated(4, "no effect", "%s is charged, and none of its acts can have had an effect", g)
		}
	}
	if !g.overBudget && strings.Contains(said.Work.Stopped, g.action.String()+"s_per_") { // the key of the configuration
		if g.overBudget = true; !j.mayBeSpent(g, g.action) {
			j.violated(4, "budget not spent", "%s is held by a budget that has room: %s", g, said.Work.Stopped)
		}
	}
}

// mayHaveHadEffect: where an act may have arrived and its target has changed, nobody can tell who changed it.
func (j *judge) mayHaveHadEffect(g *goal) bool {
	switch {
	case g.effectAt > 0, slices.ContainsFunc(g.tried, func(id string) bool { return !j.lives(id, numberOf(id)) }):
		return true
	case slices.ContainsFunc(j.goals, func(part *goal) bool { return part.serves == g && j.mayHaveHadEffect(part) }):
		return true
	case g.unsure == 0:
		return false
	case g.action == escalation.Seal:
		return j.cluster.lastClosing >= g.beganAt || slices.ContainsFunc(g.nodes[:], func(n nodeLog) bool { return n.unreachable })
	}
	return g.entity != none && j.entities[g.entity].since >= g.beganAt
}

// mayBeSpent reports whether what is charged can leave no room for a goal.
func (j *judge) mayBeSpent(g *goal, action escalation.Action) bool {
	full := func(within time.Duration, most int) bool {
		units := map[string]bool{}
		for _, other := range j.goals {
			if other.byHand || (!other.open() && j.w.clock().Sub(other.charged) >= within) {
				continue
			}
			for _, id := range other.tried { // a stolen secret id costs as much as a disable
				if action == escalation.Disable && id == credentialName(numberOf(id)) {
					units[id] = true
				}
			}
			counts := !other.charged.IsZero() || other.effectAt > 0 || action != g.action
			if other != g && other.byRule() && other.action == action && counts {
				units[j.narrowestUnit(other)] = true
			}
		}
		if action == g.action {
			delete(units, j.narrowestUnit(g))
		}
		return len(units) >= most
	}
	budget := j.w.config.budgets[action]
	return full(time.Hour, budget.Hour) || full(day, budget.Day)
}
