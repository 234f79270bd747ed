package response

import (
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
)

const (
	// sealedPace is how often a goal asks a sealed Vault whether it serves again.
	sealedPace = 250 * time.Millisecond
	// maxPause bounds how long the clock of a goal can stand still.
	maxPause = 30 * 24 * time.Hour
)

// notePause stops the clock of a goal while Vault is sealed, by the answer to one of its tasks. A person's order that has done
// nothing yet is not kept for later.
func (s *State) notePause(g *Goal, p Problem) {
	if !g.running() {
		return
	}
	paused := !g.Work.Paused.IsZero()
	outage := p.Text != "" && p.Lasts == Passing && !p.Denied
	sealed := p.Sealed || (outage && (paused || s.isBeingSealed(g)))
	switch {
	case sealed && !paused && (g.Work.Ordered || !g.byHand()):
		g.Work.Paused = s.now
		s.save(g)
	case !sealed && paused:
		s.extendByPause(g)
		g.Work.Paused = time.Time{}
		s.save(g)
	}
}

// isBeingSealed reports whether a goal's cluster was sealed since the goal began. Its nodes may be stopped, and not say so.
func (s *State) isBeingSealed(g *Goal) bool {
	return slices.ContainsFunc(s.goals, func(seal *Goal) bool {
		if seal.Action != escalation.Seal || seal.Cluster != g.Cluster || !seal.Work.Ordered {
			return false
		}
		endedSince := seal.Ended.After(g.Started) && !seal.Ended.After(s.now) // or the clock was set back
		return seal.running() || (endedSince && seal.Reopened.IsZero())
	})
}

// extendByPause moves the deadline of a paused goal by the time that has passed, and keeps its evidence as young as it was.
func (s *State) extendByPause(g *Goal) {
	if g.Work.Paused.IsZero() || s.since(g.Started) > maxPause {
		return
	}
	passed := max(s.now.Sub(g.Work.Paused), 0).Truncate(time.Millisecond)
	g.Deadline = g.Deadline.Add(passed)
	g.Work.Trigger.Evidence.WaitedMS += passed.Milliseconds()
	g.Work.Paused = g.Work.Paused.Add(passed)
}
