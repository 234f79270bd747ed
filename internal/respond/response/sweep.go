package response

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/lineage"
)

const (
	// outrunToSweep is how many traces must show tokens that the attacker has made during the goal, before a sweep.
	outrunToSweep = 2
	// clockSlack allows for the difference between two clocks, or between the making of a token and its record.
	clockSlack = 2 * time.Second
	// maxFound bounds Trigger.Found.
	maxFound = 1000
)

// sweep is the search among all accessors for tokens that the log has not shown, because it is late or a record was cut.
type sweep struct {
	busy    bool
	chasing bool // the task under way is a chase
	failed  time.Time
	outrun  int    // traces since the last fruitless chase that showed new orphans
	problem string // why a family that outruns the log cannot be chased
}

// outruns reports whether the attacker has made a token after the goal began.
func (g *Goal) outruns(c *credential) bool {
	return c.At.After(g.Started) && c.Kind == lineage.Token && c.Standing.Compromised() && !c.FromLogin()
}

// fellToOurRequest reports whether a token is the child of one that the goal has revoked. The attacker has not got away with it.
func (c *credential) fellToOurRequest() bool {
	return c.Bond == lineage.BondChild && c.parent != nil && c.parent.Tried && c.parent.stage == stageGone
}

// chase sweeps while the attacker moves from orphan to orphan faster than the log arrives. It reports whether it is doing so.
func (s *State) chase(g *Goal) bool {
	w := &g.sweep
	if w.busy || w.outrun < outrunToSweep || w.problem != "" {
		return w.busy
	}
	catching := slices.ContainsFunc(g.members, func(c *credential) bool { return c.swept && c.stage < stageLeft && !c.owed && !c.Tried })
	head := g.newestOrphan()
	if head == nil {
		return false
	}
	if !catching && s.since(w.failed) >= s.accessPace(g) {
		w.busy, w.chasing = true, true
		s.do(Sweep{
			Ref: g.ref(""), Namespace: head.Namespace, Since: head.At.Add(-clockSlack), Policies: head.Policies,
			PeersSince: g.Work.Trigger.Evidence.Time(),
		})
	}
	return true
}

// newestOrphan is the last one of the attacker whose policies the log shows; nil: there is none.
func (g *Goal) newestOrphan() (newest *credential) {
	for _, c := range g.members {
		if g.outruns(c) && c.Parent != "" && len(c.Policies) > 0 && (newest == nil || c.At.After(newest.At)) {
			newest = c
		}
	}
	return newest
}

// unknownNodes are those that wait for a sweep, the oldest first.
func (g *Goal) unknownNodes() []*credential {
	nodes := slices.DeleteFunc(slices.Clone(g.members), func(c *credential) bool {
		return c.Kind != lineage.Unknown || !c.Standing.Compromised() || !g.concerns(c)
	})
	slices.SortStableFunc(nodes, func(a, b *credential) int { return a.At.Compare(b.At) })
	return nodes
}

// sweepForUnknown looks for the tokens that cut records have made. The log must have caught up, or others' new tokens look alike.
func (s *State) sweepForUnknown(g *Goal) {
	if s.since(g.sweep.failed) < s.accessPace(g) {
		return
	}
	oldest := g.unknownNodes()[0]
	g.sweep.busy, g.sweep.chasing = true, false
	s.do(Sweep{Ref: g.ref(""), Namespace: oldest.Namespace, Since: oldest.At.Add(-lineage.CutRecordLag)})
}

func (f Swept) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil || !g.sweep.busy {
		return
	}
	g.sweep.busy = false
	s.notePause(g, f.Problem)
	lasting := f.Problem.Lasts != Passing
	switch {
	case f.Problem.Text != "" && !lasting:
		g.sweep.failed = s.now
	case g.sweep.chasing && lasting:
		s.giveUpChase(g, f.Problem.Text)
	case g.sweep.chasing:
		s.catch(g, f)
	case lasting:
		for _, node := range g.unknownNodes() {
			s.list(g, node, cutRecord+", and "+f.Problem.Text)
		}
	default:
		s.resolveUnknown(g, f.Tokens)
	}
}

const cutRecord = "the record of a request was cut, so what it has made is not known"

// giveUpChase tells people at once that the family outruns the response. The goal goes on revoking what the log shows.
func (s *State) giveUpChase(g *Goal, why string) {
	g.sweep.problem = why
	if !g.byHand() {
		s.markStuck(g)
	}
}

// catch takes the new orphans that have the attacker's policies, unless the log shows that others make such tokens too.
func (s *State) catch(g *Goal, f Swept) {
	related := make(map[string]bool)
	for _, peer := range f.Peers {
		maker := g.byID[peer.Parent]
		related[peer.Child] = related[peer.Parent] || (maker != nil && maker.Standing.Compromised())
		if !related[peer.Child] {
			s.giveUpChase(g, "others make tokens with the same policies")
			return
		}
	}
	caught := false
	for _, token := range slices.Backward(f.Tokens) { // the newest is the one in his hand
		if token.Orphan && g.byID[token.ID] == nil {
			s.adoptSwept(g, token, lineage.Attackers)
			caught = true
		}
	}
	if !caught {
		g.sweep.outrun = outrunToSweep - 1
	}
}

// resolveUnknown matches unknown nodes with the tokens that the log has not shown.
func (s *State) resolveUnknown(g *Goal, tokens []Unlogged) {
	nodes := g.unknownNodes()
	var same, fewer []Unlogged
	requests := requestsOf(nodes)
	for _, token := range tokens {
		switch {
		case !token.Orphan: // a child of a compromised token has ended with it
		case slices.ContainsFunc(nodes, func(n *credential) bool { return n.mayHaveMade(token) && slices.Equal(n.policies(), token.Policies) }):
			same = append(same, token)
		case slices.ContainsFunc(nodes, func(n *credential) bool { return n.mayHaveMade(token) }):
			fewer = append(fewer, token)
		}
	}
	t := &g.Work.Trigger
	if len(same) > requests || len(t.Found)+len(same) > maxFound { // some are others', and nothing tells which
		same, fewer = nil, append(fewer, same...)
	}
	for _, token := range same {
		s.adoptSwept(g, token, lineage.Attackers)
		t.Found = append(t.Found, token.ID)
	}
	for _, token := range fewer {
		s.adoptSwept(g, token, lineage.Doubtful)
	}
	for _, node := range nodes {
		if len(same) < requests {
			s.list(g, node, cutRecord)
			continue
		}
		node.Tried, node.Thing.Detail = false, "the token that it made was found"
		s.prove(g, node)
	}
	s.save(g)
}

// requestsOf counts the requests behind some unknown nodes. If the cut took a request's id, it took it from both its records.
func requestsOf(nodes []*credential) int {
	ids, nameless := make(map[string]bool), 0
	for _, node := range nodes {
		if node.Request == "" {
			nameless++
		} else {
			ids[node.Request] = true
		}
	}
	return len(ids) + (nameless+1)/2
}

// policies are the most that the request of an unknown node can have handed on.
func (c *credential) policies() []string {
	if len(c.Policies) == 0 && c.parent != nil {
		return c.parent.Policies
	}
	return c.Policies
}

// mayHaveMade reports whether a token fits the time and the rights of an unknown node.
func (c *credential) mayHaveMade(token Unlogged) bool {
	earliest := c.At.Add(-lineage.CutRecordLag)
	if c.parent != nil {
		earliest = later(earliest, c.parent.At.Add(-clockSlack))
	}
	inTime := token.Created.After(earliest) && token.Created.Before(c.At.Add(clockSlack))
	return inTime && (lineage.Includes(c.policies(), token.Policies) || slices.Contains(c.policies(), "root"))
}

// adoptSwept adds a token that a sweep has just seen alive. It goes first, ahead of what the log has shown.
func (s *State) adoptSwept(g *Goal, token Unlogged, standing lineage.Standing) {
	if g.byID[token.ID] != nil {
		return
	}
	c := &credential{id: token.ID, accessor: token.Accessor, swept: true, seen: s.now, inspected: true, orphan: token.Orphan}
	c.Child, c.Kind, c.At, c.Policies, c.Standing = token.ID, lineage.Token, token.Created, token.Policies, standing
	c.ID = TokenID(cmp.Or(token.Accessor, token.ID))
	c.Name = aToken + c.ID.Key
	at := max(0, slices.IndexFunc(g.members, func(m *credential) bool { return !m.swept || m.stage != stageAlive }))
	g.members, g.byID[c.id] = slices.Insert(g.members, at, c), c
	s.sortAlive(g, c, CredentialSeen{Spared: token.Spared, Entity: token.Entity}, false)
}
