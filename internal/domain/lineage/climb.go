package lineage

import (
	"context"
	"slices"
	"time"
)

// maxAncestors bounds how far a trace climbs.
const maxAncestors = 2000

// climb finds the credentials at which the compromised part begins: the stolen one, and its maker if that may be stolen too.
func (t *tracer) climb(ctx context.Context) ([]Member, error) {
	var tops []Member
	for _, id := range t.Token {
		var ancestry []Edge
		var err error
		if t.Scope == ByEvidence {
			ancestry, err = t.ancestry(ctx, id)
		}
		if err != nil {
			return nil, err
		}
		found, err := t.topsOf(ctx, id, ancestry)
		if err != nil {
			return nil, err
		}
		tops = append(tops, found...)
	}
	logged := slices.ContainsFunc(t.Token, func(id string) bool { return len(t.makers[id]) > 0 })
	sought := len(t.Token) > 0 && t.Scope == ByEvidence && !t.Issued.IsZero()
	if logged || !sought {
		return tops, nil
	}
	makers, err := t.makersByCutRecord(ctx)
	return append(tops, makers...), err
}

// climbDetour finds the stolen credential if the attacker has reached an entity through another account that this entity has
// made. Descending from the entity would stop at that account, because its owner made it.
func (t *tracer) climbDetour(ctx context.Context) ([]Member, error) {
	if err := t.load(ctx, t.Witness); err != nil {
		return nil, err
	}
	for _, id := range t.Witness {
		ancestry, err := t.ancestry(ctx, id)
		if err != nil {
			return nil, err
		}
		if returnsTo(t.Entity, ancestry) {
			return t.topsOf(ctx, id, ancestry)
		}
	}
	return nil, nil
}

// returnsTo reports whether an ancestry has a token of another entity, and above it one of this entity.
func returnsTo(entity string, ancestry []Edge) bool {
	detour := slices.IndexFunc(ancestry, func(e Edge) bool { return e.ParentEntity != "" && e.ParentEntity != entity })
	return detour >= 0 && slices.ContainsFunc(ancestry[detour:], func(e Edge) bool { return e.ParentEntity == entity })
}

// ancestry gives the edges from a credential upwards.
func (t *tracer) ancestry(ctx context.Context, id string) ([]Edge, error) {
	var edges []Edge
	visited := map[string]bool{id: true, "": true}
	for len(edges) < maxAncestors {
		made, known := t.makerOf(id)
		if !known || visited[made.Parent] {
			break
		}
		id = made.Parent
		visited[id] = true
		edges = append(edges, made)
		if err := t.load(ctx, []string{id}); err != nil {
			return nil, err
		}
	}
	return edges, nil
}

// topsOf finds the highest ancestor that the attacker has used himself.
func (t *tracer) topsOf(ctx context.Context, id string, ancestry []Edge) ([]Member, error) {
	height := 0 // number of edges between the token and the stolen credential
	var doubtful []Member
	for i, e := range ancestry {
		standing := Owned
		var err error
		switch kind := kindOf(e.Parent); {
		case kind.IsToken():
			standing = t.judgeMaker(e, ancestry[:i], height == i)
		case height < i && t.originOf(e) == fromHome: // the owner has logged in, and made the stolen token with that login
		case kind.LogsIn() && (height == i || t.staysWithin(ancestry[:i], e.Address)):
			standing, err = t.judgeLogin(ctx, e, t.Certain && height == i)
		}
		if err != nil {
			return nil, err
		}
		switch standing {
		case Stolen:
			height, doubtful = i+1, nil
		case Doubtful:
			doubtful = append(doubtful, t.makerAt(e, Doubtful))
		default:
		}
	}
	if height == 0 {
		return append([]Member{t.memberAt(id, Stolen)}, doubtful...), nil
	}
	return append(t.markPath(ancestry[:height]), doubtful...), nil
}

// markPath gives each credential between the evidence and the stolen one its standing, and returns the stolen ones. A token is the
// attacker's from the first edge on that he has made. Above that edge the owner may work with it, too.
func (t *tracer) markPath(path []Edge) []Member {
	tops := []Member{t.makerAt(path[len(path)-1], Stolen)}
	standing := Stolen
	for _, e := range slices.Backward(path) {
		origin := t.originOf(e)
		byOwner := origin == fromHome || origin == fromShared
		if e.FromLogin() {
			byOwner = e.Address != t.Address && origin != fromStranger
		}
		if !byOwner {
			standing = Attackers
		}
		t.onPath[e.Child] = standing
		if standing == Stolen && e.FromLogin() { // the descent reads only the logins of the attack
			tops = append(tops, Member{Edge: e, Standing: Stolen})
		}
	}
	return tops
}

// makerAt describes the parent of an edge, at which the descent begins.
func (t *tracer) makerAt(e Edge, standing Standing) Member {
	m := t.memberAt(e.Parent, standing)
	if e.FromLogin() {
		m.completeLogin(e)
	}
	return m
}

// judgeMaker says whether the attacker made an edge with its parent token (Stolen), or its owner did (Owned). below are the edges
// from there down to the evidence. adjoins says that the child of the edge is compromised.
func (t *tracer) judgeMaker(e Edge, below []Edge, adjoins bool) Standing {
	origin := t.originOf(e)
	copiedBySuspect := origin == fromSuspect && !e.Narrowed && !e.Kind.LogsIn()
	forAnother := t.wasHandedOn(e) && !copiedBySuspect
	stays := t.staysWithin(below, e.Address)
	recentChain := t.isRecent(e.At) && !slices.ContainsFunc(below, Edge.FromLogin)
	switch {
	case forAnother, origin == fromHome:
		return Owned
	case origin == fromShared:
		return t.judgeMakerAtSharedAddress(e, stays, adjoins)
	case origin == fromSuspect && (stays || recentChain):
		return Stolen
	case e.Narrowed, !stays, origin == fromSuspect:
		return Owned
	case t.hasReachedSuspect(e.Parent), origin == fromStranger && t.isRecent(e.At):
		return Stolen
	case origin == fromNearby:
		return Owned
	}
	return Doubtful
}

// judgeMakerAtSharedAddress goes by what was made. An administrator or a broker issues a credential for another holder; an attacker
// copies the token that he has.
func (t *tracer) judgeMakerAtSharedAddress(e Edge, stays, adjoins bool) Standing {
	located, inside := t.Networks.locate(e.Address)
	telling := located && (t.Certain || !inside) // the address says something, although the token was never seen elsewhere
	during := t.isRecent(e.At) || telling
	onlyWithSuspect := telling && stays && t.appearedWithSuspect(e.Parent)
	byAdministrator := e.ByRoot && inside
	switch {
	case onlyWithSuspect && !e.Narrowed && !byAdministrator:
		return Stolen
	case !adjoins, !e.Kind.IsToken(), e.ByRoot:
		return Owned
	case during && !e.Narrowed && !e.Wrapped:
		return Stolen
	case t.isRecent(e.At):
		return Doubtful
	}
	return Owned
}

// appearedWithSuspect reports whether the log knows a token only since the attack, and only from the suspect's address.
func (t *tracer) appearedWithSuspect(id string) bool {
	uses := t.uses[id]
	if len(t.makers[id]) > 0 || len(uses) == 0 {
		return false
	}
	return uses[0].Address == t.Address && t.isRecent(uses[0].At)
}

// hasReachedSuspect reports whether a token has left its owner for the suspect's address.
func (t *tracer) hasReachedSuspect(id string) bool {
	_, used := t.firstUseFrom(id, t.Address)
	return used && !t.homeOf(id).has(t.Address)
}

// staysWithin reports whether all edges were made from the suspect's address or from one other, and stayed there.
func (t *tracer) staysWithin(edges []Edge, other string) bool {
	return !slices.ContainsFunc(edges, func(e Edge) bool {
		return e.Address != t.Address && (e.Address != other || t.wasHandedOn(e))
	})
}

// CutRecordLag is how long before the alert about a cut record its request may have been made. Such a record has no time.
const CutRecordLag = time.Minute

// maxCutRecords bounds the cut records among which the making of a token is sought.
const maxCutRecords = 1000

// makersByCutRecord finds the tokens that may have made the token of the evidence, in a request whose record was cut.
func (t *tracer) makersByCutRecord(ctx context.Context) ([]Member, error) {
	cut, err := t.source.EdgesFrom(ctx, Query{Cluster: t.Cluster, Parents: []string{cutRecords}, Since: t.Issued, Limit: maxCutRecords})
	if err != nil {
		return nil, err
	}
	var nodes, makers []string
	for _, e := range cut {
		if e.At.Sub(t.Issued) < CutRecordLag && len(t.Policies) > 0 && slices.Equal(e.Policies, t.Policies) {
			nodes = append(nodes, e.Child)
		}
	}
	made, err := t.source.EdgesTo(ctx, t.Cluster, nodes)
	if err != nil {
		return nil, err
	}
	for _, e := range made {
		if e.Parent != cutRecords && !slices.Contains(makers, e.Parent) && !slices.Contains(t.Token, e.Parent) {
			makers = append(makers, e.Parent)
		}
	}
	err = t.load(ctx, makers)
	var tops []Member
	for _, maker := range makers {
		standing := Doubtful
		if t.hasReachedSuspect(maker) {
			standing = Stolen
		}
		tops = append(tops, t.memberAt(maker, standing))
	}
	return tops, err
}
