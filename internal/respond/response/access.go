package response

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
)

const (
	// CredentialsAtOnce bounds a goal's requests to Vault that are under way.
	CredentialsAtOnce = 16
	// freshFor is how long after a look an act may rest on it.
	freshFor = 2 * time.Second
	// listLasts is how long a list of offspring counts as complete. It is renewed sooner, unless the process was held up.
	listLasts = 8 * time.Second
	// patience is how long something may outlive its token before people are told. Vault ends leases one by one, and
	// tries again for days where a database does not answer.
	patience = 10 * time.Second
)

// pursueAccess ends a token or waits for its entity to be disabled, and then ends what lives on of it. Vault ends children
// and leases by itself, but not orphans. For a goal that has ended it only looks for what the log tells late.
func (s *State) pursueAccess(g *Goal) {
	pursued := g.Work.Ending == "" || !g.running()
	if g.inheritAll(); pursued {
		s.listOffspring(g)
		s.decideBystanders(g)
	}
	busy, left, waiting := 0, false, !g.listed || g.listing || g.outdated
	for _, c := range g.members {
		if c.busy {
			busy++
		}
	}
	for _, c := range g.members {
		switch c.inherit(); {
		case c.busy, !pursued && !c.owed, c.stage >= stageLeft, busy >= CredentialsAtOnce:
		case !c.ready && (c.peeked || c.exempt || c.Lease || g.root.stage != stageGone):
		case !c.ready: // a long chain of children has ended with its root, and must not cost a round for each link
			c.busy, c.peeked = true, true
			busy++
			s.do(c.inspection(g))
		case c.stage == stageAlive && s.since(c.seen) < freshFor && pursued:
			s.revoke(g, c)
		case c.stage != stageBystander && (c.owed || s.since(c.seen) >= s.backoff(g)) && (c != g.root || g.Action == escalation.Revoke):
			c.busy, c.stage = true, stageUnseen
			busy++
			s.do(c.inspection(g))
		}
		left = left || c.stage == stageLeft
		waiting = waiting || c.stage < stageLeft && !c.exempt
	}
	if !g.running() {
		return
	}
	if !waiting && (left || g.truncated) {
		g.stop(Withdrawn, "something that the attacker may have made lives on")
	}
	switch {
	case g.Work.Ending == "" && !waiting,
		g.Work.Ending != "" && !slices.ContainsFunc(g.members, func(c *credential) bool { return c.busy || c.owed }):
		s.end(g)
	case s.since(g.Started) >= patience && !g.byHand():
		s.markStuck(g)
	}
	if g.progressed && s.since(g.saved) >= time.Second { // a thousand orphans must not cost a thousand writes
		g.progressed, g.saved = false, s.now
		s.save(g)
	}
}

// listOffspring asks for what was made with the token: at first, again after the last act, and while the goal is watched.
func (s *State) listOffspring(g *Goal) {
	due := g.listedAt.IsZero() || s.since(g.listedAt) >= s.backoff(g) ||
		g.outdated && g.listed && !slices.ContainsFunc(g.members, func(c *credential) bool { return c.busy || c.stage == stageAlive })
	if g.listing || !due {
		return
	}
	g.listing, g.listedAt, g.outdated = true, s.now, false
	whom := g.Work.Trigger.Whom
	list := ListOffspring{Ref: g.ref(""), Accessors: []string{cmp.Or(whom.Accessor, g.root.accessor), whom.AccessorHash}}
	if list.Accessors = slices.DeleteFunc(list.Accessors, func(a string) bool { return a == "" }); g.Action == escalation.Disable {
		list.Entity = whom.Entity
	}
	s.do(list)
}

// revoke ends a token that was just seen alive, if the goal may.
func (s *State) revoke(g *Goal, c *credential) {
	// Nothing ends before it is known that none of our own tokens would end with it. A person does not wait for the store.
	if !g.listed && (!g.byHand() || g.listProblem == "") ||
		slices.ContainsFunc(g.members, func(m *credential) bool { return m.ours && m.stage == stageUnseen }) {
		return
	}
	if !g.running() {
		s.takeUp(g, c)
		c.stage = stageLeft
		return
	}
	if g.blocked != "" {
		s.giveUp(g, c, g.blocked)
		return
	}
	if !s.permits(g) {
		return
	}
	if g.Work.Trigger.unarmed(*g.guards, escalation.Revoke) != "" { // under a goal to disable
		s.giveUp(g, c, "it has no entity to disable, and revoking is not armed: enrich revoke "+c.accessor)
		return
	}
	first := g.Effect.IsZero() && !c.Tried
	c.busy, c.Tried, c.stage = true, true, stageUnseen
	if s.markActing(g); first || c.Charged { // what costs budget is stored before it leaves
		s.save(g)
	}
	s.do(RevokeToken{act{g.ref(c.Child), g.byHand()}, c.accessor})
}

// giveUp leaves a credential alive, and names it. Without its first one a goal is over.
func (s *State) giveUp(g *Goal, c *credential, why string) {
	c.stage, c.owed, g.progressed = stageLeft, false, true
	if c == g.root {
		g.stop(Withdrawn, why)
	} else {
		c.Detail = why
	}
}

// fail enters a problem with a credential.
func (s *State) fail(g *Goal, c *credential, p Problem) {
	if c.problem = p.Text; p.Lasts == ForGood || p.Lasts == UntilMended && g.byHand() {
		c.problem = ""
		s.giveUp(g, c, p.Text)
	}
}

// prove enters that a credential works no more.
func (s *State) prove(g *Goal, c *credential) {
	c.stage, c.Proved, c.problem, g.progressed = stageGone, s.now, "", true
	if !g.running() {
		return
	}
	if g.outdated = g.outdated || c.Tried || c == g.root; c.Tried {
		s.markEffect(g)
	}
	if c == g.root && g.Action == escalation.Revoke {
		s.note(NoteTook, g)
	}
}

// decideBystanders decides about live tokens that the thief may not have made, once all are known. A revocation takes them
// along if the budget has a unit for each. A disable can be undone, and leaves them.
func (s *State) decideBystanders(g *Goal) {
	count := 0
	for _, c := range g.members {
		if c.stage == stageBystander {
			count++
		} else if c.stage == stageUnseen && !c.Lease && c.ready {
			return
		}
	}
	if count == 0 {
		return
	}
	charged := s.charged(g.Cluster, time.Hour)
	for _, c := range g.members {
		if _, paid := charged[c.Name]; paid && c.stage == stageBystander {
			count--
		}
	}
	spent, free := s.room(g, escalation.Revoke, count)
	take := g.Action == escalation.Revoke && spent == ""
	for _, c := range g.members {
		switch {
		case c.stage != stageBystander:
		case !g.running():
			c.stage = stageAlive
		case !take:
			s.giveUp(g, c, "it was made before the attack or from another address, and may be somebody else's: enrich revoke "+c.accessor)
		case free:
			c.stage, c.Charged = stageAlive, true
		}
	}
	if take && free && g.running() {
		s.save(g) // which reserves their part
	}
}

func (f OffspringListed) apply(s *State) {
	g := s.Goal(f.Plan)
	if g == nil || !g.listing {
		return
	}
	if g.listing, g.listProblem = false, f.Problem.Text; f.Problem.Text != "" {
		if g.outdated = true; g.byHand() && g.root.stage == stageGone && g.running() {
			g.stop(Withdrawn, f.Problem.Text)
		}
		g.listed = false
		return
	}
	g.listed, g.truncated = true, f.Truncated || g.Work.Trigger.Whom.Unhashed
	g.inheritAll()
	for _, made := range f.All {
		c := s.adopt(g, made)
		if c == nil {
			continue
		}
		switch c.inherit(); {
		case c.exempt:
		case !made.Expires.IsZero() && made.Expires.After(s.now):
			s.outlives(g, c, "it cannot be revoked, and works until "+made.Expires.UTC().Format(time.RFC3339)+
				" unless its policies are deleted or Vault is sealed")
		case !made.Expires.IsZero(),
			made.Lease && g.Action == escalation.Revoke && !g.running(), // it ends with its token
			made.Lease && g.Action == escalation.Disable && !c.suspect:
			c.stage = stageExempt
		default:
			c.ours = slices.Contains(f.Ours, made.Child)
		}
	}
}

// outlives names a credential that no act can end.
func (s *State) outlives(g *Goal, c *credential, why string) {
	s.takeUp(g, c)
	s.giveUp(g, c, why)
}

// takeUp has another goal go on with a live credential that a goal has ended without.
func (s *State) takeUp(g *Goal, c *credential) {
	if s.watched(g) && !g.told(c) {
		s.repeat(g)
	}
}

func (f CredentialSeen) apply(s *State) {
	g := s.Goal(f.Plan)
	if g == nil || g.byID[f.ID] == nil || !g.byID[f.ID].busy {
		return
	}
	c := g.byID[f.ID]
	if whom := g.Work.Trigger.Whom; f.Unlisted && whom.Accessor != "" && whom.AccessorHash != "" { // so the index knows this device
		f.Gone, f.Problem = true, Problem{}
	}
	if !c.ready && !f.Gone {
		c.busy = false
		return
	}
	retried := c.owed && c.Tried
	c.busy, c.owed, c.seen = false, false, s.now
	if g.identify(c, f); c.ours && !f.Gone && (f.Problem.Text == "" && !f.Orphan || f.Problem.Lasts == ForGood) {
		g.blocked = "it has made one of custom-vault's own tokens or a protected one, which would end with it: make that one an orphan"
	}
	switch {
	case f.Problem.Text != "":
		s.fail(g, c, f.Problem)
	case f.Gone:
		s.prove(g, c)
	case c.Lease:
		s.leaseLives(g, c)
	case c == g.root && f.Spared != "":
		s.giveUp(g, c, f.Spared)
	case g.Action == escalation.Disable && f.Entity == g.Work.Trigger.Whom.Entity && !f.Login:
		c.stage = stageRefused
	case c != g.root && f.Login, f.Spared != "" && !c.suspect: // a forged line must not choose whose token ends
		c.stage = stageExempt
	case f.Spared != "":
		c.spared = true
		s.outlives(g, c, f.Spared)
	case retried: // it is seen once more before the next try
		if c == g.root {
			s.note(NoteTook, g)
		}
	case c.suspect || c.Charged || g.takesAll():
		c.stage = stageAlive
	default:
		c.stage = stageBystander
	}
}

func (s *State) leaseLives(g *Goal, c *credential) {
	c.problem = "Vault has not ended it yet"
	switch {
	case c.parent.stage != stageGone || c.parent == g.root && g.Action == escalation.Disable:
		s.outlives(g, c, "it ends only with its token: vault lease revoke "+c.Child)
	case g.byHand() && s.since(c.parent.Proved) >= patience:
		s.giveUp(g, c, c.problem)
	}
}

// takesAll reports whether people have asked for all that was made with the token.
func (g *Goal) takesAll() bool {
	t := &g.Work.Trigger
	return g.byHand() && g.Action == escalation.Revoke || t.Consent != nil && t.Made > 0
}

func (f Revoked) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil || g.byID[f.ID] == nil || !g.byID[f.ID].busy {
		return
	}
	c := g.byID[f.ID]
	c.unsure = c.unsure || !f.Problem.NoEffect
	c.busy, c.owed, c.seen, c.Tried = false, !f.Problem.NoEffect, s.now, c.unsure
	if f.Problem.NoEffect {
		s.save(g)
	} else if c != g.root { // the goal may end before it is proved
		g.outdated = true
	}
	if s.fail(g, c, f.Problem); f.Problem.NoEffect && c == g.root {
		s.note(NoteTook, g)
	}
}
