package main

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// excuses are the true reasons that a goal has met, while it was open, not to be met.
type excuses struct {
	timeUp     bool
	guarded    bool
	overBudget bool
	spared     bool // a driver has said so of one of its targets
	refused    bool // something that a person has to mend; it ends only a person's order
	outOfReach bool // something works that no act of this goal can end, or may
	doubtful   int  // live tokens of its family that may be somebody else's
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
		g.timeUp = g.timeUp || age >= limit || j.stepped > g.evidence
		g.guarded = g.guarded || j.forbidden(g, g.action) != "" || g.byRule() && j.datedAhead(g)
		if g.action == escalation.Seal {
			j.excuseSeal(g)
		}
		g.outOfReach = g.outOfReach || g.doubtful > 0 && (g.action == escalation.Disable || !g.byHand && j.mayBeSpent(g, g.doubtful))
	}
}

func (j *judge) datedAhead(g *goal) bool {
	now, waited := j.w.clock(), g.waited+time.Duration(j.crashes)*catchUpTime
	return max(g.alerted.Sub(now), epoch.Add(g.evidence).Sub(now))+waited > ahead
}

// learn notes the excuses in an answer.
func (g *goal) learn(j *judge, fact response.Fact) {
	var problem response.Problem
	switch f := fact.(type) {
	case response.CredentialSeen:
		problem, g.spared = f.Problem, g.spared || f.Spared != ""
	case response.EntitySeen:
		problem, g.spared = f.Problem, g.spared || f.Spared != ""
	case response.Revoked:
		problem = f.Problem
	case response.EntitySet:
		problem = f.Problem
	case response.Delivered:
		g.refused = g.refused || f.Receipt.Delivery == response.Refused && !f.Receipt.Retry
	case response.OffspringListed:
		g.refused, g.spared = g.refused || f.Problem.Text != "", g.spared || len(f.Ours) > 0
		g.outOfReach = g.outOfReach || j.outOfReach(g, f.All)
	}
	g.refused = g.refused || problem.Lasts != response.Passing
}

// outOfReach reports whether a goal cannot, or may not, end all of some offspring. It also counts the doubtful tokens.
func (j *judge) outOfReach(g *goal, offspring []response.Offspring) bool {
	doubtful, v := 0, &j.w.vault
	for _, made := range offspring {
		switch n := numberOf(made.Child); {
		case made.Lease:
			if g.action == escalation.Disable && v.LeaseWorks(n) {
				return true
			}
		case !made.Expires.IsZero():
			if v.Alive(model.TokenID(n)) || made.Expires.After(j.w.clock()) {
				return true
			}
		case !v.Alive(model.TokenID(n)):
		case g.action == escalation.Disable && v.Tokens[n].Entity != g.entity && j.forbidden(g, escalation.Revoke) != "":
			return true
		case j.doubtful(g, model.TokenID(n)):
			doubtful++
		}
	}
	g.doubtful = max(g.doubtful, doubtful)
	return false
}

// doubtful reports whether a token, or one of its makers, may be somebody else's.
func (j *judge) doubtful(g *goal, id model.TokenID) bool {
	for ; id != none && j.shownToken(g, id, len(j.w.store.offspring)); id = j.w.vault.Tokens[id].Maker {
		if !j.suspect(g, j.w.tokens[id]) {
			return true
		}
	}
	return false
}

func (j *judge) ended(g *goal, told response.Standing) {
	if !g.open() {
		j.violated(3, "ends twice", "%s ends as %s, and was %s before", g, told.State, g.ending)
	}
	if g.told, g.ending, g.endedAt = told, told.Ending, j.now(); told.State == response.StandingHeld {
		g.ending = held
	}
	saysSpared := strings.Contains(told.Reason, isSpared) ||
		slices.ContainsFunc(told.Nodes, func(n response.NodeStanding) bool { return strings.Contains(n.Detail, isSpared) })
	switch {
	case !slices.Contains(endings[:], g.ending):
		j.violated(3, "no ending", "%s ends as %q", g, g.ending)
	case saysSpared && !g.spared:
		j.violated(7, "spared", "%s spares what is neither ours nor protected: %v", g, told.Nodes)
	case g.ending == response.Expired && !g.timeUp:
		j.violated(3, "expires early", "%s expires while its authority counts", g)
	case (g.ending == response.Withdrawn || g.ending == held) && !j.excused(g):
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
	case g.action == escalation.Disable && g.entity == none:
		return true
	case g.action == escalation.Disable: // a person may have enabled it
		e := &j.entities[g.entity]
		return e.written >= g.evidence || e.undone >= g.evidence || j.stepped > 0 && e.written+e.undone > 0
	}
	return false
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
	}
	j.checkNobodyLockedOut()
	j.checkLedger()
}
