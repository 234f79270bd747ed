package main

import (
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// logPatience is how long an operator's order waits for the audit log to catch up.
const logPatience = 10 * time.Second

// excuses are the true reasons that a goal has met, while it was open, not to be met.
type excuses struct {
	timeUp     bool
	guarded    bool
	overBudget bool
	spared     bool // its response could have touched a protected token or entity
	refused    bool // something that a person has to mend; it ends only a person's order
	outOfReach bool // something works that no act of this goal can end, or may
}

// beforeTick notes what the guards would say now.
func (j *judge) beforeTick() {
	j.readClock()
	for _, g := range j.goals {
		if !g.open() {
			continue
		}
		if now := j.w.clock(); now.Before(g.began) { // the clock was set back
			g.began = now
		}
		age, limit := j.age(g)
		clockWasSet := j.stepped > g.evidence || (g.beganAt > 0 && j.stepped > g.beganAt)
		g.timeUp = g.timeUp || age-j.mustHavePaused(g) >= limit || clockWasSet
		g.guarded = g.guarded || j.forbidden(g, g.action) != "" || g.byRule() && j.datedAhead(g)
		if g.action == escalation.Seal {
			j.excuseSeal(g)
		} else {
			if g.sealedAt.IsZero() && j.seemsSealed() {
				g.sealedAt = j.w.clock()
			}
			g.spared = g.spared || j.mayBeSpared(g)
			g.outOfReach = g.outOfReach || j.forbidden(g, escalation.Revoke) != "" || j.mayNotEndLogin(g)
		}
	}
}

// seemsSealed reports whether an outage can be taken for a seal. After the clock is set back, an old seal looks like a later one.
func (j *judge) seemsSealed() bool {
	return j.anyOpen(escalation.Seal) || slices.ContainsFunc(j.w.vault.Nodes, isClosed) || (j.stepped > 0 && j.cluster.lastClosing > 0)
}

func (j *judge) datedAhead(g *goal) bool {
	now, waited := j.w.clock(), g.waited+time.Duration(j.crashes)*catchUpTime
	return max(g.alerted.Sub(now), epoch.Add(g.evidence).Sub(now))+waited > ahead
}

// learn notes the excuses in an answer.
func (g *goal) learn(fact response.Fact) {
	var problem response.Problem
	switch f := fact.(type) {
	case response.CredentialSeen:
		problem = f.Problem
	case response.EntitySeen:
		problem = f.Problem
	case response.Revoked:
		problem = f.Problem
	case response.EntitySet:
		problem = f.Problem
	case response.Delivered:
		g.refused = g.refused || f.Receipt.Delivery == response.Refused && !f.Receipt.Retry
	case response.Traced:
		g.refused = g.refused || f.Problem.Text != ""
	}
	g.refused = g.refused || problem.Lasts != response.Passing
}

// mayBeSpared reports whether a goal's account is protected, or is the one with which the daemon's token was made.
func (j *judge) mayBeSpared(g *goal) bool {
	w := j.w
	account := w.tokens[g.token].account
	if account == none {
		return true
	}
	protectedRole := w.config.protected[app] && slices.ContainsFunc(w.credentials, func(o origin) bool {
		return o.account == account && o.maker != model.Root
	})
	carried := w.vault.Tokens[w.own].Entity
	carriesOurs := carried != none && w.anySource(w.token(g.token), func(p possession) bool { return w.entityBehind(p) == carried })
	return w.config.protected[account] || protectedRole || w.tokens[w.own].account == account || carriesOurs
}

// mayNotEndLogin reports whether a goal has to end a login, and the mode or the budget of disables forbids that.
func (j *judge) mayNotEndLogin(g *goal) bool {
	if !g.byHand && j.w.config.modes[escalation.Disable] == armed && !j.mayBeSpent(g, escalation.Disable) {
		return false
	}
	return len(j.w.possessions(func(p possession) bool { return p.kind == aCredential && j.concerns(g, p) })) > 0
}

// concerns reports whether a goal may have to deal with a possession.
func (j *judge) concerns(g *goal, p possession) bool {
	account := j.w.tokens[g.token].account
	accused := account != none && j.accused[account] && p.account == account
	return accused || j.answersFor(g, p) || j.isBelowTarget(g, p) || j.isOfTheftAbove(g, p)
}

// isOfTheftAbove reports whether the attacker has a possession by another theft: that of a credential from which the goal's token
// comes. The log shows one attacker there, and no two thefts.
func (j *judge) isOfTheftAbove(g *goal, p possession) bool {
	if g.byHand || g.action != escalation.Revoke || p.theft == nil {
		return false
	}
	return j.w.anySource(j.w.token(g.token), func(source possession) bool { return source.theft == p.theft })
}

// hasLeftovers reports whether there is something of a goal's attacker that the manual says no response can end.
func (j *judge) hasLeftovers(g *goal) bool {
	return len(j.w.possessions(func(p possession) bool { return j.concerns(g, p) && j.cannotBeEnded(g, p) })) > 0
}

func (j *judge) cannotBeEnded(g *goal, p possession) bool {
	v := &j.w.vault
	if g.byHand && g.lasts > 0 && p.maker != none { // a precaution only lists
		return true
	}
	old := g.evidence-p.at >= settleTime
	if g.byHand { // an order has no time by Vault's clock
		old = g.ordered.Sub(epoch.Add(p.at)) >= settleTime
	}
	if g.action == escalation.Disable && p.maker != none && (old || (g.byHand && !p.byAttacker)) { // it may be the owner's, and is listed
		return true
	}
	if !g.byHand && j.theftOf(g) == nil && p.maker != none { // in a false alert nothing tells the owner from an attacker
		return true
	}
	switch p.kind {
	case aToken:
		t := &v.Tokens[p.index]
		seemsAlive := t.Expires > g.beganAt || j.stepped > 0 || j.w.log.requests[p.request].Spec.Wrapped
		return t.Long || (t.Batch && seemsAlive)
	case aCredential:
		logged := j.w.pick(0, func(id model.TokenID) bool {
			return v.Tokens[id].Credential == p.index && j.w.log.requests[v.Tokens[id].Request].read > 0
		})
		if v.Entities[j.w.entityBehind(p)].Role { // without its making, a secret id looks like another one with blanks, and is listed
			return logged != none && j.w.log.requests[p.request].lost
		}
		return logged == none // only a login shows a user's entity
	default:
		return g.action == escalation.Disable
	}
}

func (j *judge) ended(g *goal, told response.Standing) {
	if !g.open() {
		j.violated(3, "ends twice", "%s ends as %s, and was %s before", g, told.State, g.ending)
	}
	if g.told, g.ending, g.endedAt = told, told.Ending, j.now(); told.State == response.StandingHeld {
		g.ending = held
	}
	unexcused := (g.ending == response.Withdrawn || g.ending == held) && !j.excused(g)
	g.owesQuestion = unexcused && j.hasOutgrownApproval(g)
	switch {
	case !slices.Contains(endings[:], g.ending):
		j.violated(3, "no ending", "%s ends as %q", g, g.ending)
	case g.ending == response.Expired && !g.timeUp:
		j.violated(3, "expires early", "%s expires while its authority counts", g)
	case unexcused && !g.owesQuestion:
		j.violated(3, "given up", "%s is %s without a true reason: %s %v", g, g.ending, told.Reason, told.Nodes)
	}
	if j.checkStanding(g); g.ending == held {
		return
	}
	if g.action == escalation.Seal {
		j.checkSeal(g)
	} else {
		j.checkAccess(g)
	}
}

func (j *judge) excused(g *goal) bool {
	switch {
	case g.timeUp, g.guarded, g.overBudget, g.spared, g.outOfReach, g.byHand && g.refused, g.undone != notUndone:
		return true
	case g.action == escalation.Seal:
	case g.action == escalation.Disable && g.entity == none, j.hasLeftovers(g), j.hasSettledIn(g), j.isUnlogged(j.w.token(g.token)):
		return true
	case j.hasLoginGivenBack(g):
		return true
	case g.byHand && j.now()-g.beganAt >= logPatience && listsText(g, incompleteList):
		return true
	case slices.ContainsFunc(j.goals, func(part *goal) bool { return part.serves == g && part.ending != response.Met }):
		return true // that one is judged
	case g.action == escalation.Disable: // a person may have enabled it
		e := &j.entities[g.entity]
		return e.written >= g.evidence || e.undone >= g.evidence || j.stepped > 0 && e.written+e.undone > 0
	}
	return false
}

// hasOutgrownApproval reports whether the log has shown a token that may be a bystander's and may end with the stolen one, after people
// were asked.
func (j *judge) hasOutgrownApproval(g *goal) bool {
	w := j.w
	if !g.approved || g.action != escalation.Revoke || g.effectAt > 0 {
		return false
	}
	return len(w.possessions(func(p possession) bool {
		request := w.log.requests[p.request]
		isNews := p.kind == aToken && request != nil && request.read > g.asked
		mayBeOwners := !p.byAttacker || w.setup.has(sharedAddress)
		return isNews && mayBeOwners && w.anySource(p, func(source possession) bool { return j.concerns(g, source) })
	})) > 0
}

// hasLoginGivenBack reports whether a goal has to end a password whose entity a person has enabled since the evidence. Invariant 6
// forbids it to disable that entity again.
func (j *judge) hasLoginGivenBack(g *goal) bool {
	return len(j.w.possessions(func(p possession) bool {
		if p.kind != aCredential || !j.concerns(g, p) || j.w.vault.Entities[j.w.entityBehind(p)].Role {
			return false
		}
		e := &j.entities[j.w.entityBehind(p)]
		undated := j.stepped > 0 && e.written+e.undone > 0
		return e.undone >= g.evidence || e.written >= g.evidence || undated
	})) > 0
}

// checkProgress judges the goals that are still open long after the last fault.
func (j *judge) checkProgress() {
	v := &j.w.vault
	serves := v.Leader != none && slices.Contains(v.Nodes[:j.w.config.nodes], model.NodeUnsealed)
	for _, g := range j.goals {
		switch {
		case !g.open(), j.now()-g.beganAt < grace && g.beganAt > 0:
		case g.action == escalation.Seal && !j.closable(), g.action != escalation.Seal && !serves:
		default:
			j.violated(3, "not met", "%s is still open %s after the last fault", g, j.now()-j.calmSince)
		}
	}
}

// checkEnd judges the world when every goal and every hold has had its time.
func (j *judge) checkEnd() {
	for _, g := range j.goals {
		if !g.lost && g.endEvents != 1 {
			j.violated(3, "one event", "%s has %d events about its end", g, g.endEvents)
		}
		if g.owesQuestion && !g.askedAgain {
			j.violated(3, "not asked again", "%s has outgrown its approval, and no new question follows", g)
		}
	}
	j.checkNobodyLockedOut()
	j.checkLedger()
}
