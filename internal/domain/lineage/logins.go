package lineage

import (
	"context"
	"slices"
)

// judgeLogin says whether the attacker logged in himself, or took the token afterwards. Owned means the latter. certain says
// that the evidence is proof, and that the token of the login is compromised.
func (t *tracer) judgeLogin(ctx context.Context, login Edge, certain bool) (Standing, error) {
	if login.Address == "" || t.Address == "" {
		return Owned, nil
	}
	if login.Address != t.Address {
		return t.judgeLoginOfMovedToken(login), nil
	}
	standing, err := t.judgeLoginAtSuspect(ctx, login, certain)
	if t.wasHandedOn(login) && !t.isOutside(t.uses[login.Child][0].Address) { // it may have been stolen from that holder
		standing = min(standing, Doubtful)
	}
	return standing, err
}

// judgeLoginOfMovedToken judges a login at another address than the suspect's. That is a theft of the token alone, unless the login
// came from a strange place too. Others behind the suspect's address may share a secret id, but no password.
func (t *tracer) judgeLoginOfMovedToken(login Edge) Standing {
	first, used := t.firstUseFrom(login.Parent, t.Address)
	suspectLogsIn := used && t.isRecent(first) && !t.homeOf(login.Parent).has(t.Address)
	origin := t.originOf(login)
	unusual := t.isRecent(login.At) && (origin == fromStranger || origin == fromSecondPlace)
	strange := unusual && t.isOutside(login.Address)
	switch {
	case suspectLogsIn && (kindOf(login.Parent) == Password || strange):
		return Stolen
	case unusual:
		return Doubtful
	}
	return Owned
}

func (t *tracer) judgeLoginAtSuspect(ctx context.Context, login Edge, certain bool) (Standing, error) {
	first, _ := t.firstUseFrom(login.Parent, t.Address)
	var before home
	for _, use := range t.uses[login.Parent] {
		if use.At.Before(first) {
			before.add(use.Address, t.Networks)
		}
	}
	if len(before.addresses) == 0 {
		return t.judgeFirstLogin(ctx, login, certain)
	}
	newNetwork := !slices.Contains(before.networks, t.Networks.Of(t.Address))
	settledInside := !t.isRecent(first) && !t.isOutside(t.Address)
	switch {
	case settledInside && t.Certain && newNetwork:
		return Doubtful, nil
	case settledInside:
		return Owned, nil
	case newNetwork && (t.Certain || len(before.networks) < roamingNetworks):
		return Stolen, nil
	case newNetwork:
		return Doubtful, nil
	case certain:
		return Stolen, nil
	}
	return Owned, nil
}

// judgeFirstLogin judges a credential that was first used by the suspect, so that no owner is known.
func (t *tracer) judgeFirstLogin(ctx context.Context, login Edge, certain bool) (Standing, error) {
	first, _ := t.firstUseFrom(login.Parent, t.Address)
	made, _ := t.makerOf(login.Parent)
	madeThere := made.Address == t.Address && kindOf(made.Parent) != Role
	located, _ := t.Networks.locate(t.Address)
	provedAndMoved := certain && located && !madeThere
	switch {
	case t.isOutside(t.Address) && t.Certain:
		return Stolen, nil
	case !t.isRecent(first):
		return Owned, nil
	case t.isOutside(t.Address), provedAndMoved:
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
