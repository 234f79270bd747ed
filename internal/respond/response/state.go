package response

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
)

// Site is what the configuration says about responses.
type Site struct {
	Targets     []Target
	Budgets     map[escalation.Action]escalation.Budget // for each cluster; an action that is missing has none
	StaleAfter  time.Duration                           // how long evidence counts
	NoCarrier   bool                                    // there is no way to close any node
	ObserveOnly bool                                    // nothing may change in Vault, not even to give access back
	// AgentDelay is how long an order to an agent and its report may be on their way. Zero: they take a moment.
	AgentDelay time.Duration
	// StandIn is for a process that runs one person's command in place of the daemon: it pursues no restored goal.
	StandIn bool
}

// Target is a cluster as a goal needs it.
type Target struct {
	Name  string
	Nodes []TargetNode
}

// TargetNode is a node, and the ways to close it.
type TargetNode struct {
	Name        string
	Agent       wazuh.AgentID // that gets its orders through Wazuh
	Direct      bool          // vault-seal serve takes them, too
	StatefulSet string        // NAMESPACE/NAME, if a seal may scale it to zero; the same for all nodes of a cluster
}

// Target finds a cluster by its name.
func (s Site) Target(name string) (Target, bool) {
	i := slices.IndexFunc(s.Targets, func(t Target) bool { return t.Name == name })
	if i < 0 {
		return Target{}, false
	}
	return s.Targets[i], true
}

// Guards says how things stand now with the cluster of an alert, or without an alert with the named one. With an error
// the state still has what the configuration and the halt file say, so that a person can act without the store.
type Guards func(cluster string, evidence *alert.Alert) (escalation.State, error)

// State is all that the core knows. The zero value takes Configured and Restored first. It is not safe for concurrent
// use.
type State struct {
	site     Site
	goals    []*Goal // the oldest first
	entities []*entity
	fence    int64
	started  time.Time // of the process

	gone      map[tokenKey]goneToken
	goneSince time.Time

	// Of the step that runs.
	now    time.Time
	guards Guards
	out    Output
}

// Output is what follows from a fact. Its goals and holds belong to the state, and are valid until the next step.
type Output struct {
	// Tasks that are an Act must wait until everything before them is stored, unless a person has ordered them.
	Tasks []Task

	// What to store; see Change.
	Goals   []*Goal
	Holds   []*Hold
	Intents []Intent // they come back as Requested
	Notes   []Note
	Fence   int64 // the last fencing number; 0: as before

	// Within is how soon the next Tick is wanted. Only a Tick sets it, and one should follow any other fact at once.
	Within time.Duration
}

// Step takes a fact.
func (s *State) Step(now time.Time, fact Fact) Output {
	s.now, s.out = now, Output{}
	fact.apply(s)
	return s.out
}

// Goal finds a goal that is open, or has ended lately, by the id of its plan; nil: there is none.
func (s *State) Goal(plan string) *Goal {
	for _, g := range slices.Backward(s.goals) {
		if g.ID == plan {
			return g
		}
	}
	return nil
}

// Remembered is how far back Restored has to reach: as far as a budget.
const Remembered = 24 * time.Hour

func (f Configured) apply(s *State) {
	s.site = f.Site
	if s.started.IsZero() {
		s.started = s.now
	}
	for _, g := range s.goals {
		s.resume(g)
	}
	for _, e := range s.entities {
		*e = entity{cluster: e.cluster, id: e.id, holds: e.holds}
	}
}

func (f Restored) apply(s *State) {
	s.fence = max(s.fence, f.Fence)
	var restored []*Goal
	for _, plan := range f.Plans {
		if s.Goal(plan.ID) != nil {
			continue
		}
		g, err := goalOf(plan)
		if restored = append(restored, g); err != nil && g.running() {
			g.stop(Withdrawn, err.Error())
			s.end(g)
		}
		if g.frozen = s.site.StandIn; g.Work.V == 0 && g.running() { // 0.1.0 gave it a minute
			g.Work.V, g.Deadline = workVersion, later(g.Deadline, s.expiry(g))
		}
		s.resume(g)
	}
	s.goals = append(restored, s.goals...)
	for _, g := range restored {
		if repeated := s.Goal(g.Work.Trigger.Again); repeated != nil && takesAccess(g.Action) {
			repeated.repeated = true
		}
	}
	for _, hold := range f.Holds {
		if e := s.entity(hold.Cluster, hold.Entity); e.hold(hold.Plan) == nil {
			e.holds = append(e.holds, &hold)
		}
	}
}

// Paces at which a Tick is wanted.
const (
	idlePace = time.Second
	busyPace = 100 * time.Millisecond
	// obeyPace holds while an order is being obeyed: a single node is sealed 50 ms after it.
	obeyPace = 5 * time.Millisecond
)

func (f Tick) apply(s *State) {
	s.guards, s.out.Within = f.Guards, idlePace
	if slices.ContainsFunc(s.goals, s.forgotten) {
		s.goals = slices.DeleteFunc(slices.Clone(s.goals), s.forgotten) // which reads s.goals
	}
	for _, g := range s.goals {
		if g.guards = nil; g.State == StandingWaiting {
			s.admit(g)
		}
		if g.running() && g.Work.Ending == "" && !g.frozen {
			s.review(g)
		}
		if g.open() {
			s.out.Within = busyPace
		}
	}
	s.entities = slices.DeleteFunc(s.entities, s.pursueEntity)
	for _, g := range s.goals { // before the seals, after which Vault revokes nothing
		if takesAccess(g.Action) && !g.frozen && (g.running() || s.watched(g)) && !s.follows(g) {
			s.pursueAccess(g)
		}
	}
	for _, g := range s.goals {
		if !takesAccess(g.Action) && !g.frozen && g.running() {
			s.pursueNodes(g)
		}
	}
}

// forgotten reports whether a goal has ended, and neither a watch nor a budget needs it.
func (s *State) forgotten(g *Goal) bool {
	counts := !g.Effect.IsZero() && s.now.Sub(g.Effect) <= Remembered
	if whole := g.Work.Trigger.PartOf; whole != "" && s.runningGoal(whole) != nil {
		return false
	}
	return !g.open() && s.now.Sub(g.Ended) > watchFor && !counts && !s.watched(g)
}

// since is how long ago a time was. A clock that is set back must stop no pace, so the future counts like the past.
func (s *State) since(t time.Time) time.Duration { return s.now.Sub(t).Abs() }

func (s *State) do(task Task) { s.out.Tasks = append(s.out.Tasks, task) }

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
