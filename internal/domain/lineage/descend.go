package lineage

import (
	"context"
	"slices"
	"time"
)

// descend adds the tops and, generation by generation, what was made with them or with the tokens of an entity.
func (t *tracer) descend(ctx context.Context, tops []Member, entity string) error {
	var generation []string
	for _, top := range tops {
		if t.add(top) {
			generation = append(generation, top.Child)
		}
	}
	for ; len(generation) > 0 || entity != ""; entity = "" {
		edges, err := t.edgesFrom(ctx, generation, entity)
		if err != nil {
			return err
		}
		if err := t.load(ctx, t.toJudge(edges)); err != nil {
			return err
		}
		generation = t.addGeneration(edges)
	}
	return nil
}

// edgesFrom reads one generation. A login that many share has issued countless tokens, so only those of the attack are read.
func (t *tracer) edgesFrom(ctx context.Context, parents []string, entity string) ([]Edge, error) {
	queries := []Query{{Entity: entity}}
	for _, id := range parents {
		parent := t.part.Members[t.index[id]]
		if parent.Kind.LogsIn() && (parent.Standing == Stolen || parent.Standing == Doubtful) {
			queries = append(queries, Query{Parents: []string{id}, Since: t.attackBegan(id)})
		} else {
			queries[0].Parents = append(queries[0].Parents, id)
		}
	}
	var all []Edge
	for _, q := range queries {
		q.Cluster, q.Limit = t.Cluster, MaxMembers+1
		edges, err := t.source.EdgesFrom(ctx, q)
		if err != nil {
			return nil, err
		}
		t.part.Truncated = t.part.Truncated || len(edges) > MaxMembers
		all = append(all, edges...)
	}
	return all, nil
}

// attackBegan is since when the attacker may have had a credential.
func (t *tracer) attackBegan(id string) time.Time {
	began := t.AttackBegan()
	if first, used := t.firstUseFrom(id, t.Address); used && first.Before(began) {
		return first
	}
	return began
}

// toJudge names the credentials whose history is needed to judge some edges.
func (t *tracer) toJudge(edges []Edge) []string {
	var ids []string
	for _, e := range edges {
		if parent := t.parentOf(e); parent.Standing == Stolen || parent.Standing == Doubtful {
			ids = append(ids, e.Parent, e.Child)
		} else if e.Kind == Password || e.Narrowed {
			ids = append(ids, e.Child)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// parentOf gives the member that made an edge. A token that is no member is one of the compromised entity.
func (t *tracer) parentOf(e Edge) Member {
	if i, known := t.index[e.Parent]; known {
		return t.part.Members[i]
	}
	return Member{Edge: Edge{Child: e.Parent, Kind: Token}, Standing: Stolen}
}

// addGeneration adds the members among some edges, and returns those that may have made more.
func (t *tracer) addGeneration(edges []Edge) (next []string) {
	habits := t.habitsIn(edges)
	var members []Member
	for _, e := range edges {
		parent := t.parentOf(e)
		if parent.Kind.LogsIn() {
			t.part.Members[t.index[e.Parent]].completeLogin(e)
		}
		if parent.Kind == Wrapping && e.Kind == SecretID {
			e.Path = parent.Path
		}
		_, isMember := t.index[e.Parent]
		parentEnds := isMember && (parent.Standing.Compromised() || parent.Falls)
		m := Member{Edge: e, Standing: t.judge(e, parent, habits[habit{e.Parent, e.Kind}]), Falls: parentEnds && e.Bond != BondOrphan}
		if t.isOldSetting(m) {
			continue
		}
		if m.Standing > Owned || m.Falls {
			members = append(members, m)
		}
	}
	if len(t.part.Members)+len(members) > MaxMembers { // the owner's tokens must not crowd out the attacker's
		slices.Reverse(members)
		slices.SortStableFunc(members, func(a, b Member) int { return int(b.Standing - a.Standing) })
	}
	for _, m := range members {
		if t.add(m) && m.Kind.makesOthers() {
			next = append(next, m.Child)
		}
	}
	return next
}

func (k Kind) makesOthers() bool {
	presented := k.IsToken() || k.LogsIn()
	return presented || k == Wrapping || k == Role
}

// isOldSetting reports whether a member is a change from before the attack that nothing ties to the attacker. An administrator's token
// has made many.
func (t *tracer) isOldSetting(m Member) bool {
	return m.Kind == Setting && m.Standing == Doubtful && !t.isRecent(m.At)
}

// habit is that a token makes credentials of one kind for others, as a broker or a deployment job does.
type habit struct {
	maker string
	kind  Kind
}

// customersOfBroker is how many tokens with fewer policies must be in use for their maker to count as a broker.
const customersOfBroker = 2

func (t *tracer) habitsIn(edges []Edge) map[habit]bool {
	habits, customers := make(map[habit]bool), make(map[habit]int)
	for _, e := range edges {
		h := habit{e.Parent, e.Kind}
		uses := t.uses[e.Child]
		if e.Narrowed && len(uses) > 0 && uses[0].At.Before(t.At) {
			customers[h]++
		}
		longstanding := e.Bond != BondChild && !t.isRecent(e.At)
		if longstanding || t.wasHandedOn(e) || customers[h] >= customersOfBroker {
			habits[h] = true
		}
	}
	return habits
}

// judge says whose the child of an edge is. habitual says that its maker issues such credentials for others.
func (t *tracer) judge(e Edge, parent Member, habitual bool) Standing {
	issuedByLogin := parent.Standing != Stolen && parent.FromLogin()
	switch {
	case t.isOnPath(e):
		return t.onPath[e.Child]
	case t.Scope == Everything:
		return Presumed
	case parent.Standing == Owned, parent.Kind == Password && t.passwordChanged(parent, e):
		return Owned
	case parent.Kind == Role:
		return t.judgeAdmitted(e, parent)
	case parent.Standing == Doubtful:
		return t.judgeBelowDoubt(e, parent)
	case issuedByLogin && e.Narrowed && t.wasHandedOn(e): // another user of the login may have made it
		return Doubtful
	case parent.Standing != Stolen:
		return parent.Standing
	case t.Scope == Precaution:
		return Doubtful
	case parent.Kind.LogsIn():
		return t.judgeIssued(e)
	}
	return t.judgeMade(e, habitual)
}

// isOnPath reports whether the climb has come through an edge. Of several writes to a password or a role it takes one.
func (t *tracer) isOnPath(e Edge) bool {
	if !t.onPath[e.Child].Compromised() {
		return false
	}
	made, _ := t.makerOf(e.Child)
	return !e.Kind.isRewritable() || made.Request == e.Request
}

// judgeMade judges what was made with a stolen token.
func (t *tracer) judgeMade(e Edge, habitual bool) Standing {
	kept := !e.Narrowed && !t.wasHandedOn(e)
	switch t.originOf(e) {
	case fromHome:
		return Owned
	case fromSuspect:
		arrived, _ := t.firstUseFrom(e.Parent, t.Address)
		uses := t.uses[e.Child]
		inServiceBefore := e.Kind.LogsIn() && len(uses) > 0 && uses[0].At.Before(t.At)
		mayBeReplica := e.Narrowed || inServiceBefore || !t.isRecent(arrived) // of a broker that runs at several addresses
		if !mayBeReplica || !t.wasHandedOn(e) {
			return Attackers
		}
	case fromStranger:
		if t.isRecent(e.At) && kept {
			return Attackers
		}
	case fromNearby:
		if kept && !habitual && t.followsSuspect(e) {
			return Presumed
		}
	case fromShared:
		routine := habitual && (e.Narrowed || e.At.Before(t.At))
		if t.isRecent(e.At) && !routine && !t.wasHandedOn(e) {
			return Presumed
		}
		return Doubtful
	case fromSecondPlace:
	}
	return t.doubt(e)
}

// judgeIssued judges a token that a stolen login has issued.
func (t *tracer) judgeIssued(e Edge) Standing {
	if e.Address == t.Address {
		return Attackers
	}
	during := e.At.Sub(t.At).Abs() < attackWindow
	switch origin := t.originOf(e); {
	case origin == fromHome, !during:
		return Owned
	case origin == fromStranger:
		return Attackers
	}
	return t.doubt(e)
}

// judgeBelowDoubt judges what was made with a credential that may be the attacker's.
func (t *tracer) judgeBelowDoubt(e Edge, parent Member) Standing {
	if parent.Kind.LogsIn() && t.originOf(e) == fromHome {
		return Owned
	}
	if parent.Kind.LogsIn() { // an innocent behind the suspect's address may log in with it
		return Doubtful
	}
	return t.doubt(e)
}

// doubt is the standing of a doubtful credential. It is the attacker's once it has moved to his address. A token with fewer policies
// may have been issued to a customer there.
func (t *tracer) doubt(e Edge) Standing {
	_, used := t.firstUseFrom(e.Child, t.Address)
	if used && !e.Narrowed && !t.homeOf(e.Parent).has(t.Address) {
		return Attackers
	}
	return Doubtful
}

// judgeAdmitted judges a login under a role that the attacker has written.
func (t *tracer) judgeAdmitted(e Edge, role Member) Standing {
	switch {
	case e.At.Before(role.At):
		return Owned
	case role.Created:
		return role.Standing
	case e.Kind == Login && e.Address == role.Address && role.Standing == Attackers:
		return Attackers
	}
	return Owned // the role itself is listed
}

// passwordChanged reports whether a login used another password than the one that the attacker has: the owner's before he set
// his own, or one that another has set later, and he has not replaced.
func (t *tracer) passwordChanged(password Member, login Edge) bool {
	known := t.At
	if password.Standing != Stolen {
		known = password.At
		if login.At.Before(known) {
			return true
		}
	}
	for _, set := range slices.Backward(t.makers[password.Child]) {
		if set.At.Before(login.At) {
			return set.At.After(known) && !t.mayBeAttackers(set)
		}
	}
	return false
}

// mayBeAttackers reports whether a compromised token has made an edge, and not at its owner's address.
func (t *tracer) mayBeAttackers(e Edge) bool {
	i, isMember := t.index[e.Parent]
	if !isMember {
		return false
	}
	standing := t.part.Members[i].Standing
	byOwner := standing == Stolen && t.originOf(e) == fromHome
	return standing.Compromised() && !byOwner
}
