package lineage

import (
	"context"
	"slices"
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
	return tops, nil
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
		case kind.IsToken() && t.showsStolenToken(e, ancestry[:i], height == i):
			standing = Stolen
		case kind.IsToken() && height == i && t.mayShowStolenToken(e):
			standing = Doubtful
		case kind.LogsIn() && (height == i || t.staysWithin(ancestry[:i], e.Address)):
			standing, err = t.judgeLogin(ctx, e)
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
	top := t.memberAt(id, Stolen)
	if height > 0 {
		highest := ancestry[height-1]
		top = t.makerAt(highest, Stolen)
		standing := Attackers
		if !highest.FromLogin() && t.originOf(highest) == fromShared { // the owner may work with these tokens, too
			standing = Stolen
		}
		for _, e := range ancestry[:height] {
			t.onPath[e.Child] = standing
		}
	}
	return append([]Member{top}, doubtful...), nil
}

// makerAt describes the parent of an edge, at which the descent begins.
func (t *tracer) makerAt(e Edge, standing Standing) Member {
	m := t.memberAt(e.Parent, standing)
	if e.FromLogin() {
		m.completeLogin(e)
	}
	return m
}

// mayShowStolenToken reports whether a compromised token was made just now at the suspect's address, though not as a copy. The
// attacker may have made it with a stolen token, or a broker at the same address for him.
func (t *tracer) mayShowStolenToken(e Edge) bool {
	return t.originOf(e) == fromShared && e.Kind.IsToken() && t.isRecent(e.At) && !e.ByRoot && !t.wasHandedOn(e)
}

// showsStolenToken reports whether the attacker, and not the owner, made an edge with its parent token. below are the edges from
// there down to the evidence. adjoins says that the child of the edge is compromised.
func (t *tracer) showsStolenToken(e Edge, below []Edge, adjoins bool) bool {
	switch t.originOf(e) {
	case fromSuspect:
		onlyTokens := !slices.ContainsFunc(below, Edge.FromLogin)
		return t.staysWithin(below, e.Address) || (t.isRecent(e.At) && onlyTokens && !t.wasHandedOn(e))
	case fromStranger:
		return t.isRecent(e.At) && !e.Narrowed && !t.wasHandedOn(e) && t.staysWithin(below, e.Address)
	case fromShared:
		// An administrator or a broker issues a token for another holder. An attacker copies the one that he has.
		issued := e.Narrowed || e.Wrapped || e.ByRoot
		located, inside := t.Networks.locate(e.Address)
		during := t.isRecent(e.At) || (located && (t.Certain || !inside))
		return adjoins && e.Kind.IsToken() && during && !issued && !t.wasHandedOn(e)
	case fromHome, fromNearby:
	}
	return false
}

// staysWithin reports whether all edges were made from the suspect's address or from one other, and stayed there.
func (t *tracer) staysWithin(edges []Edge, other string) bool {
	return !slices.ContainsFunc(edges, func(e Edge) bool {
		return e.Address != t.Address && (e.Address != other || t.wasHandedOn(e))
	})
}

// judgeLogin says whether the attacker logged in himself, or took the token afterwards. Owned means the latter.
func (t *tracer) judgeLogin(ctx context.Context, login Edge) (Standing, error) {
	if login.Address == "" || t.Address == "" {
		return Owned, nil
	}
	if login.Address == t.Address {
		return t.judgeLoginAtSuspect(ctx, login)
	}
	// The token has moved. That is a theft of the token, unless the login came from a strange place too.
	if t.originOf(login) != fromStranger || !t.isRecent(login.At) {
		return Owned, nil
	}
	if at, used := t.firstUseFrom(login.Parent, t.Address); used && t.isRecent(at) {
		return Stolen, nil
	}
	return Doubtful, nil
}

func (t *tracer) judgeLoginAtSuspect(ctx context.Context, login Edge) (Standing, error) {
	first, _ := t.firstUseFrom(login.Parent, t.Address)
	var before home
	for _, use := range t.uses[login.Parent] {
		if use.At.Before(first) {
			before.add(use.Address, t.Networks)
		}
	}
	if len(before.addresses) == 0 {
		return t.judgeFirstLogin(ctx, login)
	}
	newNetwork := !slices.Contains(before.networks, t.Networks.Of(t.Address))
	switch {
	case !t.isRecent(first) && !t.isOutside() && t.Certain && newNetwork:
		return Doubtful, nil
	case !t.isRecent(first) && !t.isOutside():
		return Owned, nil
	case newNetwork && (t.Certain || len(before.networks) < roamingNetworks):
		return Stolen, nil
	case newNetwork:
		return Doubtful, nil
	case t.Certain && len(before.addresses) == 1:
		return Stolen, nil
	}
	return Owned, nil
}

// judgeFirstLogin judges a credential that was first used by the suspect, so that no owner is known.
func (t *tracer) judgeFirstLogin(ctx context.Context, login Edge) (Standing, error) {
	first, _ := t.firstUseFrom(login.Parent, t.Address)
	made, _ := t.makerOf(login.Parent)
	madeThere := made.Address == t.Address && kindOf(made.Parent) != Role
	located, _ := t.Networks.locate(t.Address)
	switch {
	case t.isOutside() && t.Certain:
		return Stolen, nil
	case !t.isRecent(first):
		return Owned, nil
	case t.isOutside(), t.Certain && located && !madeThere:
		return Stolen, nil
	case kindOf(login.Parent) != SecretID:
		return Owned, nil
	}
	role := Role.id(login.Namespace + login.Path)
	peers, err := t.source.EdgesFrom(ctx, Query{Cluster: t.Cluster, Parents: []string{role}, Limit: maxPeers})
	var usual home
	for _, peer := range peers {
		if peer.At.Before(first) && peer.Address != t.Address {
			usual.add(peer.Address, t.Networks)
		}
	}
	settled := len(usual.networks) > 0 && len(usual.networks) < roamingNetworks
	if settled && !slices.Contains(usual.networks, t.Networks.Of(t.Address)) {
		return Stolen, err
	}
	return Owned, err
}

// maxPeers is how many other secret ids of a role show where it is used.
const maxPeers = 200

// isOutside reports whether the suspect is outside all declared networks.
func (t *tracer) isOutside() bool {
	located, inside := t.Networks.locate(t.Address)
	return located && !inside
}
