package response

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/display"
)

// family is the pursuit of a goal that takes access away: the token or entity, and all that was made with it.
type family struct {
	root    *credential
	members []*credential // the root first, and a maker before what it has made
	byID    map[string]*credential
	stored  map[string]Thing // by name: what the store had when the pursuit began, or at the goal's end

	listing, listed bool
	listedAt        time.Time
	listProblem     string
	truncated       bool
	outdated        bool   // something has ended since the last listing began, and may have made more before
	blocked         string // why no token of the family may end

	progressed bool // since it was saved
	saved      time.Time
	repeated   bool // another goal goes on with it
	retried    bool // Vault was asked before to disable the entity, so the next look is not at once
}

// credential is one member of a family.
type credential struct {
	Offspring // of the root only Child
	Thing
	parent   *credential
	accessor string // raw
	stage    stage
	suspect  bool // the thief has made it, as far as the log shows
	ours     bool
	spared   bool
	unsure   bool // a request to revoke it may yet arrive
	busy     bool // a task is under way
	owed     bool // the goal must not end before it was looked at
	seen     time.Time
	problem  string

	// As of the last call of inherit.
	exempt bool // it, or one of its makers, is not the thief's to lose
	ready  bool // its makers are dealt with, so that it may have ended with them
	peeked bool // it was looked at before that, which shows only whether it is gone
}

type stage int

// From stageLeft on nothing more is done about a credential.
const (
	stageUnseen    stage = iota
	stageAlive           // and to be revoked
	stageBystander       // alive, and perhaps somebody else's
	stageLeft            // alive, and named
	stageGone
	stageRefused // Vault refuses it as long as the entity is disabled
	stageExempt  // not the thief's, and neither is what it has made
)

// How things are named.
const (
	aToken   = "token "
	aLease   = "lease "
	anEntity = "entity "
	maxName  = 60 // bytes of a stranger's name
)

// attackWindow is how long before the evidence the thief may have had the token.
const attackWindow = time.Hour

// prepareAccess makes the family of a goal from what is stored of it.
func (s *State) prepareAccess(g *Goal) {
	if g.Work.Acted == nil {
		g.Work.Acted = &Progress{}
	}
	whom, things := g.Work.Trigger.Whom, g.Work.Acted.Things
	for i := range things { // the budget may be another one now
		things[i].Charged = things[i].Charged && things[i].Tried
	}
	g.root = &credential{Offspring: Offspring{Child: whom.Token()}, Thing: Thing{Name: aToken + whom.Token()}, suspect: true, owed: g.running()}
	g.members, g.byID = []*credential{g.root}, map[string]*credential{whom.Token(): g.root}
	if g.remember(); g.Action == escalation.Disable {
		g.root.Name = anEntity + whom.Entity
	}
	if len(things) > 0 {
		g.root.Thing = things[0]
	}
	switch {
	case !g.root.Proved.IsZero():
		g.root.stage, g.root.owed = stageGone, false
	case !g.running():
	case g.Action == escalation.Revoke && whom.Token() == "":
		s.giveUp(g, g.root, "no token is named")
	case g.Action == escalation.Revoke:
	case whom.Entity == "":
		s.giveUp(g, g.root, "the token has no entity that could be disabled: revoke the token")
	case g.Work.Trigger.Again != "": // it is only about orphans, and must not undo what a person has done to the entity
		g.root.stage, g.root.owed, g.root.Proved, g.root.Detail = stageGone, false, s.now, "by plan "+g.Work.Trigger.Again
	default:
		s.entity(g.Cluster, whom.Entity)
	}
}

func (g *Goal) remember() {
	g.stored = make(map[string]Thing, len(g.Work.Acted.Things))
	for _, thing := range g.Work.Acted.Things {
		g.stored[thing.Name] = thing
	}
}

// adopt adds a member; nil: the family has it already.
func (s *State) adopt(g *Goal, made Offspring) *credential {
	t := &g.Work.Trigger
	if g.byID[made.Child] != nil || made.Child == t.Whom.AccessorHash {
		return nil
	}
	c := &credential{Offspring: made, parent: cmp.Or(g.byID[made.Parent], g.root)}
	seen, direct := t.Evidence.Time(), c.parent == g.root || made.Entity != "" && made.Entity == t.Whom.Entity
	anywhere := t.From == "" && (!g.byHand() || t.Decision.For == 0) // a person's timed disable is a precaution, and ends no old token
	sameAddress := t.From != "" && (made.Address == t.From || direct && made.Address == "") || direct && anywhere
	c.suspect = c.parent != g.root && c.parent.suspect || direct && !made.At.Before(seen) || sameAddress && seen.Sub(made.At) < attackWindow
	if made.Entity != "" && made.Entity == t.Whom.Entity && !t.Disabled.IsZero() && made.At.After(s.shutUntil(g)) {
		c.stage = stageExempt // the entity was enabled again, and this needs evidence of its own
	}
	switch {
	case made.Lease:
		g.name(c, aLease+made.Child)
	case !made.Expires.IsZero():
		g.name(c, "batch token of request "+made.Child)
	default:
		g.name(c, aToken+made.Child)
	}
	g.members, g.byID[made.Child] = append(g.members, c), c
	return c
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

// name names a credential, and takes up what was stored under that name.
func (g *Goal) name(c *credential, name string) {
	c.Name = name
	if was, ok := g.stored[name]; ok && c != g.root {
		if c.Tried, c.Charged, c.Proved = was.Tried, was.Charged, was.Proved; !was.Proved.IsZero() {
			c.stage = stageGone
		}
	}
}

// identify enters what Vault calls a token.
func (g *Goal) identify(c *credential, seen CredentialSeen) {
	if seen.Accessor != "" && c.accessor == "" {
		if c.accessor = seen.Accessor; c.Name != aToken+seen.Accessor {
			g.name(c, aToken+seen.Accessor)
		}
	}
	switch {
	case c != g.root || c.Detail != "":
	case seen.Gone:
		c.Detail = "Vault does not know it any more"
	case seen.Name != "" && seen.Name != seen.Accessor:
		c.Detail = "of " + display.Word(seen.Name, maxName)
	}
}

// inherit works out what follows for a credential from its maker, whose turn comes first.
func (c *credential) inherit() {
	p := c.parent
	c.exempt = c.stage == stageExempt || p != nil && (p.exempt || p.spared)
	c.ready = p == nil || c.ours || c.owed || !c.exempt && p.ready && (p.stage >= stageLeft || p.stage == stageBystander && !c.Lease)
}

func (f *family) inheritAll() {
	for _, c := range f.members {
		c.inherit()
	}
}

// told reports whether a goal has named a credential, or a maker of it that lives on: what that goes on making is no news.
func (g *Goal) told(c *credential) bool {
	for m := c; m != nil; m = m.parent {
		if _, named := g.stored[m.Name]; named && (m == c || m.stage <= stageLeft) {
			return true
		}
	}
	return false
}

func (c *credential) inspection(g *Goal) Task {
	if c.Lease {
		return InspectLease{g.ref(c.Child)}
	}
	return InspectToken{g.ref(c.Child), c.accessor}
}

// listThings writes down what was acted on, and what still works. At the end that includes all that was not looked at.
func (g *Goal) listThings(end bool) {
	if g.root == nil {
		return
	}
	all := (end || g.Work.StuckPublished) && (g.Work.Ordered || g.Work.Ending != Withdrawn || g.root.stage == stageGone)
	var things []Thing
	for _, c := range g.members {
		c.inherit()
		_, was := g.stored[c.Name]
		thing, live := c.Thing, c.stage <= stageLeft && !c.exempt
		if live && c.stage < stageLeft {
			thing.Detail = cmp.Or(c.problem, c.Detail)
		}
		if c == g.root || c.stage == stageGone && (c.Tried || was) || live && (all || c.Tried || c.Charged || c.stage == stageLeft) {
			things = append(things, thing)
		}
	}
	if !g.listed && len(g.members) == 1 && g.Work.Acted != nil && len(g.Work.Acted.Things) > 1 { // a restart has not met them again yet
		things = append(things, slices.DeleteFunc(slices.Clone(g.Work.Acted.Things[1:]), func(t Thing) bool { return t.Name == further })...)
	}
	switch {
	case g.truncated && g.Work.Trigger.Whom.Unhashed:
		things = append(things, Thing{Name: further, Detail: "Vault did not hash the accessor, so what was made with it is not known"})
	case g.truncated:
		things = append(things, Thing{Name: further, Detail: "there are too many descendants to follow them all, and orphans among them live on"})
	case end && all && (!g.listed || g.outdated) || end && g.root.stage == stageGone && g.listing:
		things = append(things, Thing{Name: further, Detail: cmp.Or(g.listProblem, "it was not checked what else was made with it")})
	}
	if g.Work.Acted = (&Progress{Things: things}); end {
		g.remember()
	}
}

const further = "further tokens"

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
		if accessor, is := strings.CutPrefix(thing.Name, aToken); is && (thing == first || !thing.Proved.IsZero()) {
			r.Accessors = append(r.Accessors, accessor)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(g.byID)) { // as the audit log has them
		if c := g.byID[id]; !c.Lease && c.stage == stageGone && len(r.Accessors) < maxRevoked && !slices.Contains(r.Accessors, id) {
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
