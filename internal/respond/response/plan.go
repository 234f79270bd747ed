package response

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/vault/sealwatch"
)

// activePlan is a plan that is worked on.
type activePlan struct {
	Plan
	Work      Work
	authority Authority
}

// Work is the part of a plan that changes; it is stored as JSON.
type Work struct {
	Trigger        Trigger  `json:"ground"`
	OrderedBy      string   `json:"ordered_by"`
	Fence          int64    `json:"fence,omitempty"` // the plan's fencing number; 0 in what an earlier release has written
	Nodes          []Node   `json:"nodes"`
	Removed        []string `json:"removed,omitempty"` // nodes that left the configuration while the plan ran
	Ordered        bool     `json:"ordered,omitempty"` // one of those may have had an order
	Stopped        string   `json:"stopped,omitempty"` // why no more orders are sent, though nodes are not sealed
	Held           bool     `json:"held,omitempty"`    // a guard has stopped it
	StuckPublished bool     `json:"trouble,omitempty"` // people know that it does not go as it should

	Acted *Progress `json:"acted,omitempty"` // nil: the plan is one for nodes
}

// NewPlanID is random, so that nobody can guess the plan of an order, and two managers never make the same.
func NewPlanID() string {
	var b [8]byte
	rand.Read(b[:]) // never fails (crypto/rand, since Go 1.24)
	return "plan-" + hex.EncodeToString(b[:])
}

// setNodes makes the plan one for the nodes that the cluster has now. What became of an order stays with its agent.
func (p *activePlan) setNodes(target Target) {
	before := p.Work.Nodes
	p.Work.Ordered = p.ordered()
	p.Work.Nodes = make([]Node, len(target.Nodes))
	for i, now := range target.Nodes {
		node := Node{Name: now.Name, Agent: now.Agent, State: NodeUnknown}
		for _, old := range before {
			if old.Agent == now.Agent && now.Agent != "" {
				node.Delivery, node.Reason, node.Retry, node.Reached, node.OrderedAt = old.Delivery, old.Reason, old.Retry, old.Reached, old.OrderedAt
				if old.Name == now.Name {
					node.Said = old.Said
				}
			}
			if old.Name == now.Name {
				node.State, node.Since, node.Detail, node.Proved, node.By, node.Served = old.State, old.Since, old.Detail, old.Proved, old.By, old.Served
				node.Raft, node.StandbyReads, node.Leads, node.KeyServer = old.Raft, old.StandbyReads, old.Leads, old.KeyServer
			}
		}
		p.Work.Nodes[i] = node
	}
	for _, old := range before {
		if !old.Unlisted && !slices.ContainsFunc(target.Nodes, func(n TargetNode) bool { return n.Name == old.Name }) {
			p.Work.Removed = append(p.Work.Removed, old.Name)
		}
	}
}

// done reports whether a node has reached the plan's aim.
func (p *activePlan) done(n *Node) bool {
	if p.Action == escalation.Drill {
		return n.State == NodeReady
	}
	return n.closed()
}

// open are the nodes that have not.
func (p *activePlan) open() (nodes []*Node) {
	for i := range p.Work.Nodes {
		if n := &p.Work.Nodes[i]; !p.done(n) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (p *activePlan) closed() bool { return len(p.Work.Nodes) > 0 && len(p.open()) == 0 }

// proved is when the last node was asked that proved the cluster to be sealed, or Vault about the last thing.
func (p *activePlan) proved() time.Time {
	if p.Work.Acted != nil {
		return slices.MaxFunc(p.Work.Acted.Things, func(a, b Thing) int { return a.Proved.Compare(b.Proved) }).Proved
	}
	return slices.MaxFunc(p.Work.Nodes, func(a, b Node) int { return a.Proved.Compare(b.Proved) }).Proved
}

// ordered reports whether any agent had an order.
func (p *activePlan) ordered() bool {
	return p.Work.Ordered || slices.ContainsFunc(p.Work.Nodes, func(n Node) bool { return !n.OrderedAt.IsZero() })
}

// markOrdered enters that an agent gets an order.
func (p *activePlan) markOrdered(agent wazuh.AgentID, at time.Time) {
	for i := range p.Work.Nodes {
		if node := &p.Work.Nodes[i]; node.Agent == agent {
			node.OrderedAt = at
		}
	}
}

// outcome says how the plan stands once nothing more is tried.
func (p *activePlan) outcome() string {
	reached := func(n Node) bool { return p.done(&n) || n.Reached }
	if p.Work.Acted != nil {
		return p.Work.Acted.outcome()
	}
	switch {
	case p.closed():
		return PlanClosed
	case len(p.Work.Nodes) == 0: // what it did cannot be read
		return PlanPartly
	case slices.ContainsFunc(p.Work.Nodes, reached):
		return PlanPartly
	case p.Work.Held && !p.ordered():
		return PlanCancelled
	}
	return PlanFailed
}

// answered enters what a node says of itself.
func (p *activePlan) answered(node int, status sealwatch.NodeStatus, leads bool, err error, at time.Time) {
	before := p.states()
	p.Work.Nodes[node].answered(status, leads, err, at)
	p.weigh(before, at)
}

// states are those of the nodes, in their order.
func (p *activePlan) states() []NodeState {
	all := make([]NodeState, len(p.Work.Nodes))
	for i, n := range p.Work.Nodes {
		all[i] = n.State
	}
	return all
}

// reported enters what an agent says, of its nodes alone.
func (p *activePlan) reported(r Report) {
	// A person gets the refusal of his own plan at once, and can try again.
	r.Doubted = r.Level == alert.ReportRefused && p.Action != escalation.Drill && (r.Doubted || p.Work.Trigger.Command == nil)
	before := p.states()
	for i := range p.Work.Nodes {
		if n := &p.Work.Nodes[i]; n.Agent == r.Agent && (r.Node == "" || r.Node == n.Name) {
			n.reported(r)
		}
	}
	p.weigh(before, r.At)
}

// weigh tells nodes that serve from those that cannot, since a raft cluster has no leader without a majority. It notes
// when a state became another one.
func (p *activePlan) weigh(before []NodeState, at time.Time) {
	lost := p.quorumLost()
	for i := range p.Work.Nodes {
		switch n := &p.Work.Nodes[i]; {
		case n.State != NodeServing && n.State != NodeNoQuorum:
		case lost && n.needsQuorum() && !n.Leads:
			n.State = NodeNoQuorum
		default:
			n.State = NodeServing
		}
		if n := &p.Work.Nodes[i]; n.State != before[i] || n.Since.IsZero() {
			n.Since = at
		}
	}
}

// servesNobody reports whether all nodes that are open are without quorum.
func (p *activePlan) servesNobody() bool {
	return len(p.Work.Nodes) > 0 && !slices.ContainsFunc(p.open(), func(n *Node) bool { return n.State != NodeNoQuorum })
}

// quorumLost reports whether so many nodes are closed that the others are no majority.
func (p *activePlan) quorumLost() bool {
	open := 0
	for i := range p.Work.Nodes {
		if !p.Work.Nodes[i].closed() {
			open++
		}
	}
	return open < len(p.Work.Nodes)/2+1
}

// noteSilence says of a drill's nodes what it means that their agent has not reported.
func (p *activePlan) noteSilence() {
	for _, n := range p.open() {
		if p.Action == escalation.Drill && n.Delivery == Sent && n.Said == nil {
			n.Detail = fmt.Sprintf("agent %s took the order and reported nothing: is active-response/bin/vault-seal there, with vault-seal-drill of the same release, "+
				"does the agent read logs/active-responses.log, and does vault-seal.yml call the node %s?", n.Agent, n.Name)
		}
	}
}

// delivered enters what became of an order to an agent, which may serve several nodes.
func (p *activePlan) delivered(agent wazuh.AgentID, receipt Receipt) {
	for i := range p.Work.Nodes {
		if node := &p.Work.Nodes[i]; node.Agent == agent {
			node.Delivery, node.Reason, node.Retry = receipt.Delivery, receipt.Reason, receipt.Retry
			node.Reached = node.Reached || receipt.Delivery != Refused
		}
	}
}

// nodeStates describes each node's state in a line.
func (p *activePlan) nodeStates() []string {
	all := p.nodes()
	lines := make([]string, len(all), len(all)+len(p.Work.Removed))
	for i, node := range all {
		lines[i] = node.String()
	}
	for _, name := range p.Work.Removed {
		lines = append(lines, name+": no longer in the configuration")
	}
	return lines
}

// nodes says how each node stands, or what else is acted on.
func (p *activePlan) nodes() []NodeStanding {
	if p.Work.Acted != nil {
		return p.Work.Acted.things()
	}
	all := make([]NodeStanding, len(p.Work.Nodes))
	for i, n := range p.Work.Nodes {
		all[i] = NodeStanding{Name: n.Name, State: n.State, Detail: n.detail(), Proved: n.Proved, By: n.By, Since: n.Since}
	}
	return all
}

// stored is the plan as the store is to keep it.
func (p *activePlan) stored(state string, ended time.Time) (Plan, error) {
	detail, err := json.Marshal(p.Work)
	if err != nil {
		return Plan{}, fmt.Errorf("encode plan %s: %w", p.ID, err)
	}
	kept := p.Plan
	kept.State, kept.Ended, kept.Detail = state, ended, string(detail)
	return kept.Summed(), nil
}

// begin sets the plan's time.
func (p *activePlan) begin(at time.Time, lasts time.Duration) {
	p.Started, p.Deadline = at, at.Add(lasts)
}

func (p *activePlan) lane() Lane { return Lane{p.Cluster, p.Action.String()} }

// activePlanOf takes up a plan that was kept. Where that cannot be, what is known of it comes with the error.
func (r *Responder) activePlanOf(kept Plan) (*activePlan, error) {
	p := &activePlan{Plan: kept}
	if err := json.Unmarshal([]byte(kept.Detail), &p.Work); err != nil {
		return p, fmt.Errorf("plan %s cannot be read: %w", p.ID, err)
	}
	var err error
	p.Work.Trigger = p.Work.Trigger.since(kept.Started)
	if p.authority, err = r.ofPlan(kept, p.Work); errors.Is(err, errChanged) {
		p.Work = Work{} // nothing in it is known to be true
	}
	return p, err
}

// TriggerOf is why there is a plan. One that has sealed nothing is not named.
func TriggerOf(plan Plan) (Trigger, error) {
	var work Work
	if err := json.Unmarshal([]byte(plan.Detail), &work); err != nil {
		return Trigger{}, fmt.Errorf("plan %s cannot be read: %w", plan.ID, err)
	}
	if work.Trigger.Plan = plan.ID; plan.State == PlanFailed || plan.State == PlanFound || plan.State == PlanCancelled {
		work.Trigger.Plan = ""
	}
	return work.Trigger, nil
}
