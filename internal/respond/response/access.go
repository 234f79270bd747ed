package response

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
)

const (
	// CredentialsAtOnce bounds a goal's requests to Vault that are under way.
	CredentialsAtOnce = 16
	// freshFor is how long after a look an act may rest on it.
	freshFor = 2 * time.Second
	// traceLasts is how long a trace counts as complete. It is renewed sooner, unless the process was held up.
	traceLasts = 8 * time.Second
	// patience is how long something may outlive its token before people are told. Vault ends leases one by one, and
	// tries again for days where a database does not answer.
	patience = 10 * time.Second
)

// pursueAccess ends the compromised part of the credential graph. A goal is met when each member is seen dead, no unknown node is
// left, and the log has caught up. For a goal that has ended it only looks for what the log tells late.
func (s *State) pursueAccess(g *Goal) {
	pursued := g.Work.Ending == "" || !g.running()
	if pursued {
		s.trace(g)
	}
	tally := s.advanceAll(g, pursued)
	if !g.running() {
		return
	}
	if g.Work.Ending == "" && s.complete(g, tally) {
		if tally.left || g.truncated || !g.log.caughtUp {
			g.stop(Withdrawn, cmp.Or(g.root.reason, "a credential that the attacker may hold still works"))
		}
		s.end(g)
		return
	}
	switch {
	case g.Work.Ending != "" && !tally.underWay:
		s.end(g)
		return
	case s.since(g.Started) >= patience && !g.byHand():
		s.markStuck(g)
	}
	if g.progressed && s.since(g.saved) >= time.Second { // a thousand orphans must not cost a thousand writes
		g.progressed, g.saved = false, s.now
		s.save(g)
	}
}

// tally is how the members of a family stand.
type tally struct {
	open     bool // a compromised one is still to be ended
	unsorted bool // a doubtful one is still to be looked at
	unknown  bool // an unknown node waits for a sweep
	left     bool // one is listed
	underWay bool // a task is under way, or a look is owed
}

// advanceAll takes the next step for each member.
func (s *State) advanceAll(g *Goal, pursued bool) (t tally) {
	free := CredentialsAtOnce
	for _, c := range g.members {
		if c.busy {
			free--
		}
	}
	for _, c := range g.members {
		g.inherit(c)
		if !c.busy && free > 0 && (pursued || c.owed) && g.concerns(c) {
			s.advance(g, c, pursued)
			if c.busy {
				free--
			}
		}
		t.underWay = t.underWay || c.busy || c.owed
		t.left = t.left || (c.stage == stageLeft && !c.exempt)
		switch {
		case !g.concerns(c):
		case c.Kind == lineage.Unknown && c.Standing.Compromised():
			t.unknown = true
		case c.Standing.Compromised():
			t.open = true
		default:
			t.unsorted = true
		}
	}
	return t
}

// concerns reports whether something is still to be done or found out about a member.
func (g *Goal) concerns(c *credential) bool {
	switch {
	case c.stage >= stageLeft:
		return false
	case c.owed, g.isWitness(c) && !c.inspected:
		return true
	}
	return !c.exempt && (c.Standing > lineage.Owned || (c.Kind == lineage.Lease && g.Action == escalation.Revoke))
}

// complete reports whether nothing is left to wait for. Until then it sweeps, and asks how far the log is read.
func (s *State) complete(g *Goal, t tally) bool {
	if t.open {
		g.log.reset()
	}
	if s.chase(g) || t.open || !g.traced {
		return false
	}
	if !s.awaitLog(g) || g.tracing || g.outdated || t.unsorted || t.underWay {
		return false
	}
	if t.unknown {
		s.sweepForUnknown(g)
	}
	return !t.unknown
}

// advance takes the next step for one member.
func (s *State) advance(g *Goal, c *credential, pursued bool) {
	switch {
	case g.Action == escalation.Disable && (c == g.root || (g.root.stage < stageLeft && !c.owed)): // see pursueEntity
	case !g.running() && !s.isNews(g, c):
	case c.hasAccessor(), c.Kind == lineage.Lease:
		s.advanceInVault(g, c, pursued)
	case !g.traced && !c.owed:
	case c.Kind == lineage.Batch:
		s.advanceBatch(g, c)
	case !c.Expires.IsZero() && !c.Expires.After(s.now):
		c.stage = stageExempt
	case !g.running():
		s.takeUp(g, c)
	case !c.Standing.Compromised():
		s.listDoubtful(g, c)
	case !c.cleared, c.Kind == lineage.Unknown:
	case c.Kind == lineage.SecretID:
		s.advanceInVault(g, c, pursued)
	case c.Kind.LogsIn():
		s.disableLogin(g, c)
	default:
		s.list(g, c, unendable(c))
	}
}

// advanceInVault looks at a credential that Vault can be asked about, or ends one that was just seen alive.
func (s *State) advanceInVault(g *Goal, c *credential, pursued bool) {
	if s.takeOverProof(g, c) {
		return
	}
	mustLook := c.owed || (g.isWitness(c) && !c.inspected)
	switch {
	case c.waits && !mustLook: // it may end with its maker
		c.stage = stageUnseen
	case c.stage == stageAlive && s.since(c.seen) < freshFor && pursued:
		if c.cleared {
			s.endCredential(g, c)
		}
	case c.owed || c.stage == stageAlive || s.since(c.seen) >= s.accessPace(g) || (c.covered && c.problem == "" && !c.Tried):
		c.busy, c.stage = true, stageUnseen
		s.do(c.inspection(g))
	}
}

// accessPace is how often a goal asks again. While Vault is sealed it stays quick: after the unseal it races the attacker.
func (s *State) accessPace(g *Goal) time.Duration {
	if g.running() && !g.Work.Paused.IsZero() {
		return sealedPace
	}
	return s.backoff(g)
}

func (c *credential) inspection(g *Goal) Task {
	switch c.Kind {
	case lineage.Lease:
		return InspectLease{g.ref(c.id)}
	case lineage.SecretID:
		return InspectSecretID{Ref: g.ref(c.id), SecretID: c.secretID(), FirstSeen: c.At}
	case lineage.Wrapping:
		return InspectToken{g.ref(c.id), cmp.Or(c.accessor, c.Accessor)}
	default:
		return InspectToken{g.ref(c.id), c.accessor}
	}
}

// endCredential revokes a token or destroys a secret id that was just seen alive, if the goal may.
func (s *State) endCredential(g *Goal, c *credential) {
	// Nothing ends before its blast radius is known. A person does not wait for the store.
	if !g.traced && (!g.byHand() || g.traceProblem == "") {
		return
	}
	if !g.running() {
		s.takeUp(g, c)
		return
	}
	if !s.permits(g) || !s.admitsRadius(g, c) {
		return
	}
	first := g.Effect.IsZero() && !c.Tried
	c.busy, c.Tried, c.stage = true, true, stageUnseen
	s.markActing(g)
	if first { // what costs budget is stored before it leaves
		s.save(g)
	}
	if c.Kind == lineage.SecretID {
		s.do(DestroySecretID{act{g.ref(c.id), g.byHand()}, c.secretID()})
		return
	}
	s.do(RevokeToken{act{g.ref(c.id), g.byHand()}, c.accessor})
}

// advanceBatch deals with a batch token, which nothing can revoke. It ends with its parent, or is refused with its entity.
func (s *State) advanceBatch(g *Goal, c *credential) {
	sameEntity := c.Entity != "" && c.Entity == g.Work.Trigger.Whom.Entity
	loginShut := c.parent != nil && c.parent.Kind != lineage.SecretID && c.FromLogin() && c.parent.stage >= stageGone
	switch {
	case c.Bond == lineage.BondChild && c.parent != nil && c.parent.stage == stageGone:
		c.Thing.Detail = "it has ended with its parent"
		s.prove(g, c)
	case !c.Expires.IsZero() && !c.Expires.After(s.now):
		c.Thing.Detail = "it has expired"
		s.prove(g, c)
	case loginShut, g.Action == escalation.Disable && sameEntity && g.root.stage == stageGone:
		c.Thing.Detail = "its entity is disabled"
		s.prove(g, c)
	case c.parent != nil && g.concerns(c.parent) && (c.Bond == lineage.BondChild || c.FromLogin()):
	case !g.running():
		s.takeUp(g, c)
	case c == g.root && g.isOnlyWayIn(c):
		c.Entity = g.Work.Trigger.Whom.Entity
		s.disableLogin(g, c)
	default:
		s.list(g, c, unendable(c))
	}
}

// isOnlyWayIn reports whether a batch token is itself what was stolen, and stands for its entity as its parent does. One that the
// attacker has made, or that a broker has made for a customer, must not cost the entity its access.
func (g *Goal) isOnlyWayIn(batch *credential) bool {
	makerKnown := slices.ContainsFunc(g.members, func(c *credential) bool { return c != batch && c.parent == nil })
	return g.Work.Trigger.Whom.Entity != "" && batch.parent == nil && !makerKnown && !batch.Narrowed
}

// abandon ends a goal without its first credential.
func (s *State) abandon(g *Goal, why string) {
	g.root.stage, g.root.owed, g.progressed = stageLeft, false, true
	g.stop(Withdrawn, why)
}

// giveUp leaves a credential alive, and lists it with a reason. A goal to disable is over without its entity.
func (s *State) giveUp(g *Goal, c *credential, why string) {
	if c == g.root && g.Action == escalation.Disable {
		s.abandon(g, why)
		return
	}
	s.list(g, c, why)
}

// fail enters a problem with a credential.
func (s *State) fail(g *Goal, c *credential, p Problem) {
	c.problem = p.Text
	s.notePause(g, p)
	if p.Lasts == ForGood || (p.Lasts == UntilMended && g.byHand()) {
		c.problem = ""
		s.giveUp(g, c, p.Text)
	}
}

// prove enters that a credential works no more.
func (s *State) prove(g *Goal, c *credential) {
	c.stage, c.Proved, c.problem, c.Command, c.Watched, g.progressed = stageGone, s.now, "", "", false, true
	if !g.running() {
		return
	}
	if c.Standing.Compromised() && c.Kind != lineage.Unknown { // it may have worked after the last marker
		g.log.reset()
	}
	g.outdated = g.outdated || c.Tried || c == g.root
	if c.Tried {
		s.markEffect(g)
	}
	if c == g.root && g.Action == escalation.Revoke {
		s.note(NoteTook, g)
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
	retried := c.owed && c.Tried
	c.busy, c.owed, c.seen, c.problem = false, false, s.now, ""
	g.identify(c, f)
	s.notePause(g, f.Problem)
	switch {
	case f.Problem.Text != "":
		s.fail(g, c, f.Problem)
	case f.Gone:
		s.noteGone(g, c)
		s.prove(g, c)
	case c.stage == stageGone: // under the name that Vault has told
	case c.Kind == lineage.Lease:
		s.leaseLives(g, c)
	default:
		c.inspected, c.orphan = true, f.Orphan
		s.sortAlive(g, c, f, retried)
	}
}

// sortAlive decides about a token or a secret id that Vault has just shown alive.
func (s *State) sortAlive(g *Goal, c *credential, seen CredentialSeen, retried bool) {
	c.spared = seen.Spared != ""
	madeByToken := c != g.root && c.Standing != lineage.Stolen && !c.FromLogin()
	switch {
	case c == g.root && c.spared:
		s.abandon(g, seen.Spared)
	case g.Action == escalation.Disable && seen.Entity == g.Work.Trigger.Whom.Entity && g.root.stage == stageGone:
		c.stage = stageRefused
	case seen.Login && madeByToken: // a forged line must not choose whose token ends
		c.stage = stageExempt
	case c.Standing == lineage.Owned, c.exempt:
	case c.spared && (!c.Standing.Compromised() || (g.byHand() && s.since(c.At) > time.Hour)):
		c.stage = stageExempt
	case !g.running():
		s.takeUp(g, c)
	case c.spared:
		s.list(g, c, seen.Spared)
	case !c.Standing.Compromised():
		g.inherit(c)
		if !c.waits {
			s.listDoubtful(g, c)
		}
	case retried: // it is seen once more before the next try
		if c == g.root {
			s.note(NoteTook, g)
		}
	default:
		c.stage = stageAlive
	}
}

func (s *State) leaseLives(g *Goal, c *credential) {
	c.problem = "Vault has not ended it yet"
	switch {
	case !g.running() && g.Action == escalation.Revoke: // it ends with its token
		c.stage = stageExempt
	case !c.covered && c.Standing == lineage.Owned:
		c.stage = stageExempt
	case !g.running():
		s.takeUp(g, c)
	case !c.covered:
		s.list(g, c, "it ends only with its token")
	case g.byHand() && s.since(cmp.Or(c.parent.Proved, g.Started)) >= patience:
		s.list(g, c, c.problem)
	}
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
	s.fail(g, c, f.Problem)
	if f.Problem.NoEffect && c == g.root {
		s.note(NoteTook, g)
	}
}
