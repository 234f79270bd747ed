package lineage

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"
)

// Suspicion is the evidence from which a trace starts.
type Suspicion struct {
	Cluster string
	// Token has the ids under which the log may know the token that is judged compromised: its accessor, raw and hashed.
	Token   []string
	Entity  string    // all of whose tokens are judged compromised; empty: none
	Witness []string  // with Entity: the ids of the token that the evidence is about
	Found   []string  // tokens of the attacker whose making the log does not show
	Address string    // of the suspect; empty: it is not known
	At      time.Time // of the evidence
	Certain bool      // the evidence is proof by itself, such as the use of a decoy
	Scope   Scope

	// Of the token, in case the record of its making was cut. Policies is a PolicySet.
	Issued   time.Time
	Policies []string

	Networks Networks
}

// Scope is how far a trace may blame credentials.
type Scope int

// The scopes.
const (
	ByEvidence Scope = iota // up to the stolen credential, and down to what the attacker has made with it
	Everything              // a person has named the token: all that was made with it, and nothing above it
	Precaution              // a person pauses an entity: nothing is blamed
)

// Standing is whose a credential is, as far as the log shows.
type Standing int

// The standings, from the least suspicious.
const (
	Owned     Standing = iota // the owner of a stolen token has made it; it is in the part because it ends with that token
	Doubtful                  // the attacker may have made it
	Presumed                  // it was made during the attack, from an address that the attacker and the owner share
	Attackers                 // the attacker has made it
	Stolen                    // it has an owner, and the attacker has it too
)

// Compromised reports whether a response ends a credential of this standing.
func (s Standing) Compromised() bool { return s >= Presumed }

// Member is one credential of the compromised part, with the edge that made it. Of the stolen one that edge may be unknown.
type Member struct {
	Edge
	Standing Standing
	Falls    bool // it ends with a compromised token, or may
}

// Part is the compromised part of the graph.
type Part struct {
	Members   []Member // a maker before what it has made
	Truncated bool     // there are more than MaxMembers
}

// MaxMembers bounds a part. Beyond it the newest of each generation are kept.
const MaxMembers = 20_000

// Trace finds the compromised part: up to the credential that was stolen, and down to all that was made with it.
func Trace(ctx context.Context, source Source, s Suspicion) (Part, error) {
	t := &tracer{
		Suspicion: s, source: everyWrite{source},
		makers: make(map[string][]Edge), uses: make(map[string][]Use), homes: make(map[string]*home),
		index: make(map[string]int), onPath: make(map[string]Standing),
	}
	if err := t.load(ctx, s.Token); err != nil {
		return Part{}, err
	}
	tops, err := t.climb(ctx)
	if err != nil {
		return Part{}, err
	}
	detour, err := t.climbDetour(ctx)
	if err != nil {
		return Part{}, err
	}
	tops = append(tops, detour...)
	for _, id := range s.Found {
		tops = append(tops, Member{Edge: Edge{Cluster: s.Cluster, Child: id, Kind: Token}, Standing: Attackers})
	}
	if err := t.descend(ctx, tops, t.Entity); err != nil {
		return Part{}, err
	}
	aliases, err := t.possibleAliases(ctx)
	if err != nil {
		return Part{}, err
	}
	if err := t.descend(ctx, aliases, ""); err != nil {
		return Part{}, err
	}
	return t.part, nil
}

// tracer is the state of one trace.
type tracer struct {
	Suspicion
	source Source

	makers map[string][]Edge // by child, of the credentials that were loaded
	uses   map[string][]Use
	homes  map[string]*home
	onPath map[string]Standing // between the stolen credential and the token of the evidence

	part  Part
	index map[string]int // into part.Members
}

// load reads who made some credentials, and where they were used.
func (t *tracer) load(ctx context.Context, ids []string) error {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		_, loaded := t.makers[id]
		return loaded
	})
	if len(ids) == 0 {
		return nil
	}
	edges, err := t.source.EdgesTo(ctx, t.Cluster, ids)
	if err != nil {
		return err
	}
	uses, err := t.source.UsesOf(ctx, t.Cluster, ids)
	if err != nil {
		return err
	}
	for _, id := range ids {
		t.makers[id] = nil
	}
	for _, e := range edges {
		t.makers[e.Child] = append(t.makers[e.Child], e)
	}
	for _, use := range uses {
		t.uses[use.Credential] = append(t.uses[use.Credential], use)
	}
	return nil
}

// makerOf gives the edge that made a loaded credential. For a password or a role that is the last change before the evidence.
func (t *tracer) makerOf(id string) (Edge, bool) {
	edges := t.makers[id]
	if len(edges) == 0 {
		return Edge{}, false
	}
	made := edges[0]
	for _, e := range edges[1:] {
		changed := e.Kind.isRewritable() && !e.At.After(t.At)
		if changed || kindOf(made.Parent) == Role {
			made = e
		}
	}
	return made, true
}

// memberAt describes a credential at which the descent begins.
func (t *tracer) memberAt(id string, standing Standing) Member {
	made, known := t.makerOf(id)
	if !known {
		made = Edge{Cluster: t.Cluster, Child: id, Kind: kindOf(id)}
	}
	return Member{Edge: made, Standing: standing}
}

// add adds a member, or raises the standing of one that is there. It reports whether what that has made must be judged.
func (t *tracer) add(m Member) bool {
	if i, known := t.index[m.Child]; known {
		old := &t.part.Members[i]
		old.Falls = old.Falls || m.Falls
		raised := m.Standing > old.Standing
		if raised && m.Kind.isRewritable() { // the write that counts is the more suspicious one
			m.Entity = cmp.Or(m.Entity, old.Entity)
			old.Edge = m.Edge
		}
		old.Standing = max(old.Standing, m.Standing)
		return raised
	}
	if len(t.part.Members) >= MaxMembers {
		t.part.Truncated = true
		return false
	}
	t.index[m.Child] = len(t.part.Members)
	t.part.Members = append(t.part.Members, m)
	return true
}

// completeLogin gives a login credential the role and the entity that a login with it shows.
func (m *Member) completeLogin(login Edge) {
	m.Path = cmp.Or(m.Path, login.Path)
	m.Namespace = cmp.Or(m.Namespace, login.Namespace)
	m.Entity = cmp.Or(login.Entity, m.Entity)
}

// Radius is the blast radius of a response: the tokens that end besides the one of the evidence.
type Radius struct {
	Tokens int `json:"tokens"`
	Shared int `json:"shared"` // those of them that may be in other hands than the attacker's
}

// Radius counts by the log, so it includes tokens that have ended since. token has the ids of the token of the evidence.
func (p Part) Radius(token []string) Radius {
	var r Radius
	for _, m := range p.Members {
		ends := m.Standing.Compromised() || m.Falls
		revocable := m.Kind == Token || m.Kind == Wrapping
		if !ends || !revocable || slices.Contains(token, m.Child) {
			continue
		}
		r.Tokens++
		if m.Standing != Attackers {
			r.Shared++
		}
	}
	return r
}

// Gap is a time of which audit records were lost.
type Gap struct{ From, Until time.Time }

// AttackBegan is since when the attacker is assumed to have been at work, where the log shows nothing earlier.
func (s Suspicion) AttackBegan() time.Time { return s.At.Add(-attackWindow) }

// AddGaps adds an unknown node for each gap during the attack.
func (p *Part) AddGaps(s Suspicion, gaps []Gap) {
	for _, gap := range gaps {
		if gap.Until.Before(s.AttackBegan()) || gap.From.After(s.At.Add(gapsAfterEvidence)) {
			continue
		}
		e := Edge{Cluster: s.Cluster, Child: Lost.id(strconv.FormatInt(gap.From.Unix(), 10)), Kind: Lost, At: gap.From}
		e.Bond = BondOrphan
		p.Members = append(p.Members, Member{Edge: e, Standing: Doubtful})
	}
}

// gapsAfterEvidence allows for the time that a response takes. After it the attacker has nothing left to make credentials with.
const gapsAfterEvidence = time.Minute
