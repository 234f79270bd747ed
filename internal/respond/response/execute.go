package response

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/report"
)

const (
	// probeTime is how long one node may take to say whether it is sealed. The first time it is less: a node that hangs
	// may still have an agent that obeys.
	probeTime  = 2 * time.Second
	probeFirst = 500 * time.Millisecond
	// ordersAtOnce bounds a plan's orders on their way. The Wazuh API does its work in one process, and gives up on
	// what has waited there for 10 s.
	ordersAtOnce = 16
	// leaveTime is how long orders on their way may still be answered when the daemon ends.
	leaveTime = 2 * time.Second
)

// execution is one plan that is being carried out. Its loop alone changes the plan. Each question to a node and each
// order to an agent runs beside it, with a deadline of its own, so that none waits for another; what came of it is
// entered by the loop.
type execution struct {
	*Responder
	plan       *activePlan
	results    chan func() error
	slots      chan struct{}          // one is held by each order on its way
	probing    map[string]bool        // nodes that have a question to answer
	probed     map[string]bool        // nodes that have answered once, or not in time
	ordering   map[wazuh.AgentID]bool // agents with an order on its way
	asked      time.Time              // when the nodes were last asked
	checked    time.Time              // when checkUndone last ran
	stuckSince time.Time              // since when no order closes what is open; zero: it may
	reports    int                    // of agents that were entered
	saved      []NodeState            // as the store has them
	surveying  bool                   // the survey has no result yet
	background sync.WaitGroup
}

// execute asks nodes and sends orders to agents until all nodes are sealed, the plan's time is over, or something holds
// it back. What became of each order is kept at once, so that a crash repeats no more than what was on its way.
func (r *Responder) execute(ctx context.Context, plan *activePlan) error {
	c := &execution{
		Responder: r, plan: plan, results: make(chan func() error), slots: make(chan struct{}, ordersAtOnce),
		probing: make(map[string]bool), probed: make(map[string]bool), ordering: make(map[wazuh.AgentID]bool),
	}
	working, stop := context.WithCancel(context.WithoutCancel(ctx)) // see leave
	defer c.background.Wait()
	defer stop()
	ticks := time.NewTicker(min(r.ProbeEvery, soon))
	defer ticks.Stop()
	c.probeNodes(working)
	c.survey(working)
	for c.enterReports(); !c.over(); c.enterReports() {
		r.markActive(plan.lane())
		if err := c.publishStuck(working); err != nil {
			return err
		}
		if err := c.orderAgents(ctx, working); err != nil {
			return err
		}
		if err := c.saveStates(working); err != nil {
			return err
		}
		select {
		case enter := <-c.results:
			if err := enter(); err != nil {
				return err
			}
		case <-ticks.C:
			if c.Now().Sub(c.asked) >= c.pace()-soon/2 { // a tick comes a little early as often as a little late
				c.probeNodes(working)
			}
		case <-ctx.Done():
			return c.suspend(ctx)
		}
	}
	c.unansweredOrders()
	return r.end(ctx, plan)
}

// saveStates stores the plan when the state of a node has changed after the first order. Commands show the progress
// from the store, and an agent does not repeat its report after the daemon has crashed.
func (c *execution) saveStates(ctx context.Context) error {
	if !c.plan.ordered() || len(c.probed) < len(c.plan.Work.Nodes) || slices.Equal(c.saved, c.plan.states()) {
		return nil
	}
	c.saved = c.plan.states()
	return c.save(ctx, c.plan)
}

// unansweredOrders enters that orders on their way may have arrived.
func (c *execution) unansweredOrders() {
	for agent := range c.ordering {
		c.plan.delivered(agent, Receipt{Delivery: Unknown, Reason: unanswered, Retry: true})
	}
}

// timeOver is why a plan ends that has not reached its aim.
const timeOver = "the plan's time is over"

// over says whether nothing more is to be tried. Every node is looked at first: after a restart an order may have been
// obeyed already.
func (c *execution) over() bool {
	switch {
	case c.surveying || len(c.probed) < len(c.plan.Work.Nodes):
		return false
	case c.plan.closed() || c.plan.Work.Stopped != "":
		return true
	case !c.Now().Before(c.plan.Deadline):
		c.plan.Work.Stopped = timeOver
		c.plan.noteSilence()
		return true
	case c.stuck():
		c.plan.Work.Stopped = "custom-vault can do nothing more"
		return true
	}
	return false
}

const (
	// stuckTime is how long another agent has to close a node whose own cannot: it tells the one that leads to seal.
	stuckTime = time.Second
	// troubleAfter is how long a plan has before people are told of a node that it cannot close: most have ended by
	// then. What may pass by itself has twice as long, and a node that goes on serving for no known reason three times.
	troubleAfter = 3 * time.Second
)

// stuck reports whether nothing is left to try. A plan that reached nobody goes on: what it asks for is still to be
// done, and each further alert would begin another one. A person who has ordered it gets the answer at once.
func (c *execution) stuck() bool {
	hopeless := len(c.ordering) == 0 && (c.plan.outcome() != PlanFailed || c.plan.Work.Trigger.Command != nil) &&
		!slices.ContainsFunc(c.plan.open(), func(n *Node) bool { return !n.stuck() })
	switch {
	case !hopeless:
		c.stuckSince = time.Time{}
	case c.stuckSince.IsZero():
		c.stuckSince = c.Now()
	}
	return hopeless && c.Now().Sub(c.stuckSince) >= stuckTime
}

// publishStuck tells people early, and once, what is left to do by hand, while the plan goes on trying.
func (c *execution) publishStuck(ctx context.Context) error {
	work, tried := &c.plan.Work, c.Now().Sub(c.plan.Started)
	if work.StuckPublished || c.plan.Action != escalation.Seal || len(c.probed) < len(work.Nodes) || !slices.ContainsFunc(c.plan.open(), func(n *Node) bool {
		return n.stuck() && tried >= troubleAfter || n.inTrouble() && tried >= 2*troubleAfter || tried >= 3*troubleAfter
	}) {
		return nil
	}
	work.StuckPublished = true
	event, err := c.planEvent(c.plan, stateStuck, "")
	if err != nil {
		return err
	}
	if err := c.save(ctx, c.plan, event); err != nil {
		return err
	}
	c.EventsWritten()
	return nil
}

const (
	// soon is the pace at which nodes are asked while an order is being obeyed: a single node is sealed 50 ms after it,
	// a cluster within a second or two.
	soon     = 5 * time.Millisecond
	obeyTime = 2 * time.Second
)

// pace is how long after one question to the nodes the next follows.
func (c *execution) pace() time.Duration {
	if slices.ContainsFunc(c.plan.open(), func(n *Node) bool { return c.Now().Sub(n.OrderedAt) < obeyTime }) {
		return min(c.ProbeEvery, soon)
	}
	return c.ProbeEvery
}

// probeNodes asks all nodes that have no question to answer: those that were sealed, too, for they may have been
// unsealed.
func (c *execution) probeNodes(ctx context.Context) {
	c.asked = c.Now()
	lost := c.plan.quorumLost()
	for i := range c.plan.Work.Nodes {
		node := &c.plan.Work.Nodes[i]
		if c.plan.Action == escalation.Drill { // its agent looks, and reports
			c.probed[node.Name] = true
			continue
		}
		if c.probing[node.Name] || node.Unlisted {
			continue
		}
		c.probing[node.Name] = true
		name, limit := node.Name, probeTime
		if !c.probed[name] {
			limit = probeFirst
		}
		c.background.Go(func() {
			asked, cancel := context.WithTimeout(ctx, limit)
			defer cancel()
			began := c.Now()
			status, err := c.Prober.Probe(asked, c.plan.Cluster, name)
			leads := true
			if lost && err == nil && !status.Sealed && status.Raft {
				follows, failed := c.Prober.Leads(asked, c.plan.Cluster, name)
				leads = follows || failed != nil
			}
			c.deliver(ctx, func() error {
				delete(c.probing, name)
				c.probed[name] = true
				c.plan.answered(i, status, leads, err, began)
				return nil
			})
		})
	}
}

// deliver hands what came of something to the loop, unless that has ended.
func (c *execution) deliver(ctx context.Context, entry func() error) {
	select {
	case c.results <- entry:
	case <-ctx.Done():
	}
}

// orderAgents sends orders to those agents that are to have one now, unless a guard holds them back.
func (c *execution) orderAgents(ctx, working context.Context) error {
	if c.plan.Action == escalation.Follow || c.awaitsSurvey() {
		return nil
	}
	agents := c.agentsToOrder()
	if len(agents) == 0 {
		return c.checkUndone(ctx)
	}
	if c.plan.Work.Stopped != "" || !c.Now().Before(c.plan.Deadline) {
		return nil
	}
	reason, err := c.checkGuards(ctx, c.plan, true)
	if err != nil || reason != "" {
		c.plan.Work.Stopped, c.plan.Work.Held = reason, reason != ""
		return err
	}
	first, now := !c.plan.ordered(), c.Now()
	for _, agent := range agents {
		c.ordering[agent] = true
		c.plan.markOrdered(agent, now)
	}
	if first { // whoever goes on after a crash has to know that it may have been us who sealed the cluster
		c.saved = c.plan.states()
		if err := c.save(working, c.plan); err != nil {
			return err
		}
	}
	for _, agent := range agents {
		c.order(working, agent, c.plan.order(agent, now))
	}
	return nil
}

// agentsToOrder lists the agents of nodes that are not sealed, had no order lately, and could obey.
func (c *execution) agentsToOrder() []wazuh.AgentID {
	var agents []wazuh.AgentID
	listed := make(map[wazuh.AgentID]bool)
	for _, node := range c.plan.open() {
		recent := !node.OrderedAt.IsZero() && c.Now().Sub(node.OrderedAt) < c.repeatAfter(node)
		if !c.probed[node.Name] || node.stuck() || recent || listed[node.Agent] || c.ordering[node.Agent] {
			continue
		}
		listed[node.Agent] = true
		agents = append(agents, node.Agent)
	}
	return agents
}

// repeatAfter is how long after one order the next may follow: one that surely did not leave can be repeated soon, and
// so can one whose end a crash kept from being known.
func (c *execution) repeatAfter(node *Node) time.Duration {
	switch node.Delivery {
	case Sent, Unknown:
		return c.RepeatAfter
	case Refused:
	}
	return min(c.RepeatAfter, 2*time.Second)
}

// order sends one agent its order, and keeps what became of it.
func (c *execution) order(ctx context.Context, agent wazuh.AgentID, order Order) {
	c.mu.Lock()
	c.lastPlan[agent] = c.plan.ID
	c.mu.Unlock()
	c.background.Go(func() {
		select {
		case c.slots <- struct{}{}:
		case <-ctx.Done():
			return
		}
		receipt := c.send(ctx, agent, order)
		<-c.slots
		c.deliver(ctx, func() error {
			delete(c.ordering, agent)
			c.plan.delivered(agent, receipt)
			return c.save(context.WithoutCancel(ctx), c.plan)
		})
	})
}

func (c *execution) send(ctx context.Context, agent wazuh.AgentID, order Order) Receipt {
	receipt, err := c.Carrier.Carry(ctx, order)
	if ctx.Err() != nil {
		err = nil
	}
	c.Report(Carried{c.plan.ID, agent, receipt, err})
	if len(receipt.Unasked) > 0 {
		c.Report(report.Failure("response: the Wazuh API sent the order to agents that it was not meant for", nil,
			report.Fields{"plan": c.plan.ID, "agent": agent, "agents": receipt.Unasked}))
	}
	return receipt
}

// save keeps how far a plan has come.
func (r *Responder) save(ctx context.Context, plan *activePlan, events ...event.Message) error {
	kept, err := plan.stored(PlanRunning, time.Time{})
	if err != nil {
		return err
	}
	return r.Store.SavePlan(ctx, kept, r.Now(), events...)
}

// suspend ends the work on a plan that goes on after a restart or under another configuration. Orders on their way get
// a moment to be answered; of the others it is kept that they may have arrived, so that they are not repeated at once.
func (c *execution) suspend(ctx context.Context) error {
	late := time.NewTimer(leaveTime)
	defer late.Stop()
	for waiting := true; waiting && len(c.ordering) > 0; {
		select {
		case enter := <-c.results:
			_ = enter() // what cannot be kept now is tried once more below
		case <-late.C:
			waiting = false
		}
	}
	c.unansweredOrders()
	if err := c.save(context.WithoutCancel(ctx), c.plan); err != nil {
		c.Report(report.Failure("response: the plan's progress could not be stored; its orders may be repeated after the restart", err, report.Fields{"plan": c.plan.ID}))
	}
	return fmt.Errorf("plan %s goes on later: %w", c.plan.ID, ctx.Err())
}

// end keeps how the plan ended, with its event.
func (r *Responder) end(ctx context.Context, plan *activePlan) error {
	now, outcome := r.Now(), plan.outcome()
	ended := now
	if outcome == PlanClosed {
		ended = plan.proved() // somebody may have unsealed the cluster since, and be robbed already
	}
	state := outcome
	if outcome == PlanClosed && !plan.ordered() && plan.Action != escalation.Follow {
		state = PlanFound
	}
	kept, err := plan.stored(state, ended)
	if err != nil {
		return err
	}
	event, err := r.planEvent(plan, plan.eventState(outcome), plan.Work.Stopped)
	if err != nil {
		return err
	}
	if err := r.Store.SavePlan(ctx, kept, now, event); err != nil {
		return err
	}
	r.EventsWritten()
	r.Report(Ended{plan.ID, plan.Cluster, outcome, plan.nodeStates(), plan.Action})
	return nil
}
