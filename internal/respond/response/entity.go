package response

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

const (
	// holdLookEvery is how often Vault is asked about an entity that is held disabled: a person may have enabled it.
	holdLookEvery = time.Minute
	// givenUpAfter is how long a hold outlasts its time where the configuration has no way to its cluster any more.
	givenUpAfter = 24 * time.Hour
	// ownStampWithin is how long after our request a change to the entity can be its effect, with clocks that differ by minutes.
	ownStampWithin = 5 * time.Minute
)

// entity is the one record of an entity, for all goals about it.
type entity struct {
	cluster, id string
	holds       []*Hold // those that have ended, too
	busy        bool
	seen        *EntitySeen // since the last tick
	looked      time.Time   // zero: a look is due
	sentBefore  time.Time   // Hold.Sent before the request that is under way
	problem     string      // that keeps it from being enabled
}

func (s *State) entity(cluster, id string) *entity {
	i := slices.IndexFunc(s.entities, func(e *entity) bool { return e.cluster == cluster && e.id == id })
	if i < 0 {
		i, s.entities = len(s.entities), append(s.entities, &entity{cluster: cluster, id: id})
	}
	return s.entities[i]
}

func (e *entity) hold(plan string) *Hold {
	if i := slices.IndexFunc(e.holds, func(h *Hold) bool { return h.Plan == plan }); i >= 0 {
		return e.holds[i]
	}
	return nil
}

// lasting are the holds that have not ended.
func (e *entity) lasting() []*Hold {
	return slices.DeleteFunc(slices.Clone(e.holds), func(h *Hold) bool { return !h.Ended.IsZero() })
}

// disabling is the goal that has waited longest to see the entity disabled; nil: none does.
func (s *State) disabling(e *entity) (next *Goal) {
	for _, g := range s.goals {
		if g.Action == escalation.Disable && g.running() && !g.frozen && g.Cluster == e.cluster && g.Work.Trigger.Whom.Entity == e.id &&
			g.root.stage == stageUnseen && (g.Work.Ending == "" || g.root.owed) && (next == nil || g.root.seen.Before(next.root.seen)) {
			next = g
		}
	}
	return next
}

// pursueEntity brings an entity to the state that its goals and holds want. Each act follows a look at once, and is
// followed by one. It reports whether the record can be forgotten.
func (s *State) pursueEntity(e *entity) (forget bool) {
	if seen := e.seen; seen != nil {
		if e.seen = nil; s.since(e.looked) < freshFor {
			s.reconcile(e, *seen)
		}
	}
	e.holds = slices.DeleteFunc(e.holds, func(h *Hold) bool { return !h.Ended.IsZero() && s.now.Sub(h.Ended) > Remembered })
	g, lasting := s.disabling(e), e.lasting()
	if e.busy || g == nil && len(lasting) == 0 {
		return !e.busy && len(e.holds) == 0
	}
	look := InspectEntity{Ref: Ref{Cluster: e.cluster, ID: e.id}}
	switch {
	case g != nil && (g.root.owed || s.since(g.root.seen) >= s.accessPace(g)):
		look.Plan, look.Namespace, look.Accessor = g.ID, g.Work.Trigger.Whom.Namespace, g.Work.Trigger.Whom.Accessor
	case g != nil, s.site.StandIn && !slices.ContainsFunc(lasting, func(h *Hold) bool { return h.UndoneBy != "" }):
		return false
	case s.since(e.looked) >= holdLookEvery, s.since(e.looked) >= time.Second && slices.ContainsFunc(lasting, s.due):
		look.Namespace = lasting[0].Namespace
	default:
		return false
	}
	e.busy = true
	s.do(look)
	return false
}

// due reports whether a hold is to end.
func (s *State) due(h *Hold) bool {
	return h.UndoneBy != "" || h.Changed != "" && !h.Until.IsZero() && !s.now.Before(h.Until)
}

func (f EntitySeen) apply(s *State) {
	if e := s.entity(f.Cluster, f.ID); e.busy {
		e.busy, e.seen, e.looked = false, &f, s.now
	}
}

// reconcile draws what follows from a look.
func (s *State) reconcile(e *entity, seen EntitySeen) {
	g := s.runningGoal(seen.Plan)
	if g != nil {
		g.root.owed, g.root.seen = false, s.now
		s.notePause(g, seen.Problem)
	}
	if seen.Problem.Text != "" {
		if e.problem = seen.Problem.Text; g != nil {
			s.fail(g, g.root, seen.Problem)
		}
		for _, h := range e.lasting() {
			if seen.Problem.Lasts == ForGood && s.due(h) && s.now.Sub(h.Until) > givenUpAfter {
				s.endHold(h, endLost)
			}
		}
		return
	}
	if !slices.ContainsFunc(e.lasting(), s.due) {
		e.problem = ""
	}
	for _, h := range e.holds {
		if h.Ended.IsZero() {
			s.observeHold(e, h, seen)
		} else if (h.How == endLeft || h.How == endLost) && h.Lifted.IsZero() && !seen.Disabled { // only a person can have enabled it
			h.Lifted = cmp.Or(seen.Changed, s.now)
			s.saveHold(h)
		}
	}
	if g != nil && g.root.stage == stageUnseen {
		s.disable(e, g, seen)
	}
	if next := s.disabling(e); seen.Disabled && !e.busy && (next == nil || next.Work.Ending != "") {
		s.enable(e, seen)
	}
}

// observeHold confirms a hold, or ends one that Vault's word has outdated.
func (s *State) observeHold(e *entity, h *Hold, seen EntitySeen) {
	g := s.Goal(h.Plan)
	switch sent := h.Changed == "" && !h.Unsent; {
	case seen.Gone:
		s.endHold(h, endBefore)
	case seen.Disabled && sent:
		h.Changed = cmp.Or(seen.Stamp, unknownStamp)
		last := slices.MaxFunc(e.lasting(), func(a, b *Hold) int { return a.Sent.Compare(b.Sent) }).Sent
		if !h.Sent.IsZero() && min(s.since(last), seen.Changed.Sub(last)) > ownStampWithin {
			h.Changed = unknownStamp // a person has written since, so only an undo enables it
		}
		if s.saveHold(h); g != nil {
			s.markEffect(g)
		}
	case seen.Disabled && h.Changed == "": // by somebody else
		s.endHold(h, endNever)
	case seen.Disabled:
	case h.Enabling:
		h.Enabled = seen.Changed
		s.endHold(h, endEnabled)
	case h.Changed != "", sent && h.Before != "" && seen.Stamp != h.Before:
		h.Lifted, h.Enabled = cmp.Or(seen.Changed, s.now), seen.Changed // by Vault's clock, as evidence is
		if h.Changed == "" && s.since(h.Sent) < requestTime {           // if the request is yet to arrive, it is undone
			h.Before, h.Until = seen.Stamp, s.now
			s.saveHold(h)
		} else {
			s.endHold(h, endBefore)
		}
		if g != nil && g.running() {
			g.root.Proved = time.Time{}
			why := enabledSince
			if h.Changed == "" {
				why = "a person has changed the entity since Vault was asked to disable it, and may have enabled it"
			}
			s.giveUp(g, g.root, why)
		}
	case (g == nil || !g.running()) && (h.Unsent || s.since(h.Sent) >= requestTime): // a request may still arrive until then
		if h.Enabled.IsZero() {
			s.endHold(h, endNever)
		} else {
			s.endHold(h, endBefore)
		}
	}
}

const (
	enabledSince = "a person has enabled the entity since"
	unknownStamp = "unknown"
)

// disable takes one step of a goal to disable an entity that was just seen.
func (s *State) disable(e *entity, g *Goal, seen EntitySeen) {
	t, h := &g.Work.Trigger, e.hold(g.ID)
	ours := slices.IndexFunc(e.holds, func(h *Hold) bool { return h.Ended.IsZero() && h.Changed != "" })
	if seen.Disabled && t.Disabled.IsZero() {
		t.Disabled = seen.Changed
	}
	if g.root.problem = ""; seen.Name != "" {
		g.root.Thing.Detail = "of " + display.Word(seen.Name, maxName)
	}
	switch {
	case seen.Gone && (seen.TokenWorks || t.Whom.Accessor == ""):
		s.giveUp(g, g.root, "Vault has no such entity any more, and its tokens work on if it was merged into another: disable that one")
		return
	case seen.Gone:
		g.root.Thing.Detail, g.root.Tried = "Vault has no such entity any more", false
		s.prove(g, g.root)
		return
	case seen.Disabled && ours < 0:
		g.root.Thing.Detail, g.root.Tried = "it was disabled already, so custom-vault does not enable it again", false
		s.prove(g, g.root)
		return
	case seen.Disabled && h != nil && h.Changed != "":
		if !seen.TokenWorks {
			s.prove(g, g.root)
		}
		return
	case seen.Spared != "":
		s.giveUp(g, g.root, seen.Spared)
		return
	case h != nil && !h.Ended.IsZero() && h.How != endNever,
		!g.byHand() && slices.Contains(t.GivenBack, e.id), // the goal can outlive the hold
		!g.byHand() && slices.ContainsFunc(e.holds, func(h *Hold) bool { return h.Lifted.After(t.Evidence.Time()) }):
		s.giveUp(g, g.root, enabledSince)
		return
	case !s.permits(g):
		return
	}
	if h == nil {
		h = new(Hold)
		e.holds = append(e.holds, h)
	}
	if e.sentBefore = h.Sent; s.since(h.Sent) >= requestTime {
		e.sentBefore = time.Time{}
	}
	// The hold is stored first, so that the entity is enabled again whatever happens in between.
	*h = Hold{Plan: g.ID, Cluster: g.Cluster, Entity: e.id, Namespace: seen.Namespace, Name: seen.Name, Incident: t.Incident}
	h.Before, h.Sent, h.Rogue = seen.Stamp, s.now, t.Rogue
	if t.Decision.For > 0 {
		h.Until = s.now.Add(time.Duration(t.Decision.For) * time.Second)
	}
	g.root.Tried, g.root.owed = !seen.Disabled, true
	s.markActing(g)
	s.saveHold(h)
	s.save(g)
	if seen.Disabled { // by another goal, and the time of this one counts, too
		h.Changed = e.holds[ours].Changed
		return
	}
	e.busy = true
	s.do(SetEntity{act{g.ref(e.id), g.byHand()}, seen.Namespace, true})
}

// enable ends the holds that are due on an entity that was just seen disabled. Whoever has changed it since has looked
// at it, and is overruled only by a later undo.
func (s *State) enable(e *entity, seen EntitySeen) {
	lasting := e.lasting()
	due := slices.DeleteFunc(slices.Clone(lasting), func(h *Hold) bool { return !s.due(h) })
	if len(due) == 0 {
		return
	}
	last := slices.MaxFunc(due, func(a, b *Hold) int { return a.Until.Compare(b.Until) })
	for _, h := range due {
		if h != last || len(due) < len(lasting) {
			s.endHold(h, endLonger)
		}
	}
	undone := last.UndoneBy != ""
	switch {
	case !last.Ended.IsZero():
	case seen.Stamp != last.Changed && seen.Stamp != "" && (!undone || last.Enabling || seen.Changed.After(last.Until)):
		last.Lifted = time.Time{} // it is when a person enables the entity
		s.endHold(last, endLeft)
	case s.site.ObserveOnly:
		e.problem = "decide.observe_only is set"
	default:
		if last.Enabling {
			e.problem = "Vault does not say that it is enabled"
		}
		last.Enabling, last.Changed, e.busy = true, cmp.Or(seen.Stamp, last.Changed), true // whoever goes on has to know that it was us
		s.saveHold(last)
		s.do(SetEntity{act{Ref{Cluster: e.cluster, ID: e.id}, undone}, seen.Namespace, false})
	}
}

func (f EntitySet) apply(s *State) {
	e := s.entity(f.Cluster, f.ID)
	if !e.busy {
		return
	}
	if e.busy = false; f.Plan == "" && f.Problem.NoEffect {
		e.problem = f.Problem.Text
	} else if f.Plan == "" && e.problem == "" { // after a try in vain the next look waits its second
		e.looked = time.Time{}
	}
	for _, h := range e.lasting() {
		if f.Problem.NoEffect && (h.Plan == f.Plan || f.Plan == "" && h.Enabling) {
			if h.Enabling = false; h.Plan == f.Plan {
				h.Sent, h.Unsent = e.sentBefore, e.sentBefore.IsZero()
			}
			s.saveHold(h)
		}
	}
	if g := s.runningGoal(f.Plan); g != nil {
		g.root.Tried, g.root.owed = !f.Problem.NoEffect || !e.sentBefore.IsZero(), !f.Problem.NoEffect && (!g.retried || g.Work.Ending != "")
		g.retried = true
		s.fail(g, g.root, f.Problem)
	}
}

func (f Undone) apply(s *State) {
	means := func(ids ...string) bool { return f.Of != "" && slices.Contains(ids, f.Of) }
	var undone []string
	for _, g := range s.goals {
		t := &g.Work.Trigger
		named := means(g.ID, t.Whom.Entity) || (means(t.Incident) && !t.Rogue)
		if g.Action == escalation.Disable && (named || slices.Contains(undone, t.Again)) {
			s.endWatchAbove(g)
			switch undone = append(undone, g.ID); {
			case g.State == StandingWaiting:
				s.drop(g, enabledSince)
			case g.running():
				g.stop(Withdrawn, enabledSince)
				g.Work.Held, g.Work.Overruled = true, true
				s.save(g)
			case g.State != StandingHeld && !g.Work.Overruled:
				g.Work.Overruled = true
				s.save(g)
			}
		}
	}
	for _, e := range s.entities {
		for _, h := range e.lasting() {
			if means(h.Plan, h.Entity) || (means(h.Incident) && !h.Rogue) {
				h.UndoneBy, h.Until, h.Lifted, e.looked, e.problem = f.By, s.now, s.now, time.Time{}, ""
				s.saveHold(h)
			}
		}
	}
}

func (s *State) saveHold(h *Hold) {
	s.noteGivenBack(h)
	if !slices.Contains(s.out.Holds, h) {
		s.out.Holds = append(s.out.Holds, h)
	}
}

func (s *State) endHold(h *Hold, how string) {
	h.Ended, h.How, s.entity(h.Cluster, h.Entity).problem = s.now, how, ""
	s.saveHold(h)
	for _, g := range s.goals {
		if g.running() && !h.Enabled.IsZero() && g.Action == escalation.Disable && g.Work.Trigger.Whom.Entity == h.Entity {
			s.save(g)
		}
	}
	s.out.Notes = append(s.out.Notes, Note{Kind: NoteHoldEnded, Hold: h})
}

// Left finds the hold that an undo means, if it has ended with its entity disabled and nobody was seen to enable that.
func (s *State) Left(of string) *Hold {
	for _, e := range s.entities {
		for _, h := range e.holds {
			if (h.How == endLeft || h.How == endLost) && h.Lifted.IsZero() && of != "" && slices.Contains([]string{h.Plan, h.Incident, h.Entity}, of) {
				return h
			}
		}
	}
	return nil
}

// Awaited reports whether a hold only waits for a request that may yet arrive: the entity was enabled at the last look.
func (s *State) Awaited(h *Hold) bool {
	e := s.entity(h.Cluster, h.Entity)
	return h.Ended.IsZero() && h.Changed == "" && !e.looked.IsZero() && e.seen == nil && e.problem == ""
}

// Overdue reports whether a hold is due and has not ended, and why the entity stays disabled; empty: that is not known yet.
// An empty plan means any hold.
func (s *State) Overdue(plan string) (why string, due bool) {
	for _, e := range s.entities {
		if slices.ContainsFunc(e.lasting(), func(h *Hold) bool { return s.due(h) && !s.Awaited(h) && (plan == "" || plan == h.Plan) }) {
			if due = true; e.problem != "" {
				return "entity " + e.id + " of cluster " + e.cluster + ": " + e.problem, true
			}
		}
	}
	return "", due
}
