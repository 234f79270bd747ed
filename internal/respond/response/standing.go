package response

import (
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
)

// States of a response that a person has ordered, before it has a plan.
const (
	StandingWaiting = "waiting"
	StandingHeld    = "held"
)

// Standing is how a response stands, for whoever has ordered it.
type Standing struct {
	Plan    string            `json:"plan"`
	Cluster string            `json:"cluster"`
	Action  escalation.Action `json:"action"`
	Act     string            `json:"act"`              // what is done, in words
	State   string            `json:"state"`            // StandingWaiting, StandingHeld, or that of the plan
	Ending  Ending            `json:"ending,omitempty"` // empty: it has not ended, or has not begun
	Reason  string            `json:"reason,omitempty"` // why it did not begin, or was not gone on with
	Nodes   []NodeStanding    `json:"nodes"`
	Began   time.Time         `json:"began,omitzero"`
	TookMS  int64             `json:"took_ms"` // from the plan's begin to its end; 0 until then
	// Unstored: the store cannot be written, so events and the ledger do not tell all of this yet.
	Unstored bool `json:"unstored,omitempty"`
}

// NodeStanding is how one node stands in a plan.
type NodeStanding struct {
	Name   string    `json:"name"`
	State  NodeState `json:"state"`
	Detail string    `json:"detail,omitempty"`

	Command string  `json:"command,omitempty"` // with which a person ends a credential
	Thing   ThingID `json:"-"`                 // zero for a node

	Proved  time.Time     `json:"proved,omitzero"`     // when it was last known to be sealed or stopped
	By      wazuh.AgentID `json:"proved_by,omitempty"` // the agent that says so; empty: the witness, or the node itself
	Witness Witness       `json:"witness,omitempty"`
	Since   time.Time     `json:"since,omitzero"` // when its state was first known
}

func (n NodeStanding) String() string {
	if n.Detail == "" {
		return fmt.Sprintf("%s: %s", n.Name, n.State)
	}
	if n.Command != "" && n.State == thingUnproved {
		return fmt.Sprintf("%s: %s, %s: %s", n.Name, n.State, n.Detail, n.Command)
	}
	return fmt.Sprintf("%s: %s, %s", n.Name, n.State, n.Detail)
}

// Over reports whether nothing more is tried.
func (s Standing) Over() bool { return s.State != StandingWaiting && s.State != PlanRunning }

// StandingOf reads how a plan stands. What cannot be read of it is left out.
func StandingOf(kept Plan) Standing {
	g, _ := decode(kept)
	return g.Standing()
}

// Standing is how the goal stands.
func (g *Goal) Standing() Standing {
	s := Standing{
		Plan: g.ID, Cluster: g.Cluster, Action: g.Action, Act: g.Work.Trigger.Act(g.Action, g.Cluster), State: g.State, Reason: g.Work.Stopped,
	}
	if g.running() { // further than what is stored
		g.listThings(false)
	}
	s.Nodes = g.nodes()
	if g.State == StandingWaiting || g.State == StandingHeld {
		return s
	}
	if s.Began = g.Started; !g.running() {
		s.Ending, s.TookMS = g.Work.Ending, g.Ended.Sub(g.Started).Milliseconds()
	}
	return s
}

// AgentsOf are the agents that had orders of a plan.
func AgentsOf(kept Plan) (agents []wazuh.AgentID) {
	g, _ := decode(kept)
	for _, node := range g.Work.Nodes {
		agents = append(agents, node.Agent)
	}
	return agents
}

// Preview is what a person's order would lead to now.
type Preview struct {
	Cluster string            `json:"cluster"`
	Action  escalation.Action `json:"action"`
	Nodes   []ProposedNode    `json:"nodes"`
	Held    string            `json:"held,omitempty"`    // why nothing would be done; empty: it would
	Drilled time.Time         `json:"drilled,omitzero"`  // when a drill last succeeded with these agents; zero: never
	DelayS  int               `json:"delay_s,omitempty"` // how long a command may take to reach an agent, if that is more than a moment
}

// Preview says what a person's order would lead to. Where the configuration has one cluster, it need not be named.
func (s Site) Preview(c Command, guards Guards) (p Preview, err error) {
	if c.Cluster == "" && len(s.Targets) == 1 {
		c.Cluster = s.Targets[0].Name
	}
	target, ok := s.Target(c.Cluster)
	if !ok {
		var names []string
		for _, target := range s.Targets {
			names = append(names, target.Name)
		}
		return p, fmt.Errorf("say which cluster: %s", strings.Join(names, ", "))
	}
	p = Preview{Cluster: target.Name, Action: c.Action, Nodes: []ProposedNode{}}
	for _, node := range target.Nodes {
		p.Nodes = append(p.Nodes, ProposedNode(node))
		if node.Agent != "" && !takesAccess(c.Action) {
			p.DelayS = int(s.AgentDelay / time.Second)
		}
	}
	state, _ := guards(target.Name, nil) // a person needs no store
	if p.Held = s.heldFromPeople(state, c.Action); !escalation.Carries(c.Action) && c.Action != escalation.Drill {
		p.Held = fmt.Sprintf("this version cannot %s", c.Action)
	}
	return p, nil
}

// StandingOfIntent is how a response stands that has no plan yet, or never will.
func StandingOfIntent(intent Intent, dropped bool, reason string) Standing {
	s := Standing{Plan: strings.TrimPrefix(intent.ID, Commanded("")), Cluster: intent.Cluster, Action: intent.Action, State: StandingWaiting, Nodes: []NodeStanding{}}
	s.Act = triggerOf(intent.Detail, "").Act(intent.Action, intent.Cluster)
	if dropped {
		s.State, s.Reason = StandingHeld, reason
	}
	return s
}

// Commanded names the intent that a person's order for a plan has led to.
func Commanded(plan string) string { return "int-" + plan }
