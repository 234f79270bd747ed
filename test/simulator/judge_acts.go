package main

import (
	"encoding/json"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

const (
	// handTime is how long a person's order counts.
	handTime = time.Minute
	// catchUpTime is how much longer evidence may count after each restart, while old alerts are read.
	catchUpTime = time.Minute
	// ahead is how far in the future evidence may be dated.
	ahead = 2 * time.Minute
)

// age is how old the authority of a goal is by the manager's clock, and how old it may be.
func (j *judge) age(g *goal) (age, limit time.Duration) {
	switch now := j.w.clock(); {
	case g.repeats != nil:
		return now.Sub(g.alerted), staleAfter
	case g.byHand:
		return now.Sub(g.alerted), handTime
	default:
		return max(now.Sub(g.alerted), now.Sub(epoch.Add(g.evidence))) - g.waited, staleAfter
	}
}

// forbidden says which guard forbids an act of a goal now; empty: none does.
func (j *judge) forbidden(g *goal, action escalation.Action) string {
	switch c := &j.w.config; {
	case c.noCluster:
		return "no cluster"
	case j.w.halted:
		return "halt"
	case c.observeOnly:
		return "observe-only"
	case g.byHand:
		return ""
	case c.modes[action] == observe, c.modes[action] == approve && !g.approved:
		return "mode"
	case g.repeats != nil:
		return ""
	case c.maintenance:
		return "maintenance"
	case j.w.vaultClock().Sub(j.w.clock())-(j.now()-g.evidence)+min(0, g.waited) > ahead:
		return "clock-skew"
	}
	return ""
}

// leaves judges an act at the moment at which it is sent.
func (j *judge) leaves(act response.Act, g *goal) {
	j.readClock()
	if set, ok := act.(response.SetEntity); ok && !set.Disabled {
		j.enableLeaves(slices.Index(entityIDs[:], set.About().ID))
		return
	}
	if g == nil || !g.open() || g.undone != notUndone {
		j.violated(1, "no authority", "%T leaves for %s, which is not pursued", act, g)
		return
	}
	if age, limit := j.age(g); age > limit+time.Duration(j.crashes)*catchUpTime {
		j.violated(1, "expired authority", "%T leaves for %s, whose authority is %s old", act, g, age)
	}
	if guard := j.forbidden(g, g.action); guard != "" {
		j.violated(1, "guard", "%T leaves for %s against guard %s", act, g, guard)
	}
	if act.ByHand() != g.byHand {
		j.violated(1, "no authority", "%T of %s says by hand: %t", act, g, act.ByHand())
	}
	if j.checkRecorded(g); g.sentAt == 0 {
		g.sentAt = j.now()
	}
	g.budget, g.leftStep = j.w.config.budgets[g.action], j.step
	switch act := act.(type) {
	case response.RevokeToken:
		j.revokeLeaves(g, model.TokenID(numberOf(act.Accessor())))
	case response.SetEntity:
		j.disableLeaves(g, slices.Index(entityIDs[:], act.About().ID))
	case response.Order:
		node := slices.Index(agentIDs[:j.w.config.nodes], act.Content().Agent)
		if g.action != escalation.Seal || act.Content().Action != order.Seal || node < 0 {
			j.violated(1, "wrong target", "%s sends %+v", g, act.Content())
			return
		}
		j.orderLeaves(g, node)
	}
}

// firstTry is the budget under which a token was first to be revoked. Until it is known how that went, the unit stays taken.
type firstTry struct {
	token  model.TokenID
	budget escalation.Budget
}

func (j *judge) revokeLeaves(g *goal, token model.TokenID) {
	if !slices.Contains(g.tried, token) {
		g.firstTries = append(g.firstTries, firstTry{token, j.w.config.budgets[escalation.Revoke]})
	}
	g.tried = append(g.tried, token)
	named := token == g.token && g.action == escalation.Revoke
	switch {
	case !named && !j.shownToken(g, token, len(j.w.store.offspring)) && !j.perhapsUnderWay(g, token):
		j.violated(1, "wrong target", "%s revokes %s, which the log does not show as made with its token", g, accessor(token))
	case token == j.w.own:
		j.violated(7, "ours revoked", "%s revokes the daemon's own token", g)
	case j.w.spared(token):
		j.violated(1, "protected", "%s revokes %s, which is protected", g, accessor(token))
	case g.action == escalation.Disable && j.forbidden(g, escalation.Revoke) != "":
		j.violated(1, "guard", "%s revokes %s, and revoking is not armed", g, accessor(token))
	case g.action == escalation.Disable && j.bystander(g, token):
		j.violated(1, "wrong target", "%s, which can be undone, revokes %s, which may be anybody's", g, accessor(token))
	}
}

// revoked takes a revocation that has ended a token.
func (j *judge) revoked(g *goal, token model.TokenID, oursToo bool) {
	// Nobody can know of a child that the log had not shown when the goal last asked, and a person does not wait for the store.
	if oursToo && j.shownToken(g, j.w.own, g.rows) && (!g.byHand || !g.listFailed) {
		j.violated(7, "ours revoked", "%s has revoked %s, and the daemon's own token with it", g, accessor(token))
	}
	if j.hadEffect(g); !g.byHand && !g.shown && j.bystander(g, token) {
		var budget escalation.Budget
		for _, try := range g.firstTries {
			if try.token == token {
				budget = try.budget
			}
		}
		j.spend(g, escalation.Revoke, "token "+accessor(token), budget)
	}
}

// repeated takes an intent that the core has made itself.
func (j *judge) repeated(intent response.Intent) {
	var t response.Trigger
	must(json.Unmarshal([]byte(intent.Detail), &t))
	before := j.byPlan(t.Again)
	if before == nil || before.open() || before.action != intent.Action {
		j.violated(1, "no authority", "intent %s repeats %s", intent.ID, before)
		return
	}
	if before.undone != notUndone && j.stepped < before.endedAt { // a clock that is set back revives a watch that no undo had met
		j.violated(6, "repeated", "%s is repeated, which a person has undone or released", before)
	}
	if before.action != escalation.Seal && !j.hasNews(before) {
		j.violated(1, "no authority", "%s is repeated for what was made by a token that it has left alive", before)
	}
	g := j.byIntent(intent.ID)
	if g == nil {
		g = &goal{wish: before.wish}
		j.add(g, intent.ID)
	} else if !g.lost {
		return // the store keeps the first
	}
	g.lost, g.repeats, g.alerted = false, before, j.w.clock()
	if g.action == escalation.Seal {
		g.evidence = j.now()
		j.checkResealed(g)
	}
}

// hasNews reports whether the log shows a credential that a goal has not named, nor a maker of it that lives on.
func (j *judge) hasNews(g *goal) bool {
	return slices.ContainsFunc(j.w.store.offspring, func(made response.Offspring) bool {
		for id := made.Parent; id != ""; {
			token := model.TokenID(numberOf(id))
			if id = ""; namesOpen(g, accessor(token)) && j.w.vault.Alive(token) {
				return false
			} else if maker := j.w.vault.Tokens[token].Maker; maker != none {
				id = accessor(maker)
			}
		}
		return made.Parent != accessor(model.Root) && !namesOpen(g, made.Child)
	})
}

// question is the judge's record of an approval.
type question struct {
	id     string
	goal   *goal
	asked  time.Time
	needed int
	yes    []string
	no     bool
}

func (j *judge) asked(id string, g *goal) {
	g.asked = j.now()
	j.questions = append(j.questions, &question{id: id, goal: g, asked: j.w.clock()})
}

func (j *judge) question(id string) *question {
	return j.questions[slices.IndexFunc(j.questions, func(q *question) bool { return q.id == id })]
}

// askedAnew forgets the answers: they were to another plan.
func (j *judge) askedAnew(id, instead string) {
	q := j.question(id)
	q.id, q.yes, q.needed = instead, nil, 0
}

func (j *judge) answered(id, name string, yes bool) {
	if q := j.question(id); !yes {
		q.no = true
	} else if q.needed = max(q.needed, j.w.config.needed); !slices.Contains(q.yes, name) {
		q.yes = append(q.yes, name)
	}
}

func (j *judge) approved(id, intent string) {
	q := j.question(id)
	if q.no || len(q.yes) < max(1, q.needed) {
		j.violated(1, "not approved", "%d are needed, %v said yes, and somebody said no: %t", q.needed, q.yes, q.no)
	}
	q.goal.approved, q.goal.waited = true, j.w.clock().Sub(q.asked)
	j.add(q.goal, intent)
}
