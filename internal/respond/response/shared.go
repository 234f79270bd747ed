package response

import (
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
)

// An attacker who moves from token to token raises an alert with each, and so a goal for each. They are all about one family. If
// each pursued it alone, the lookups would fill the audit log until it no longer catches up.

// follows reports whether an older goal is doing all that a goal would do: it has the same suspect, and has found the goal's token
// compromised. The goal goes on when that one has ended, and finds the work done.
func (s *State) follows(g *Goal) bool {
	if g.Action != escalation.Revoke || g.byHand() || (g.running() && g.Work.Ending != "") {
		return false
	}
	if g.running() && slices.ContainsFunc(g.members, func(c *credential) bool { return c.Tried && c.stage < stageLeft }) {
		return false // it has yet to see what became of its own request
	}
	if g.leader != nil && s.leads(g.leader, g) {
		return true
	}
	// Once a leader has caught up with the log, little is left to do, and its followers need not wait for each other.
	g.finishesAlone = g.finishesAlone || (g.leader != nil && g.leader.log.caughtUp && !g.leader.running())
	g.leader = nil
	if (g.finishesAlone && g.running()) || s.since(g.soughtLeader) < busyPace {
		return false
	}
	g.soughtLeader = s.now
	for _, older := range s.goals {
		if older == g {
			break
		}
		if s.leads(older, g) {
			g.leader = older
			return true
		}
	}
	return false
}

func (s *State) leads(older, g *Goal) bool {
	if older.Action != escalation.Revoke || older.Cluster != g.Cluster || older.byHand() || older.frozen {
		return false
	}
	its, own := &older.Work.Trigger, &g.Work.Trigger
	if its.From != own.From || its.From == "" || (own.Certain && !its.Certain) || len(own.Found) > len(its.Found) {
		return false
	}
	c := older.byID[g.root.id]
	if c == nil || !c.Standing.Compromised() || c.exempt {
		return false
	}
	if g.running() {
		return older.running() && older.Work.Ending == "" && older.Work.Paused.IsZero() && c.stage != stageLeft
	}
	return s.watched(older) && its.Incident == own.Incident
}

const (
	// goneLasts is how long one goal's proof that a token is gone serves the others. Only a restore of Vault brings a token back.
	goneLasts = 10 * time.Minute
	maxGone   = 100_000
)

type tokenKey struct{ cluster, id string }

// goneToken is a token that Vault was seen not to know.
type goneToken struct {
	seen     time.Time
	accessor string // raw; empty: it is not known
}

func (s *State) noteGone(g *Goal, c *credential) {
	if !c.hasAccessor() {
		return
	}
	if s.gone == nil || len(s.gone) >= maxGone || s.since(s.goneSince) > goneLasts {
		s.gone, s.goneSince = make(map[tokenKey]goneToken), s.now
	}
	s.gone[tokenKey{g.Cluster, c.id}] = goneToken{s.now, c.accessor}
}

// takeOverProof proves a token that another goal has just seen gone, and reports whether there is such a proof.
func (s *State) takeOverProof(g *Goal, c *credential) bool {
	gone, known := s.gone[tokenKey{g.Cluster, c.id}]
	if !known || g.byHand() || c.Tried || s.since(gone.seen) > goneLasts {
		return false
	}
	c.owed = false
	g.identify(c, CredentialSeen{Gone: true, Accessor: gone.accessor})
	s.prove(g, c)
	return true
}
