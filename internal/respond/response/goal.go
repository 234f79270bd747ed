package response

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
)

// Goal is one state of affairs that somebody with authority wants, until it expires. Its Plan is the row in the store,
// without Detail and Sum: Stored makes those of its Work.
type Goal struct {
	Plan
	Work Work

	intent Intent // empty in a restored goal
	frozen bool   // it is left to the daemon; see Site.StandIn
	pursuit
}

// Work is the part of a goal that is stored as JSON.
type Work struct {
	V              int       `json:"v,omitempty"` // 0 in what 0.1.0 has written
	Trigger        Trigger   `json:"ground"`
	OrderedBy      string    `json:"ordered_by"`
	Nodes          []Node    `json:"nodes"`
	Removed        []string  `json:"removed,omitempty"`   // nodes that left the configuration meanwhile
	Ordered        bool      `json:"ordered,omitempty"`   // an act may have left
	Reached        bool      `json:"reached,omitempty"`   // an order may have arrived, before the nodes were last configured
	Ending         Ending    `json:"ending,omitempty"`    // once it is set, no act leaves
	Stopped        string    `json:"stopped,omitempty"`   // why it is not met
	Held           bool      `json:"held,omitempty"`      // a guard has stopped it
	Overruled      bool      `json:"overruled,omitempty"` // a person has undone it, or unsealed a node since: it is not repeated
	StuckPublished bool      `json:"trouble,omitempty"`   // people know that it does not go as it should
	Scale          Scale     `json:"scale,omitzero"`
	Acted          *Progress `json:"acted,omitempty"` // nil: the goal is about nodes
	Charges        []Charge  `json:"charges,omitempty"`
	Paused         time.Time `json:"paused,omitzero"` // up to when Deadline allows for Vault being sealed; zero: it is not

	Outgrown lineage.Radius `json:"outgrown,omitzero"` // the blast radius, if it has stopped the goal for being larger than approved
}

const workVersion = 1

// Ending is how a goal has ended.
type Ending string

// The endings.
const (
	Met       Ending = "met"
	Expired   Ending = "expired"
	Withdrawn Ending = "withdrawn" // by a guard, by what a person did since, or because nothing is left to try
)

// pursuit is what a process knows of a goal, and need not store.
type pursuit struct {
	resumed  time.Time         // when this process took it up; zero: it began here
	guards   *escalation.State // of this tick; nil: not read yet
	reviewed time.Time         // when the guards were last asked
	acted    time.Time         // when an act last left
	paused   time.Time         // when it last waited for old alerts; zero: it does not
	sealing
	family
}

func (g *Goal) running() bool { return g.State == PlanRunning }
func (g *Goal) open() bool    { return g.running() || g.State == StandingWaiting }
func (g *Goal) byHand() bool  { return g.Work.Trigger.Command != nil }
func (g *Goal) ref(id string) Ref {
	return Ref{Plan: g.ID, Cluster: g.Cluster, ID: id}
}

func (f Requested) apply(s *State) {
	n := f.Intent
	if slices.ContainsFunc(s.goals, func(g *Goal) bool { return g.Intent == n.ID }) {
		return
	}
	g := &Goal{Plan: Plan{ID: n.ID, Intent: n.ID, Cluster: n.Cluster, Action: n.Action, State: StandingWaiting, Started: n.Created}, intent: n}
	s.goals = append(s.goals, g)
	trigger, err := checkedTrigger(n)
	if err != nil {
		s.drop(g, err.Error())
		return
	}
	g.ID, g.Work = cmp.Or(trigger.Plan, planIDOf(n)), Work{V: workVersion, Trigger: trigger.since(n.Created)}
	g.Commanded = trigger.settled() && trigger.PartOf == ""
}

const noCluster = "the cluster is no longer in the configuration"

// admit begins a goal that has an authority, unless the guards or the budget hold it back now.
func (s *State) admit(g *Goal) {
	target, ok := s.site.Target(g.Cluster)
	if !ok {
		s.drop(g, noCluster)
		return
	}
	authority, err := Authorise(g.intent, g.Work.Trigger, target)
	if err != nil {
		s.drop(g, err.Error())
		return
	}
	if g.Work.Trigger.settled() && s.since(g.intent.Created) > max(handTime, s.site.StaleAfter) { // no guard goes by its age
		s.drop(g, timeOver)
		return
	}
	repeated := s.Goal(g.Work.Trigger.Again)
	if repeated != nil && (repeated.Released || repeated.Work.Overruled) {
		s.drop(g, "a person has overruled the response since")
		return
	}
	if !s.readGuards(g) {
		return
	}
	if _, reason := s.held(g); reason != "" {
		s.drop(g, reason)
		return
	}
	g.State, g.Started, g.Work.OrderedBy = PlanRunning, s.now, authority.orderedBy
	g.Deadline, g.reviewed = s.expiry(g), s.now
	s.prepare(g, target)
	g.inheritNodes(repeated)
	g.inheritThings(repeated)
	s.recallGivenBack()
	s.note(NoteBegan, g)
}

func (s *State) drop(g *Goal, reason string) {
	g.State, g.Ended, g.Work.Stopped = StandingHeld, s.now, reason
	s.note(NoteHeld, g)
}

// How long goals last that no evidence limits.
const (
	handTime   = time.Minute      // a person waits for the answer, and must not be surprised later
	drillTime  = 20 * time.Second // long enough for a second order
	followTime = 30 * time.Second // longer than vault-seal works on a seal
)

// expiry is when a goal is given up: when its evidence no longer counts.
func (s *State) expiry(g *Goal) time.Time {
	t := &g.Work.Trigger
	least := handTime
	if g.Action == escalation.Seal {
		least += s.site.AgentDelay
	}
	switch {
	case g.Action == escalation.Drill:
		return g.Started.Add(drillTime + s.site.AgentDelay)
	case g.Action == escalation.Follow:
		return g.Started.Add(followTime)
	case t.Again != "", t.PartOf != "":
		return g.intent.Created.Add(max(least, s.site.StaleAfter))
	case g.byHand():
		return g.Started.Add(least)
	}
	return later(g.Started.Add(least), t.Evidence.Time().Add(s.site.StaleAfter+t.Evidence.waited()))
}

// resume forgets the tasks of a goal, and takes it up under the configuration of now.
func (s *State) resume(g *Goal) {
	g.pursuit = pursuit{resumed: s.now}
	target, ok := s.site.Target(g.Cluster)
	if g.running() && (ok || takesAccess(g.Action)) || g.Work.Acted != nil {
		s.prepare(g, target)
	}
	if g.running() && !ok {
		g.stop(Withdrawn, noCluster)
		s.end(g)
	}
}

func (s *State) prepare(g *Goal, target Target) {
	if takesAccess(g.Action) {
		s.prepareAccess(g)
	} else {
		g.setNodes(target)
	}
}

// stop lets no further act leave. The goal ends when what is under way has been looked at. The first reason counts.
func (g *Goal) stop(how Ending, why string) {
	if g.Work.Ending == "" {
		g.Work.Ending, g.Work.Stopped = how, why
	}
}

// end ends a goal with what is known now.
func (s *State) end(g *Goal) {
	g.outdated = g.outdated || s.since(g.tracedAt) > traceLasts
	g.listThings(true)
	g.State, g.Ended = g.outcome(), s.now
	if g.State == PlanClosed {
		g.Work.Ending, g.Work.Stopped, g.Work.Held = Met, "", false
	}
	if g.State == PlanClosed && g.Work.Acted == nil {
		// Somebody may have unsealed the cluster since, and be robbed already.
		g.Ended = slices.MaxFunc(g.Work.Nodes, func(a, b Node) int { return a.Proved.Compare(b.Proved) }).Proved
		if g.Action == escalation.Seal && !g.reached() {
			g.State = PlanFound
		}
	}
	s.note(NoteEnded, g)
}

// outcome says how the goal stands once nothing more is tried.
func (g *Goal) outcome() string {
	switch {
	case g.Work.Acted != nil:
		return g.Work.Acted.outcome()
	case g.closed():
		return PlanClosed
	case len(g.Work.Nodes) == 0, g.reached(), len(g.openNodes()) < len(g.Work.Nodes): // without nodes it cannot be read
		return PlanPartly
	case g.Work.Held && !g.Work.Ordered:
		return PlanCancelled
	}
	return PlanFailed
}

// save has a goal stored.
func (s *State) save(g *Goal) {
	if g.running() {
		g.listThings(false)
		s.recordEnabled(g)
	}
	if !slices.Contains(s.out.Goals, g) {
		s.out.Goals = append(s.out.Goals, g)
	}
}

// Stored is the goal as the store keeps it.
func (g *Goal) Stored() (Plan, error) {
	detail, err := json.Marshal(g.Work)
	if err != nil {
		return Plan{}, fmt.Errorf("encode plan %s: %w", g.ID, err)
	}
	kept := g.Plan
	kept.Detail = string(detail)
	return kept.Summed(), nil
}

// decode reads a plan, as far as it can be read.
func decode(kept Plan) (*Goal, error) {
	g := &Goal{Plan: kept}
	if err := json.Unmarshal([]byte(kept.Detail), &g.Work); err != nil {
		return g, fmt.Errorf("plan %s cannot be read: %w", g.ID, err)
	}
	g.Work.Reached = g.Work.Reached || g.Work.V == 0 && g.Work.Ordered // which 0.1.0 said of removed nodes
	g.Work.readOldThings()
	g.Work.readOldCharges()
	g.Work.Ordered = g.Work.Ordered || slices.ContainsFunc(g.Work.Nodes, func(n Node) bool { return !n.OrderedAt.IsZero() })
	return g, nil
}

// goalOf reads a plan that is to be acted on. With an error nothing in it is known to be true, and its work is empty.
func goalOf(kept Plan) (*Goal, error) {
	g, err := decode(kept)
	switch {
	case err != nil:
	case kept.Summed().Sum != kept.Sum:
		err = fmt.Errorf("plan %s is not gone on with: %w", kept.ID, errChanged)
	case g.Work.V > workVersion:
		err = fmt.Errorf("plan %s is of a newer release", kept.ID)
	}
	if err != nil {
		return &Goal{Plan: kept}, err
	}
	g.Work.Trigger = g.Work.Trigger.since(kept.Started)
	return g, nil
}

// TriggerOf is why there is a plan. One that has sealed nothing is not named.
func TriggerOf(plan Plan) (Trigger, error) {
	g, err := decode(plan)
	if err != nil {
		return Trigger{}, err
	}
	if g.Work.Trigger.Plan = plan.ID; plan.State == PlanFailed || plan.State == PlanFound || plan.State == PlanCancelled {
		g.Work.Trigger.Plan = ""
	}
	return g.Work.Trigger, nil
}
