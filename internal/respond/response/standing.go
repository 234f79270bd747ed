package response

import (
	"context"
	"encoding/json"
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
	Reason  string            `json:"reason,omitempty"` // why it did not begin, or was not gone on with
	Nodes   []NodeStanding    `json:"nodes"`
	Began   time.Time         `json:"began,omitzero"`
	TookMS  int64             `json:"took_ms"` // from the plan's begin to its end; 0 until then
}

// NodeStanding is how one node stands in a plan.
type NodeStanding struct {
	Name   string    `json:"name"`
	State  NodeState `json:"state"`
	Detail string    `json:"detail,omitempty"`

	Proved time.Time     `json:"proved,omitzero"`     // when it was last known to be sealed or stopped
	By     wazuh.AgentID `json:"proved_by,omitempty"` // the agent that says so; empty: the node itself
	Since  time.Time     `json:"since,omitzero"`      // when its state was first known
}

func (n NodeStanding) String() string {
	if n.Detail == "" {
		return fmt.Sprintf("%s: %s", n.Name, n.State)
	}
	return fmt.Sprintf("%s: %s, %s", n.Name, n.State, n.Detail)
}

// Over reports whether nothing more is tried.
func (s Standing) Over() bool { return s.State != StandingWaiting && s.State != PlanRunning }

// StandingOf reads how a plan stands. What cannot be read of it is left out.
func StandingOf(kept Plan) Standing {
	s := Standing{Plan: kept.ID, Cluster: kept.Cluster, Action: kept.Action, State: kept.State, Nodes: []NodeStanding{}, Began: kept.Started}
	if !kept.Ended.IsZero() {
		s.TookMS = kept.Ended.Sub(kept.Started).Milliseconds()
	}
	plan := activePlan{Plan: kept}
	if json.Unmarshal([]byte(kept.Detail), &plan.Work) == nil {
		s.Act = plan.Work.Trigger.Act(kept.Action, kept.Cluster)
		s.Reason, s.Nodes = plan.Work.Stopped, append(s.Nodes, plan.nodes()...)
	}
	return s
}

// AgentsOf are the agents that had orders of a plan.
func AgentsOf(kept Plan) (agents []wazuh.AgentID) {
	var work Work
	if json.Unmarshal([]byte(kept.Detail), &work) == nil {
		for _, node := range work.Nodes {
			agents = append(agents, node.Agent)
		}
	}
	return agents
}

// Preview is what a person's order would lead to now.
type Preview struct {
	Cluster string            `json:"cluster"`
	Action  escalation.Action `json:"action"`
	Nodes   []ProposedNode    `json:"nodes"`
	Held    string            `json:"held,omitempty"`   // why nothing would be done; empty: it would
	Drilled time.Time         `json:"drilled,omitzero"` // when a drill last succeeded with these agents; zero: never
}

// Preview says what a person's order would lead to. Where the configuration has one cluster, it need not be named.
func (r *Responder) Preview(ctx context.Context, c Command) (p Preview, err error) {
	if c.Cluster == "" && len(r.Targets) == 1 {
		c.Cluster = r.Targets[0].Name
	}
	target, ok := r.target(c.Cluster)
	if !ok {
		return p, fmt.Errorf("say which cluster: %s", strings.Join(r.clusters(), ", "))
	}
	p = Preview{Cluster: target.Name, Action: c.Action, Nodes: []ProposedNode{}}
	for _, node := range target.Nodes {
		p.Nodes = append(p.Nodes, ProposedNode(node))
	}
	if !r.can(c.Action) {
		p.Held = cannot(c.Action)
		return p, nil
	}
	plan := activePlan{Plan: Plan{Cluster: target.Name, Action: c.Action}, Work: Work{Trigger: Trigger{Command: &c}}}
	p.Held, err = r.checkGuards(ctx, &plan, false)
	return p, err
}

func cannot(action escalation.Action) string { return fmt.Sprintf("this version cannot %s", action) }

func (r *Responder) clusters() (names []string) {
	for _, target := range r.Targets {
		names = append(names, target.Name)
	}
	return names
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
