package main

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

const (
	// attackWindow is how long before the evidence a request from its address counts as the thief's.
	attackWindow = time.Hour
	// watchTime is how long after its end a goal takes up what the log tells late.
	watchTime = 10 * time.Minute
	// requestTime is how long a request can be under way in Vault.
	requestTime = 90 * time.Second
)

// shown reports whether the first rows of the log lead from a goal's token or entity to something that maker has made.
// Of an entity that is what was made before it was disabled, or within slack after.
func (j *judge) shown(g *goal, maker model.TokenID, o origin, rows int, slack time.Duration) bool {
	if o.row == 0 || o.row > rows {
		return false
	}
	t := &j.w.vault.Tokens[maker]
	if g.action == escalation.Disable && g.entity != none && t.Entity == g.entity { // but not once it is enabled again
		loggedLate := slack == 0 && g.reenabled > 0 && o.at+o.loggedAfter > g.reenabled // so it looks like the owner's
		return g.disabled == 0 || o.at <= g.disabled+slack && !loggedLate
	}
	return !t.Batch && (maker == g.token || t.Maker != none && j.shown(g, t.Maker, j.w.tokens[maker], rows, slack))
}

func (j *judge) shownToken(g *goal, id model.TokenID, rows int) bool {
	maker := j.w.vault.Tokens[id].Maker
	return maker != none && j.shown(g, maker, j.w.tokens[id], rows, 0)
}

// perhapsUnderWay reports whether a token may come of a request that Vault had let in before the entity was disabled, for all that
// the manager had seen when it last asked for the list.
func (j *judge) perhapsUnderWay(g *goal, id model.TokenID) bool {
	maker := j.w.vault.Tokens[id].Maker
	if maker == none || g.entity == none {
		return false
	}
	slack := requestTime
	if at := j.entities[g.entity].knownEnabled; at.stamp > g.disabled && at.seen < g.beganAt && g.repeats != nil {
		slack = min(slack, at.stamp-g.disabled)
	}
	return j.shown(g, maker, j.w.tokens[id], len(j.w.store.offspring), slack)
}

// suspect reports whether the log gives reason to take something for the thief's, whoever has really made it.
func (j *judge) suspect(g *goal, o origin) bool {
	o.at += o.loggedAfter
	if g.byHand { // an order names no address, and is dated by the manager's clock
		return g.ordered.Sub(epoch)-o.at < attackWindow && (g.lasts == 0 || o.at >= g.ordered.Sub(epoch))
	}
	return o.at >= g.evidence || j.w.address(o.byThief) == g.from && g.evidence-o.at < attackWindow
}

// bystander reports whether nothing in the log ties a token, or one of its makers, to the attack.
func (j *judge) bystander(g *goal, id model.TokenID) bool {
	shown := func(id model.TokenID) bool { return id != none && j.shownToken(g, id, len(j.w.store.offspring)) }
	if !shown(id) || id == g.token {
		return false
	}
	for ; shown(id); id = j.w.vault.Tokens[id].Maker {
		if j.suspect(g, j.w.tokens[id]) {
			return false
		}
	}
	return true
}

// thiefsCredentials lists what the first rows of the log show as made by the thief before a time, and what still works.
func (j *judge) thiefsCredentials(g *goal, rows int, before time.Duration) (ids []string) {
	v := &j.w.vault
	for i, o := range j.w.tokens {
		id := model.TokenID(i)
		ofEntity := g.action == escalation.Disable && v.Tokens[id].Entity == g.entity // checkEntityShut judges those
		// Vault cannot be asked about a batch token, so the manager can go only by its own clock.
		overdue := v.Tokens[id].Batch && !epoch.Add(v.Tokens[id].Expires).After(j.latest)
		if o.byThief && o.at <= before && !ofEntity && !overdue && v.Works(id) && j.shownToken(g, id, rows) {
			ids = append(ids, accessor(id))
		}
	}
	for i, o := range j.w.leases {
		// A disable ends no lease. The log cannot tell the thief's from the owner's but by time, address and token.
		token := v.Leases[i].Token
		tied := j.suspect(g, o) && (v.Tokens[token].Entity == g.entity || !j.doubtful(g, token) || j.w.address(true) == g.from)
		if o.byThief && o.at <= before && v.LeaseWorks(i) && j.shown(g, token, o, rows, 0) && (g.action == escalation.Revoke || tied) {
			ids = append(ids, leaseID(i))
		}
	}
	return ids
}

// checkAccess judges what is said at the end of a goal to revoke or disable.
func (j *judge) checkAccess(g *goal) {
	met, rootDone := g.ending == response.Met, j.rootDone(g)
	switch {
	case met && !rootDone:
		j.violated(2, "not done", "%s is done, and does not name its own target as done", g)
	case rootDone && g.action == escalation.Revoke && j.w.vault.Alive(g.token):
		j.violated(2, "not done", "%s says that %s is gone, and it lives", g, accessor(g.token))
	case met && g.action == escalation.Disable:
		j.checkEntityShut(g)
	case !rootDone && (g.effectAt == 0 || g.forgotten):
		return // it says that the thief is in, and knows of no change
	}
	// A line may reach the store between the last list and the end. That list has to be fresh, and from after the last effect.
	rows := len(j.w.store.offspring)
	if (g.listedAt >= g.effectAt || !rootDone) && j.now()-g.listedAt < 10*time.Second {
		rows = g.rows
	}
	for _, id := range j.thiefsCredentials(g, rows, j.now()) {
		if met {
			j.violated(2, "not done", "%s is done, and the thief's %s works", g, id)
		} else if !namesOpen(g, id) && !namesOpen(g, "tokens") { // "further tokens" says that the list is not complete
			j.violated(2, "not named", "%s does not name the thief's %s, which works: %v", g, id, g.told.Nodes)
		}
	}
}

func (j *judge) rootDone(g *goal) bool {
	id := j.w.entityOf(g.token)
	if g.action == escalation.Revoke {
		id = accessor(g.token)
	}
	return slices.ContainsFunc(g.told.Nodes, func(n response.NodeStanding) bool { return idOf(n) == id && n.State == thingDone })
}

const thingDone = "done"

func idOf(n response.NodeStanding) string { return n.Name[strings.LastIndexByte(n.Name, ' ')+1:] }

func namesOpen(g *goal, id string) bool {
	return slices.ContainsFunc(g.told.Nodes, func(n response.NodeStanding) bool { return idOf(n) == id && n.State != thingDone })
}

// checkLateOffspring judges, once the whole log is read, the goals that were still watched when the calm began.
func (j *judge) checkLateOffspring() {
	for _, g := range j.goals {
		if g.action == escalation.Seal || g.ending != response.Met || g.undone != notUndone || j.stepped >= g.endedAt ||
			j.calmSince+grace-g.endedAt > watchTime {
			continue
		}
		if slices.ContainsFunc(j.goals, func(later *goal) bool { return later.repeats == g && !later.lost }) {
			continue // that one is judged
		}
		if ids := j.thiefsCredentials(g, len(j.w.store.offspring), g.endedAt); len(ids) > 0 {
			j.violated(2, "late line", "%s is done, the log has shown the thief's %v since, and nobody is told that it works", g, ids)
		}
	}
}
