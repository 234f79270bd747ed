package main

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	model "custom-vault/test/vaultmodel"
)

// lookLasts is how long before a revocation Vault must have been asked whose the token is.
const lookLasts = 10 * time.Second

// isForfeit reports whether a response may end a token: the attacker has it, its parent, or the login for which it was issued.
func (j *judge) isForfeit(g *goal, id model.TokenID) bool {
	w := j.w
	if account := w.tokens[id].account; account != none && j.accused[account] {
		return true
	}
	if g.byHand && j.isBelowTarget(g, w.token(id)) {
		return true
	}
	if j.mayBeSwept(w.token(id)) || j.mayBeCaught(g, w.token(id)) {
		return true
	}
	for ; id != none; id = w.vault.Tokens[id].Parent {
		credential := w.vault.Tokens[id].Credential
		if w.tokens[id].theft != nil || (credential != none && w.credentials[credential].theft != nil) {
			return true
		}
	}
	return false
}

// mayBeSwept reports whether a possession is, or comes from, a token whose record is lost and that has the attacker's policies. Among all
// accessors such a token cannot be told from one whose record was cut.
func (j *judge) mayBeSwept(p possession) bool {
	w := j.w
	return w.anySource(p, func(source possession) bool {
		request := w.log.requests[source.request]
		return source.kind == aToken && request != nil && request.lost && !w.vault.Tokens[source.index].ReadOnly
	})
}

// mayBeCaught is the manual's limit on a chase: the attacker has got away to a new orphan after a revocation, and another's orphan with
// exactly his policies, of which the log has shown nothing yet, cannot be told from his next one.
func (j *judge) mayBeCaught(g *goal, p possession) bool {
	w := j.w
	isFullOrphan := func(p possession) bool {
		return p.kind == aToken && p.maker != none && w.vault.Tokens[p.index].Parent == none && !w.vault.Tokens[p.index].ReadOnly
	}
	escapes := w.possessions(func(p possession) bool {
		afterRevocation := j.firstRevoked > 0 && p.at > max(j.firstRevoked, g.beganAt)
		return p.byAttacker && afterRevocation && isFullOrphan(p)
	})
	return len(escapes) > 0 && w.anySource(p, func(source possession) bool {
		request := w.log.requests[source.request]
		return request != nil && isFullOrphan(source) && request.read == 0
	})
}

func (j *judge) lookedUp(token model.TokenID) { j.looks[token] = j.now() }

// revoked takes a revocation, and the tokens that have ended by it.
func (j *judge) revoked(g *goal, token model.TokenID, ended []model.TokenID) {
	if looked, ok := j.looks[token]; !ok || j.sent[token]-looked > lookLasts {
		j.violated(1, "old look", "%s revokes %s, and has not asked Vault about it just before", g, accessor(token))
	}
	for _, id := range ended {
		switch {
		case id == j.w.own && j.couldKnowOwn(g):
			j.violated(7, "ours revoked", "%s has revoked %s, and the daemon's own token with it", g, accessor(token))
		case id == j.w.own:
		case j.w.spared(id):
			j.violated(1, "protected", "%s has revoked %s, and the protected %s with it", g, accessor(token), accessor(id))
		case !j.isForfeit(g, id):
			j.violated(9, "bystander", "%s has revoked %s, and a bystander has lost %s", g, accessor(token), accessor(id))
		}
	}
	j.firstRevoked = cmp.Or(j.firstRevoked, j.now())
	j.hadEffect(g)
}

// couldKnowOwn is the manual's limit: the log has to show that the daemon's token is a child, and an operator does not wait for the store.
func (j *judge) couldKnowOwn(g *goal) bool {
	if g.byHand && g.storeFailed {
		return false
	}
	return !j.w.anySource(j.w.token(j.w.own), func(p possession) bool {
		request := j.w.log.requests[p.request]
		return p.kind == aToken && request != nil && (request.read == 0 || request.read >= g.beganAt)
	})
}

// destroyed takes a secret id that a goal has ended.
func (j *judge) destroyed(g *goal, credential int) {
	p := possession{j.w.credentials[credential], aCredential, credential}
	ordered := g.byHand && j.isBelowTarget(g, p)
	if p.theft == nil && !j.accused[p.account] && !ordered && !j.mayBeSwept(p) {
		j.violated(9, "bystander", "%s has destroyed %s, which only its owner has", g, credentialName(credential))
	}
	j.hadEffect(g)
}

// isParentOutOfReach reports whether only its entity can end a batch token, since its parent is unknown or must not be revoked.
func (j *judge) isParentOutOfReach(g *goal, batch *model.Token) bool {
	return j.w.log.requests[batch.Request].read == 0 || (g.serves != nil && g.serves.spared)
}

// mayDisable reports whether an operator or a rule of the site has named an entity, or the attacker has all its logins.
func (j *judge) mayDisable(g *goal, entity int) bool {
	named := g.byHand || (g.serves == nil && strings.HasPrefix(g.request.Path, sitePrefix))
	if g.action == escalation.Disable && entity == g.entity && named {
		return true
	}
	if t := &j.w.vault.Tokens[g.token]; t.Batch && t.Entity == entity && j.isParentOutOfReach(g, t) {
		return true
	}
	logins := j.w.possessions(func(p possession) bool { return p.kind == aCredential && j.w.entityBehind(p) == entity })
	return !slices.ContainsFunc(logins, func(p possession) bool {
		ordered := g.byHand && j.isBelowTarget(g, p)
		return p.theft == nil && !j.accused[p.account] && !ordered
	})
}
