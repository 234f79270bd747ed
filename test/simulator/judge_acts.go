package main

import (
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
	case g.repeats != nil, g.serves != nil:
		return now.Sub(g.alerted), staleAfter
	case g.byHand:
		return now.Sub(g.alerted), handTime
	default:
		return max(now.Sub(g.alerted), now.Sub(epoch.Add(g.evidence))) - g.waited, staleAfter
	}
}

// mayHavePaused is how long the clock of a goal can have stood still. It stops when Vault is sealed, and runs again when Vault answers.
func (j *judge) mayHavePaused(g *goal) time.Duration {
	if g.action == escalation.Seal || g.sealedAt.IsZero() {
		return 0
	}
	return j.latest.Sub(g.sealedAt)
}

// mustHavePaused is how long the clock of a goal has surely stood still: between answers of Vault that it is sealed.
func (j *judge) mustHavePaused(g *goal) time.Duration {
	if g.byHand || g.sealedSince == 0 {
		return 0
	}
	return j.now() - g.sealedSince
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
	case c.modes[action] == observing, c.modes[action] == approve && !g.approved:
		return "mode"
	case g.repeats != nil, g.serves != nil:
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
	if age, limit := j.age(g); age-j.mayHavePaused(g) > limit+time.Duration(j.crashes)*catchUpTime {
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
	if id := endedBy(act); id != "" {
		g.tried = append(g.tried, id)
	}
	switch act := act.(type) {
	case response.DestroySecretID:
		if j.forbidden(g, escalation.Revoke) != "" {
			j.violated(1, "guard", "%s destroys %s, and revoking is not armed", g, endedBy(act))
		}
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

// endedBy is the accessor of the token or the secret id that a task ends, if it ends one.
func endedBy(task response.Task) string {
	switch task := task.(type) {
	case response.RevokeToken:
		return task.Accessor()
	case response.DestroySecretID:
		return task.SecretID().Accessor
	}
	return ""
}

// partOf takes a goal to disable an entity, which the core has set itself to end a login.
func (j *judge) partOf(said *response.Goal) *goal {
	t := &said.Work.Trigger
	whole := j.byPlan(t.PartOf)
	g := j.byIntent(said.Intent)
	if g == nil {
		g = new(goal)
		j.add(g, said.Intent)
	}
	authorised := whole != nil && !whole.byHand && (whole.open() || said.State == response.StandingHeld)
	if !authorised || said.Action != escalation.Disable {
		j.violated(1, "no authority", "plan %s serves %s", said.ID, whole)
		return g
	}
	g.wish = wish{
		action: escalation.Disable, token: whole.token, entity: numberOf(t.Whom.Entity), lasts: time.Duration(t.Decision.For) * time.Second,
		request: whole.request, evidence: whole.evidence, alerted: said.Started, serves: whole,
	}
	g.inCore, g.lost = true, false
	j.beforeTick() // it is admitted in the tick in which it is set
	return g
}

// checkExpiry judges how long an order may be obeyed.
func (j *judge) checkExpiry(g *goal, content order.Order) {
	age, limit := j.age(g)
	left := max(limit+time.Duration(j.crashes)*catchUpTime-age, handTime-(j.now()-g.beganAt))
	if lasts := content.Expires.Sub(j.w.clock()); lasts > left+time.Second && j.stepped < g.evidence {
		j.violated(1, "order outlives goal", "an order of %s may be obeyed for %s, and its authority ends in %s", g, lasts, left)
	}
}

func (j *judge) revokeLeaves(g *goal, token model.TokenID) {
	j.sent[token] = j.now()
	switch {
	case token == j.w.own:
		j.violated(7, "ours revoked", "%s revokes the daemon's own token", g)
	case j.w.spared(token):
		j.violated(1, "protected", "%s revokes %s, which is protected", g, accessor(token))
	case j.forbidden(g, escalation.Revoke) != "":
		j.violated(1, "guard", "%s revokes %s, and revoking is not armed", g, accessor(token))
	}
}

// repeated takes an intent that the core has made itself.
func (j *judge) repeated(intent response.Intent) {
	before := j.byPlan(triggerOf(intent).Again)
	if before == nil || before.open() || before.action != intent.Action {
		j.violated(1, "no authority", "intent %s repeats %s", intent.ID, before)
		return
	}
	g := j.byIntent(intent.ID)
	if g == nil {
		g = &goal{wish: before.wish}
		j.add(g, intent.ID)
	} else if !g.lost {
		return // the store keeps the first
	}
	if before.undone != notUndone && j.stepped < before.endedAt { // a clock that is set back revives a watch that no undo had met
		j.violated(6, "repeated", "%s is repeated, which a person has undone or released", before)
	}
	g.lost, g.repeats, g.alerted = false, before, j.w.clock()
	if g.action == escalation.Seal {
		g.evidence = j.now()
		j.checkResealed(g)
	}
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

// askedAgain takes the question that follows an approved goal which has ended unsent.
func (j *judge) askedAgain(id, next string) {
	q := j.question(id)
	if q.goal.effectAt > 0 {
		j.violated(1, "asked again", "%s has had an effect, and people are told that nothing was sent", q.goal)
	}
	again := &goal{wish: q.goal.wish}
	again.approved = false
	q.goal.askedAgain = true
	j.questions = append(j.questions, &question{id: next, goal: again, asked: q.asked})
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
