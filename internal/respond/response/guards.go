package response

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

const (
	reviewEvery = time.Second
	// settleTime bounds how long a seal waits for alerts from before the start.
	settleTime = 30 * time.Second
	// undoneAfter is how long after a seal a cluster that serves was surely unsealed. The audit log may have the request
	// to seal a moment before it has its effect.
	undoneAfter = 3 * time.Second
)

// Why a goal ends unmet.
const (
	timeOver = "the plan's time is over"
	unsealed = escalation.UnsealedSince + " since" // rule 100647 goes by these words
)

// readGuards reads the guards of a goal, once a tick. It reports whether they are known well enough to act. They are not
// while alerts from before the start are unread, which may tell that the cluster was sealed and unsealed since.
func (s *State) readGuards(g *Goal) bool {
	if g.guards != nil {
		return true
	}
	t := &g.Work.Trigger
	var evidence *alert.Alert
	if !t.settled() {
		evidence = t.Evidence.alert()
	}
	state, err := s.guards(g.Cluster, evidence)
	if err != nil && !g.byHand() {
		return false
	}
	if !g.paused.IsZero() { // the wait does not make the alert older
		waited := min(s.since(g.paused), settleTime)
		t.Evidence.WaitedMS += waited.Milliseconds()
		g.Deadline, g.paused = g.Deadline.Add(waited), time.Time{}
	}
	if seen := t.Evidence.Time(); g.Action == escalation.Seal && evidence != nil && seen.Before(s.started) &&
		s.since(later(cmp.Or(g.intent.Created, g.Started), s.started)) < settleTime && state.UnreadAfter(seen) {
		g.paused = s.now
		return false
	}
	g.guards = &state
	return true
}

// review stops a goal that has expired, that people have undone, or that a guard holds back. What is being obeyed gets
// its time first.
func (s *State) review(g *Goal) {
	s.extendByPause(g)
	if !s.now.Before(g.Deadline) || g.Started.Sub(s.now) > observe.Ahead { // or the clock was set back
		g.stop(Expired, timeOver)
		return
	}
	if g.Action == escalation.Follow || s.since(g.reviewed) < reviewEvery || !s.readGuards(g) {
		return
	}
	g.reviewed = s.now
	switch {
	case g.unsealedSince() && s.now.Sub(g.guards.Closed.At) >= undoneAfter:
		g.stop(Withdrawn, unsealed)
		g.Work.Held = true
	case s.since(g.acted) >= repeatAfter:
		s.permits(g)
	}
}

// unsealedSince reports whether the cluster was sealed after the evidence of a goal to seal it, and serves again.
func (g *Goal) unsealedSince() bool {
	closed := g.guards.Closed
	return g.Action == escalation.Seal && closed.Open && closed.After(g.Work.Trigger.Evidence.Time())
}

// permits reports whether an act of a goal may leave now. A guard that holds it back stops the goal.
func (s *State) permits(g *Goal) bool {
	if g.Work.Ending != "" || !s.readGuards(g) || g.unsealedSince() { // review withdraws it once that is sure
		return false
	}
	if how, reason := s.held(g); reason != "" {
		g.stop(how, reason)
		g.Work.Held = true
		s.save(g) // a restart must not take it up again
		return false
	}
	_, free := s.budgetFor(g)
	return free
}

// markActing notes that an act of a goal leaves. The first one is stored before it does.
func (s *State) markActing(g *Goal) {
	if g.acted = s.now; !g.Work.Ordered {
		g.Work.Ordered = true
		s.note(NoteSent, g)
	}
}

// held says why the guards or the budget hold a goal back; empty: they do not. The guards have been read.
func (s *State) held(g *Goal) (how Ending, reason string) {
	t, state := &g.Work.Trigger, *g.guards
	switch {
	case g.Action == escalation.Follow: // which does nothing
		return "", ""
	case t.settled():
		spent, _ := s.budgetFor(g)
		return Withdrawn, cmp.Or(s.site.heldFromPeople(state, g.Action), t.unarmed(state, g.Action), spent)
	case s.site.NoCarrier && !takesAccess(g.Action):
		return Withdrawn, noCarrier
	}
	state.SealBudget, state.SealedLately = 1, false // see budgetFor
	if takesAccess(g.Action) || g.running() && !state.Closed.Open {
		state.Closed = escalation.Closure{} // a seal ends no token, and this goal may be what closes the cluster
	}
	held := escalation.StillHeld(escalation.Input{
		Alert: t.Evidence.alert(), State: state, Now: s.now, Approved: t.Consent != nil, Waited: t.Evidence.waited(),
	}, g.Action)
	switch {
	case len(held) == 1 && held[0].Guard == "stale":
		return Expired, held[0].Reason
	case len(held) > 0:
		return Withdrawn, reasons(held)
	case state.Cluster != g.Cluster:
		return Withdrawn, fmt.Sprintf("agent %s belongs to cluster %s now", t.Evidence.Agent, state.Cluster)
	}
	spent, _ := s.budgetFor(g)
	return Withdrawn, spent
}

const noCarrier = "no wazuh.api is configured"

// heldFromPeople says what holds an act back that needs no evidence: a person's order, or the repetition of a goal.
func (s Site) heldFromPeople(state escalation.State, action escalation.Action) string {
	if s.NoCarrier && !takesAccess(action) {
		return noCarrier
	}
	return reasons(escalation.HeldFromPeople(state, action))
}

// unarmed says why the mode of an action does not let a trigger take it; empty: it does.
func (t *Trigger) unarmed(state escalation.State, action escalation.Action) string {
	_, armed := state.Armed[action]
	if _, asks := state.Approve[action]; armed || asks && t.Consent != nil || t.Command != nil {
		return ""
	}
	return fmt.Sprintf("%s is no longer armed", action)
}

func reasons(held []escalation.Held) string {
	texts := make([]string, len(held))
	for i, h := range held {
		texts[i] = h.Reason
	}
	return strings.Join(texts, "; ")
}
