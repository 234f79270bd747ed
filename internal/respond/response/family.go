package response

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/observe"
)

// family is the pursuit of a goal that takes access away: the compromised part of the credential graph.
type family struct {
	root      *credential   // the token of the evidence, or the entity
	members   []*credential // a maker before what it has made
	byID      map[string]*credential
	witnesses []*credential     // tokens that may end with a member, and whose end needs a decision of its own
	stored    map[ThingID]Thing // what the store had when the pursuit began, or at the goal's end

	tracing, traced bool
	tracedAt        time.Time
	traceProblem    string
	truncated       bool
	outdated        bool // something has ended since the last trace began, and may have made more before
	radius          lineage.Radius

	log   logCheck
	sweep sweep

	leader        *Goal // see follows
	finishesAlone bool
	soughtLeader  time.Time

	progressed bool // since it was saved
	saved      time.Time
	repeated   bool // another goal goes on with it
	retried    bool // Vault was asked before to disable the entity, so the next look is not at once
}

// credential is one member of a family.
type credential struct {
	lineage.Member
	Thing
	id       string
	parent   *credential // nil: it is a top of the family
	accessor string      // raw
	stage    stage
	reason   string // why it is left alive

	protected bool // the log shows that it must not end
	spared    bool // Vault shows that
	inspected bool // Vault has said once that it is alive
	orphan    bool // by Vault's word
	swept     bool // a sweep has found it, and the log may never show it

	unsure  bool // a request to end it may yet arrive
	busy    bool // a task is under way
	owed    bool // the goal must not end before it was looked at
	seen    time.Time
	problem string

	// As of the last call of inherit.
	exempt  bool // it, or one of its makers, is not the attacker's to lose
	cleared bool // none of its makers can still turn out to be spared
	waits   bool // a token with which it would end is still to be revoked
	covered bool // such a token has ended
}

type stage int

// From stageLeft on nothing more is done about a credential.
const (
	stageUnseen stage = iota
	stageAlive        // and to be ended
	stageLeft         // alive, and listed
	stageGone
	stageRefused // Vault refuses it as long as an entity is disabled
	stageExempt  // not the attacker's, and neither is what it has made
)

// prepareAccess makes the family of a goal from what is stored of it.
func (s *State) prepareAccess(g *Goal) {
	if g.Work.Acted == nil {
		g.Work.Acted = &Progress{}
	}
	t := &g.Work.Trigger
	whom, things := t.Whom, g.Work.Acted.Things
	g.root = &credential{id: cmp.Or(whom.Token(), whom.Batch), owed: g.running()}
	g.root.Standing, g.root.Kind, g.root.Name = lineage.Stolen, lineage.Token, aToken+whom.Token()
	g.root.ID = TokenID(whom.Token())
	switch {
	case g.Action == escalation.Disable:
		g.root.ID, g.root.Name = EntityID(whom.Entity), anEntity+whom.Entity
	case whom.Token() == "" && whom.Batch != "":
		g.root.Kind, g.root.Name, g.root.owed = lineage.Batch, aBatchToken, false
		g.root.ID = ThingID{lineage.Batch, whom.Batch}
	}
	g.members, g.byID = []*credential{g.root}, map[string]*credential{g.root.id: g.root}
	if whom.AccessorHash != "" {
		g.byID[whom.AccessorHash] = g.root
	}
	g.remember()
	if len(things) > 0 {
		g.root.Thing = things[0]
	}
	switch {
	case !g.root.Proved.IsZero():
		g.root.stage, g.root.owed = stageGone, false
	case !g.running():
		g.root.stage = stageLeft
	case g.Action == escalation.Revoke && g.root.id == "":
		s.abandon(g, "no token is named")
	case g.Action == escalation.Revoke:
	case whom.Entity == "":
		s.abandon(g, "the token has no entity that could be disabled: revoke the token")
	case t.Again != "": // it is only about orphans, and must not undo what a person has done to the entity
		g.root.stage, g.root.owed, g.root.Proved, g.root.Thing.Detail = stageGone, false, s.now, "by plan "+t.Again
	default:
		s.entity(g.Cluster, whom.Entity)
	}
}

func (g *Goal) remember() {
	g.stored = make(map[ThingID]Thing, len(g.Work.Acted.Things))
	for _, thing := range g.Work.Acted.Things {
		g.stored[thing.ID] = thing
	}
}

// inheritThings lets a goal start with what the goal that it repeats has proved. repeated may be nil.
func (g *Goal) inheritThings(repeated *Goal) {
	if repeated == nil || repeated.Work.Acted == nil || g.root == nil {
		return
	}
	for _, thing := range repeated.Work.Acted.Things {
		if !thing.Proved.IsZero() {
			g.stored[thing.ID] = Thing{ID: thing.ID, Name: thing.Name, Proved: thing.Proved, Detail: thing.Detail}
		}
	}
}

// Suspicion is where the trace for a response to a trigger starts. The driver adds the site's networks.
func (t *Trigger) Suspicion(cluster string, action escalation.Action) lineage.Suspicion {
	s := lineage.Suspicion{Cluster: cluster, Found: t.Found, Address: t.From, At: t.Evidence.Time(), Certain: t.Certain}
	s.Issued, s.Policies = t.Issued, t.Policies
	token := slices.DeleteFunc([]string{t.Whom.Accessor, t.Whom.AccessorHash, t.Whom.Batch}, func(id string) bool { return id == "" })
	switch {
	case action == escalation.Disable:
		s.Entity = t.Whom.Entity
		if t.Command == nil {
			s.Witness = token
		} else if t.Decision.For > 0 {
			s.Scope = lineage.Precaution
		}
		return s
	case t.Command != nil:
		s.Scope = lineage.Everything
	}
	s.Token = token
	return s
}

// trace asks for the compromised part: at first, again after the last act, and while the goal is watched.
func (s *State) trace(g *Goal) {
	if g.Work.Trigger.PartOf != "" { // that goal traces
		g.traced, g.tracedAt, g.outdated = true, s.now, false
		return
	}
	acting := slices.ContainsFunc(g.members, func(c *credential) bool { return c.busy || c.stage == stageAlive })
	due := g.tracedAt.IsZero() || s.since(g.tracedAt) >= s.accessPace(g) || (g.outdated && g.traced && !acting)
	if g.tracing || !due {
		return
	}
	g.tracing, g.tracedAt, g.outdated = true, s.now, false
	task := Trace{Ref: g.ref(""), Suspicion: g.Work.Trigger.Suspicion(g.Cluster, g.Action)}
	if raw := g.root.accessor; raw != "" && g.Action == escalation.Revoke && !slices.Contains(task.Suspicion.Token, raw) {
		task.Suspicion.Token = append(task.Suspicion.Token, raw)
	}
	if !g.running() && !g.byHand() {
		task.Incident = g.Work.Trigger.Incident
	}
	s.do(task)
}

func (f Traced) apply(s *State) {
	g := s.Goal(f.Plan)
	if g == nil || !g.tracing {
		return
	}
	g.tracing, g.traceProblem = false, f.Problem.Text
	switch {
	case f.Problem.Text != "":
		g.traced, g.outdated = false, true
		if g.byHand() && g.root.stage >= stageLeft && g.running() {
			g.stop(Withdrawn, f.Problem.Text)
		}
		return
	case f.Dismissed:
		g.Work.Overruled = true
		s.save(g)
		return
	}
	t := &g.Work.Trigger
	g.traced, g.truncated = true, f.Part.Truncated || t.Whom.Unhashed
	g.radius = f.Part.Radius([]string{t.Whom.Accessor, t.Whom.AccessorHash})
	s.adoptAll(g, f)
}

// adoptAll brings the members up to date with a trace.
func (s *State) adoptAll(g *Goal, f Traced) {
	former := g.members
	g.members, g.witnesses = make([]*credential, 0, len(f.Part.Members)+1), nil
	current := make(map[*credential]bool, len(f.Part.Members))
	if g.Action == escalation.Disable {
		g.members, current[g.root] = append(g.members, g.root), true
	}
	grown := false
	for _, m := range f.Part.Members {
		_, known := g.byID[m.Child]
		c := s.adopt(g, m)
		if current[c] {
			continue
		}
		c.parent = g.byID[m.Parent]
		if !current[c.parent] || (c.parent == g.root && g.Action == escalation.Disable) { // that root is no token
			c.parent = nil
		}
		c.protected = slices.Contains(f.Protected, m.Child)
		if g.isWitness(c) {
			g.witnesses = append(g.witnesses, c)
		}
		g.members, current[c] = append(g.members, c), true
		grown = grown || (!known && g.outruns(c) && !c.fellToOurRequest())
	}
	for _, c := range former {
		if current[c] {
			continue
		}
		if c == g.root || c.swept || c.Tried || c.busy {
			c.parent = nil
			g.members = append(g.members, c)
		} else {
			delete(g.byID, c.id)
		}
	}
	if grown {
		g.sweep.outrun++
	}
	s.reopenLogins(g)
}

// adopt adds a member, or updates it.
func (s *State) adopt(g *Goal, m lineage.Member) *credential {
	c := g.byID[m.Child]
	switch {
	case c == g.root && g.Action == escalation.Disable:
		return c
	case c == g.root && m.Parent == "" && c.Parent != "": // the log knows it under its other name
		return c
	case c == g.root && m.Kind == lineage.Batch && m.Request != "":
		c.Name = nameOf(m)
	case c == nil:
		c = &credential{id: m.Child, Member: m}
		g.byID[c.id] = c
		g.name(c, idOf(m), nameOf(m))
		if s.followsEnabling(g, m) {
			c.stage = stageExempt
		}
	case c.swept:
		m.Standing = max(m.Standing, c.Standing)
	}
	promoted := m.Standing.Compromised() && !c.Standing.Compromised()
	loggedIn := m.Kind.LogsIn() && m.Entity != "" && c.Entity == ""
	if c.stage == stageLeft && (promoted || loggedIn) {
		c.stage, c.Watched, c.Command = stageUnseen, false, ""
	}
	c.Member = m
	return c
}

// followsEnabling reports whether a goal's entity made a credential after it was enabled again. That needs evidence of its own.
func (s *State) followsEnabling(g *Goal, m lineage.Member) bool {
	t := &g.Work.Trigger
	if m.Kind == lineage.Unknown && g.running() && t.Again == "" { // a cut record has no time by Vault's clock
		return false
	}
	return g.Action == escalation.Disable && m.ParentEntity == t.Whom.Entity && !t.Disabled.IsZero() && m.At.After(s.shutUntil(g))
}

// requestTime is Vault's default max_request_duration.
const requestTime = 90 * time.Second

// shutUntil is the last time, by Vault's clock, at which a record can come of a request from before a goal's entity was disabled.
func (s *State) shutUntil(g *Goal) time.Time {
	t := &g.Work.Trigger
	until := cmp.Or(t.Enabled, t.Disabled.Add(requestTime))
	for _, h := range s.entity(g.Cluster, t.Whom.Entity).holds {
		if h.Enabled.After(t.Disabled) && h.Enabled.Before(until) {
			until = h.Enabled
		}
	}
	return until
}

// recordEnabled has a running goal know by itself when its entity was enabled again: after a long outage it outlives the hold.
func (s *State) recordEnabled(g *Goal) {
	if t := &g.Work.Trigger; !t.Disabled.IsZero() {
		if until := s.shutUntil(g); until.Before(t.Disabled.Add(requestTime)) {
			t.Enabled = until
		}
	}
}

// name names a credential, and takes up what was stored under its id.
func (g *Goal) name(c *credential, id ThingID, name string) {
	c.ID, c.Name = id, name
	was, stored := g.stored[id]
	if !stored || c == g.root {
		return
	}
	c.Tried, c.Proved = was.Tried, was.Proved
	if !was.Proved.IsZero() {
		c.stage, c.Thing.Detail = stageGone, was.Detail
	}
}

// inherit works out what follows for a credential from its maker, whose turn comes first.
func (g *Goal) inherit(c *credential) {
	p := c.parent
	c.exempt, c.cleared, c.waits, c.covered = c.stage == stageExempt, true, false, false
	if p == nil {
		return
	}
	protectedByMaker := p.spared && c.Standing != lineage.Attackers
	c.exempt = c.exempt || (c != g.root && (p.exempt || protectedByMaker))
	settled := p.stage >= stageLeft || p.inspected || !p.hasAccessor()
	c.cleared = c == g.root || (p.cleared && settled)
	if c.Bond == lineage.BondOrphan || c.orphan || c.exempt {
		return
	}
	ended := p.stage == stageGone && p.Kind != lineage.Batch // a batch token may only be refused, and its leases go on
	c.covered = p.covered || ended
	c.waits = !c.covered && c != g.root && (p.waits || (p.Standing.Compromised() && p.stage < stageLeft))
}

func (g *Goal) inheritAll() {
	for _, c := range g.members {
		g.inherit(c)
	}
}

// hasAccessor reports whether Vault can be asked about a credential as about a token.
func (c *credential) hasAccessor() bool { return c.Kind == lineage.Token || c.Kind == lineage.Wrapping }

// maxRevoked bounds the accessors of a Revocation: each alert is compared with all of them.
const maxRevoked = 200

// Revocation is what the pipeline learns of a goal to revoke a token; ok is false where it has not come to a try.
func (g *Goal) Revocation(at time.Time) (r observe.Revocation, ok bool) {
	if g.Action != escalation.Revoke || g.Work.Acted == nil || len(g.Work.Acted.Things) == 0 {
		return r, false
	}
	t, first := &g.Work.Trigger, g.Work.Acted.Things[0]
	r = observe.Revocation{Cluster: g.Cluster, Subject: t.Subject, From: t.From, At: cmp.Or(first.Proved, at), Failed: first.Proved.IsZero()}
	for _, thing := range g.Work.Acted.Things {
		if thing.ID.Kind == lineage.Token && (thing == first || !thing.Proved.IsZero()) {
			r.Accessors = append(r.Accessors, thing.ID.Key)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(g.byID)) { // as the audit log has them
		c := g.byID[id]
		if c.Kind == lineage.Token && c.stage == stageGone && len(r.Accessors) < maxRevoked && !slices.Contains(r.Accessors, id) {
			r.Accessors = append(r.Accessors, id)
		}
	}
	r.Accessors = r.Accessors[:min(len(r.Accessors), maxRevoked)]
	return r, len(r.Accessors) > 0 && (g.Work.Ordered || !r.Failed)
}

// RevocationOf is Revocation for a plan in the store.
func RevocationOf(kept Plan) (observe.Revocation, bool) {
	g, _ := decode(kept) // what cannot be read has revoked nothing that is known
	return g.Revocation(kept.Ended)
}
