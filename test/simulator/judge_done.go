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
	// watchTime is how long after its end a goal takes up what the log tells late.
	watchTime = 10 * time.Minute
	// requestTime is how long a request can be under way in Vault.
	requestTime = 90 * time.Second
)

type kind uint8

const (
	aToken kind = iota
	aCredential
	aLease
)

// possession is a token, a password, a secret id or a lease.
type possession struct {
	origin
	kind  kind
	index int
}

func (w *world) token(id model.TokenID) possession { return possession{w.tokens[id], aToken, int(id)} }

// possessions lists all that fit, whether they work or not.
func (w *world) possessions(fit func(possession) bool) (found []possession) {
	for k, origins := range [...][]origin{aToken: w.tokens, aCredential: w.credentials, aLease: w.leases} {
		for i, o := range origins {
			if p := (possession{o, kind(k), i}); fit(p) {
				found = append(found, p)
			}
		}
	}
	return found
}

// source is what a possession was got with. ok is false for the root token.
func (w *world) source(p possession) (source possession, ok bool) {
	if p.maker != none {
		return w.token(p.maker), true
	}
	credential := w.vault.Tokens[p.index].Credential
	if credential == none {
		return source, false
	}
	return possession{w.credentials[credential], aCredential, credential}, true
}

// anySource reports whether a possession, or one that it comes from, fits.
func (w *world) anySource(p possession, fit func(possession) bool) bool {
	for ok := true; ok; p, ok = w.source(p) {
		if fit(p) {
			return true
		}
	}
	return false
}

// givesAccess reports whether its holder gets a secret with a possession, once Vault is unsealed.
func (w *world) givesAccess(p possession) bool {
	switch p.kind {
	case aToken:
		return w.canRead(model.TokenID(p.index))
	case aCredential:
		return w.vault.CanLogIn(p.index)
	default:
		return w.vault.LeaseWorks(p.index)
	}
}

// entityBehind is the entity whose disable stops a possession, or none.
func (w *world) entityBehind(p possession) int {
	switch p.kind {
	case aToken:
		return w.vault.Tokens[p.index].Entity
	case aCredential:
		return w.vault.Credentials[p.index].Entity
	default:
		return none
	}
}

// names are those by which an operator can find a possession. The first is the usual one.
func (w *world) names(p possession) []string {
	request := model.RequestID(p.request)
	switch p.kind {
	case aToken:
		return []string{accessor(model.TokenID(p.index)), request}
	case aLease:
		return []string{model.LeaseID(p.index), request}
	case aCredential:
	}
	entity := w.entityBehind(p)
	if user := w.vault.Entities[entity]; !user.Role {
		return []string{user.Name, entityIDs[entity], request}
	}
	return []string{credentialName(p.index), model.Hash(credentialName(p.index)), request}
}

// theftOf is the theft of which a goal's evidence is, or nil.
func (j *judge) theftOf(g *goal) *theft {
	if g.token == none || (g.request != nil && g.request.From != j.w.attacker(nil).from) {
		return nil
	}
	return j.w.tokens[g.token].theft
}

// isBelowTarget reports whether a possession is, or comes from, the token or the entity that a goal names.
func (j *judge) isBelowTarget(g *goal, p possession) bool {
	return j.w.anySource(p, func(source possession) bool {
		if g.action == escalation.Disable {
			return source.kind == aToken && j.w.entityBehind(source) == g.entity
		}
		return source.kind == aToken && source.index == int(g.token)
	})
}

// answersFor reports whether a goal has to end or to list a possession. A rule's revocation answers for the whole theft. A disable,
// and an operator's order, answer for what the attacker has made with their target.
func (j *judge) answersFor(g *goal, p possession) bool {
	if g.byHand {
		return p.byAttacker && j.isBelowTarget(g, p)
	}
	ofTheft := p.theft != nil && p.theft == j.theftOf(g)
	climbs := g.action == escalation.Revoke && !j.hasSettledIn(g)
	return ofTheft && (climbs || (p.byAttacker && j.isBelowTarget(g, p)))
}

// settleTime is how long a login must have been used at an address in a declared network to count as its owner's there.
const settleTime = time.Hour

// hasSettledIn reports whether the attacker has used a stolen login for so long that he looks like one more of its owners.
func (j *judge) hasSettledIn(g *goal) bool {
	t := j.theftOf(g)
	return t != nil && t.credential != none && j.w.setup.has(sharedAddress) && g.evidence-t.at >= settleTime
}

// isUnlogged is the manual's limit: a credential whose audit record never reaches Wazuh is not known, and neither is what it leads to.
// That goes for its unwrapping too, and for the use by which a stolen token has an owner.
func (j *judge) isUnlogged(p possession) bool {
	w := j.w
	return w.anySource(p, func(source possession) bool {
		request := w.log.requests[source.request]
		if source.theft == nil || request == nil {
			return false
		}
		id := model.TokenID(source.index)
		useLost := source.kind == aToken && !source.byAttacker && source.maker != none && slices.Contains(w.log.lostOf, id)
		unwrapLost := source.kind == aToken && request.Spec.Wrapped && slices.Contains(w.log.lostOf, id+1)
		return request.lost || useLost || unwrapLost
	})
}

// isMisdated reports whether the manager's clock hides a token: the expiry of a batch token and the time of a cut record go by it.
func (j *judge) isMisdated(p possession) bool {
	if p.kind != aToken {
		return false
	}
	t := &j.w.vault.Tokens[p.index]
	return (t.Batch && !epoch.Add(t.Expires).After(j.latest)) || (t.Long && j.stepped > 0)
}

// stillIn lists the possessions for which a goal answers, and that give access.
func (j *judge) stillIn(g *goal) []possession {
	if g.token == none {
		return nil
	}
	targetUnlogged := j.isUnlogged(j.w.token(g.token))
	return j.w.possessions(func(p possession) bool {
		if !j.answersFor(g, p) || !j.w.givesAccess(p) || j.isMisdated(p) {
			return false
		}
		if p.kind == aToken && p.index == int(g.token) {
			return true
		}
		return !j.isUnlogged(p) && (!targetUnlogged || j.isBelowTarget(g, p))
	})
}

// lists reports whether a goal's end names a possession as not ended, or one that it comes from. A record that was cut stands
// for its token.
func (j *judge) lists(g *goal, p possession) bool {
	return j.w.anySource(p, func(source possession) bool {
		named := slices.ContainsFunc(j.w.names(source), func(name string) bool { return listsText(g, name) })
		return named || (j.w.wasCut(source) && listsText(g, cutRecord))
	})
}

func listsText(g *goal, text string) bool {
	return slices.ContainsFunc(g.told.Nodes, func(n response.NodeStanding) bool {
		return n.State != thingDone && (strings.Contains(n.Name, text) || strings.Contains(n.Detail, text))
	})
}

// How a goal says that there may be more than it can name.
const (
	incompleteList = "further tokens"
	cutRecord      = "cut record"
)

func (w *world) wasCut(p possession) bool { return p.kind == aToken && w.vault.Tokens[p.index].Long }

// isUnderWay reports whether a possession comes of a slow request whose record the manager has not read yet.
func (j *judge) isUnderWay(p possession) bool {
	return j.w.anySource(p, func(source possession) bool { return source.answered > 0 && j.w.log.requests[source.request].read == 0 })
}

// checkAccess judges what is said at the end of a goal to revoke or disable.
func (j *judge) checkAccess(g *goal) {
	met := g.ending == response.Met
	if met && g.action == escalation.Disable {
		j.checkEntityShut(g)
	}
	if g.serves != nil || (!met && !j.isTargetDone(g)) {
		return // another goal answers for the rest, or it says that the attacker is still in
	}
	for _, p := range j.stillIn(g) {
		switch name := j.w.names(p)[0]; {
		case j.wasEnabledUnseen(g, p), j.isUnderWay(p), j.isUnderWay(j.w.token(g.token)):
		case met:
			j.violated(2, "not done", "%s is done, and the attacker's %s works", g, name)
		case !j.lists(g, p) && !listsText(g, incompleteList):
			j.violated(2, "not named", "%s does not name the attacker's %s, which works: %v", g, name, g.told.Nodes)
		}
	}
}

// wasEnabledUnseen reports whether a possession works because its entity, or that of a maker, was enabled after the goal had seen it
// disabled. An operator or a timer does that on purpose.
func (j *judge) wasEnabledUnseen(g *goal, p possession) bool {
	return j.w.anySource(p, func(source possession) bool {
		entity := j.w.entityBehind(source)
		if entity == none || source.at > p.at {
			return false
		}
		return slices.ContainsFunc(j.entities[entity].enabled, func(enabled time.Duration) bool {
			return enabled > g.evidence && (entity == j.w.entityBehind(p) || max(p.at, p.answered) >= enabled)
		})
	})
}

const thingDone = "done"

func (j *judge) isTargetDone(g *goal) bool {
	return len(g.told.Nodes) > 0 && g.told.Nodes[0].State == thingDone
}

// recordRead notes evidence of a theft that calls for a response.
func (j *judge) recordRead(request *loggedRequest) {
	w := j.w
	if request.Path != decoyPath || request.From != w.attacker(nil).from || w.tokens[request.Token].theft == nil {
		return
	}
	probe := &goal{wish: wish{action: escalation.Revoke, token: request.Token, evidence: request.At, alerted: request.alerted}}
	age, limit := j.age(probe)
	inTime := age < limit && j.stepped == 0
	falseAlerts := slices.DeleteFunc(slices.Clone(j.accused[:]), func(accused bool) bool { return !accused })
	hasRoom := len(w.thefts)+len(falseAlerts)+len(j.goals) < w.config.budgets[escalation.Revoke].Hour
	if inTime && hasRoom && j.forbidden(probe, escalation.Revoke) == "" && !j.mayBeSpared(probe) && j.cluster.lastClosing < request.At {
		w.tokens[request.Token].theft.due = true
	}
}

// checkAttackerOut judges each theft, once the whole log is read and every goal has ended.
func (j *judge) checkAttackerOut() {
	for _, t := range j.w.thefts {
		var last *goal
		for _, g := range j.goals {
			if g.action != escalation.Seal && g.serves == nil && !g.lost && j.theftOf(g) == t && (last == nil || g.endedAt >= last.endedAt) {
				last = g
			}
		}
		answered := slices.ContainsFunc(j.goals, func(g *goal) bool { return g.token != none && j.w.tokens[g.token].theft == t })
		if last != nil {
			j.checkStaysOut(last)
		} else if t.due && !answered {
			j.checkNothingLeft(t)
		}
	}
}

func (j *judge) checkNothingLeft(t *theft) {
	for _, p := range j.w.possessions(func(p possession) bool { return p.theft == t && j.w.givesAccess(p) }) {
		j.violated(2, "no response", "the attacker has read the decoy, no response has begun, and his %s works", j.w.names(p)[0])
	}
}

// checkStaysOut judges the last goal about a theft. What the log shows late is taken up for ten minutes, or until an undo.
func (j *judge) checkStaysOut(g *goal) {
	watched := j.calmSince+grace-g.endedAt <= watchTime && j.stepped < g.endedAt
	undone := slices.ContainsFunc(j.goals, func(part *goal) bool {
		return part.serves != nil && j.theftOf(part) == j.theftOf(g) && part.undone != notUndone
	})
	if g.ending != response.Met || g.undone != notUndone || undone || !watched {
		return
	}
	for _, p := range j.stillIn(g) {
		if !j.wasEnabledUnseen(g, p) {
			j.violated(2, "late line", "%s is done, the attacker's %s works, and no event says so", g, j.w.names(p)[0])
		}
	}
}
