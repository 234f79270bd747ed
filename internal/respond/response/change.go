package response

import (
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/ledger"
)

// Note is something that people are to be told. Events, the ledger and the log are all made of notes, so they cannot
// disagree.
type Note struct {
	Kind NoteKind
	Goal *Goal // nil for NoteHoldEnded
	Hold *Hold

	// For NoteReopened and NoteReleased.
	Node, By, Said, Do string
}

// NoteKind is what a note tells.
type NoteKind int

// The kinds of notes. A goal has one NoteHeld, or one NoteBegan and one NoteEnded.
const (
	NoteHeld NoteKind = iota
	NoteBegan
	NoteSent // an act leaves, or an order has gone another way than the one before
	NoteTook // a token is gone, or has survived a try: see Goal.Revocation
	NoteStuck
	NoteEnded
	NoteReopened
	NoteReleased
	NoteHoldEnded
)

func (s *State) note(kind NoteKind, g *Goal) {
	s.save(g)
	s.out.Notes = append(s.out.Notes, Note{Kind: kind, Goal: g})
}

// Change is an output as the store takes it: in one transaction, and without harm if it was taken before.
type Change struct {
	At      time.Time
	Intents []Intent  // that wait; one that is there stays as it is
	Dropped []Dropped // intents that get no plan
	Plans   []Plan    // each takes its intent
	Holds   []Hold
	Fence   int64
	Entries []ledger.Entry
	Events  []event.Message

	Outgrown []Outgrown `json:",omitempty"`
}

// Outgrown says that an approved revocation was not sent, because its blast radius has grown. Approvers are to be asked again.
type Outgrown struct {
	Approval string // its id
	Radius   lineage.Radius
	At       time.Time
}

// Dropped is why an intent gets no plan.
type Dropped struct{ Intent, Reason string }

// Changes reports whether there is anything to store.
func (o Output) Changes() bool { return len(o.Goals)+len(o.Holds)+len(o.Intents) > 0 }

// Change encodes the output. It has to be called before the next step.
func (o Output) Change(at time.Time) (Change, error) {
	c := Change{At: at, Intents: o.Intents, Fence: o.Fence}
	for _, g := range o.Goals {
		if g.State == StandingHeld {
			c.Dropped = append(c.Dropped, Dropped{g.Intent, g.Work.Stopped})
			continue
		}
		plan, err := g.Stored()
		if err != nil {
			return c, err
		}
		c.Plans = append(c.Plans, plan)
	}
	for _, h := range o.Holds {
		c.Holds = append(c.Holds, *h)
	}
	for _, note := range o.Notes {
		if note.Kind == NoteBegan || note.Kind == NoteHeld { // a person's order comes past the store
			c.Intents = append(c.Intents, note.Goal.intent)
		}
		if g := note.Goal; note.Kind == NoteEnded && g.awaitsNewApproval() {
			c.Outgrown = append(c.Outgrown, Outgrown{g.Work.Trigger.Consent.Approval, g.Work.Outgrown, g.Ended})
		}
		if entry, ok := note.Entry(at); ok {
			c.Entries = append(c.Entries, entry)
		}
		if e, ok := note.Event(at); ok {
			message, err := event.MessageFor(event.Analysisd, e)
			if err != nil {
				return c, err
			}
			c.Events = append(c.Events, message)
		}
	}
	return c, nil
}

func (g *Goal) awaitsNewApproval() bool {
	return g.Work.Outgrown.Tokens > 0 && g.Work.Ending == Withdrawn
}

// Event is what Wazuh is told of a note; ok is false where that is nothing. Its id depends on what it tells, not on when.
func (n Note) Event(at time.Time) (e event.Event, ok bool) {
	g := n.Goal
	switch n.Kind {
	case NoteHeld:
		return g.event(stateHeld, g.Work.Stopped, at), true
	case NoteBegan: // a drill, and somebody else's seal, concern nobody until they have ended
		return g.event(stateDispatched, "", at), g.Action > escalation.Notify
	case NoteStuck:
		return g.event(stateStuck, "", at), true
	case NoteEnded:
		return g.event(g.eventState(), g.Work.Stopped, at), true
	case NoteReopened:
		return g.eventOf(stateReopened, []string{n.Node + ": " + string(NodeServing)}, "", n.Said, n.Do, at, n.Node), true
	case NoteReleased:
		return g.eventOf(stateReleased, nil, "", n.Said, n.Do, at), true
	case NoteHoldEnded:
		return n.Hold.event()
	case NoteSent, NoteTook:
	}
	return e, false
}

func (h *Hold) event() (e event.Event, ok bool) {
	state := h.How
	if state == endLost {
		state = endLeft
	}
	said, do := h.EndText()
	return event.Event{
		V: event.Version, Kind: event.KindResponse, ID: event.IDOf(event.KindResponse, h.Plan, h.How), Cluster: h.Cluster, Incident: h.Incident,
		Sentence: said + " Next: " + do + ".", Do: do,
		Response: &event.Response{Plan: h.Plan, Action: escalation.Disable.String(), State: state, Ordered: h.UndoneBy},
	}, state == endEnabled || state == endLeft
}
