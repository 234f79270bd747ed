package response

import (
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/respond/order"
)

const (
	// probeTime is how long a node may take to answer. The first time it is less: a node that hangs may still have an
	// agent that obeys.
	probeTime  = 2 * time.Second
	probeFirst = 500 * time.Millisecond
	// surveyFirst is how long the first orders wait for Vault's list of its nodes: a sealed cluster gives none.
	surveyFirst = 250 * time.Millisecond
	// revokeFirst is how long they wait for revocations: a sealed Vault revokes nothing.
	revokeFirst = 200 * time.Millisecond
	// OrdersAtOnce bounds a goal's orders on their way to agents. The Wazuh API gives up on what has waited there for 10 s.
	OrdersAtOnce = 16
	// orderTime is how long an order may be obeyed, so that one that was held up does nothing much later.
	orderTime = time.Minute
	// repeatAfter is how long an agent has before its order is repeated.
	repeatAfter = 15 * time.Second
	obeyTime    = 2 * time.Second // in which a cluster is mostly sealed
	// stuckTime is how long another agent has to close a node whose own cannot: it tells the one that leads to seal.
	stuckTime = time.Second
	// troubleAfter is how long a goal has before people are told of a node that it cannot close. What may pass by itself
	// has twice as long, and what has no known reason three times.
	troubleAfter = 3 * time.Second
)

// sealing is the pursuit of a goal about nodes: a seal, a drill, or somebody else's seal that is followed.
type sealing struct {
	probed     time.Time // when the nodes were last asked
	surveying  bool
	stuckSince time.Time // since when no order closes what is open; zero: one may
	mayScale   bool      // the configuration allows scaling its StatefulSet to zero
}

// pursueNodes asks nodes and sends orders until all nodes are closed, or the goal is stopped.
func (s *State) pursueNodes(g *Goal) {
	if g.probed.IsZero() {
		g.surveying = true
		s.do(Survey{g.ref("")})
	}
	if g.Work.Ending == "" && g.Action != escalation.Follow && !s.ordersWait(g) {
		s.sendOrders(g)
		s.sendScale(g)
	}
	// Every node is looked at before the end: after a restart an order may have been obeyed already.
	looked := !g.surveying && !slices.ContainsFunc(g.Work.Nodes, func(n Node) bool { return !n.looked })
	open := g.openNodes()
	if looked && s.hopeless(g, open) {
		g.stop(Withdrawn, "custom-vault can do nothing more")
	}
	if looked && (len(open) == 0 && !s.lingers(g) || g.Work.Ending != "") {
		g.finishNodes()
		s.end(g)
		return
	}
	if g.Action == escalation.Seal && looked && slices.ContainsFunc(open, func(n *Node) bool { return s.isStuck(g, n) }) {
		s.markStuck(g)
	}
	s.probeNodes(g, open)
	s.inspectPods(g)
}

// isStuck reports whether people should be told that a node is still open.
func (s *State) isStuck(g *Goal, n *Node) bool {
	tried := s.since(g.Started)
	switch {
	case s.podsEnding(g, n):
		return false
	case n.needsPerson() && !g.scaleMayHelp():
		return tried >= troubleAfter
	case n.inTrouble():
		return tried >= 2*troubleAfter
	case n.Agent != "":
		return tried >= 3*troubleAfter+s.site.AgentDelay
	}
	return tried >= 3*troubleAfter
}

// lingers reports whether a goal has to go on although its nodes are done.
func (s *State) lingers(g *Goal) bool { return g.triesSecondWay() || s.awaitsScale(g) }

// triesSecondWay reports whether a drill still waits for a node's other carrier: it has to show that both work.
func (g *Goal) triesSecondWay() bool {
	return g.Action == escalation.Drill && g.anyNode(func(n *Node) bool { return n.State == NodeReady && n.anyWay((*Way).awaited) })
}

// markStuck tells people early, and once, what is left to do by hand, while the goal is still pursued.
func (s *State) markStuck(g *Goal) {
	if !g.Work.StuckPublished {
		g.Work.StuckPublished = true
		s.note(NoteStuck, g)
	}
}

// probeNodes asks all nodes when that is due: sealed ones, too, for they may have been unsealed.
func (s *State) probeNodes(g *Goal, open []*Node) {
	pace := busyPace
	switch {
	case s.since(g.Started) > handTime:
		pace = idlePace
	case slices.ContainsFunc(open, func(n *Node) bool {
		return n.anyWay(func(w *Way) bool { return w.Delivery != Refused && s.since(w.OrderedAt) < obeyTime })
	}),
		s.since(g.Started) < surveyFirst:
		pace, s.out.Within = obeyPace, obeyPace
	}
	if s.since(g.probed) < pace-obeyPace/2 { // a tick comes a little early as often as a little late
		return
	}
	g.probed = s.now
	for i := range g.Work.Nodes {
		if n := &g.Work.Nodes[i]; !n.probing && !n.Unlisted && g.Action != escalation.Drill { // in a drill its agent looks
			probe := ProbeNode{Ref: g.ref(n.Name), Within: probeTime, AskLeader: g.quorumLost()}
			if !n.looked {
				probe.Within = probeFirst
			}
			n.probing = true
			s.do(probe)
		}
	}
}

// hopeless reports whether nothing has been left to try for a moment. A person who has given the order also gets at once
// what another person would have to mend.
func (s *State) hopeless(g *Goal, open []*Node) bool {
	hope := func(n *Node) bool {
		return n.Sending || n.Direct.Sending || !n.unclosable() && (!g.byHand() || !n.needsPerson())
	}
	if slices.ContainsFunc(open, hope) || g.scaleMayHelp() || g.triesSecondWay() ||
		!g.byHand() && g.outcome() == PlanFailed { // or each further alert would begin another goal
		g.stuckSince = time.Time{}
		return false
	}
	if g.stuckSince.IsZero() {
		g.stuckSince = s.now
	}
	return s.since(g.stuckSince) >= stuckTime
}

// ordersWait reports whether something has to come before the orders of a goal: the survey, a revocation, or a younger
// goal for the same nodes.
func (s *State) ordersWait(g *Goal) bool {
	age, nodes := s.since(g.Started), g.Work.Nodes
	if g.surveying && (len(nodes) != 1 || nodes[0].Raft) && age < surveyFirst {
		return true
	}
	return g.Action == escalation.Seal && (s.youngerSeal(g, (*Goal).running) ||
		age < revokeFirst-obeyPace && slices.ContainsFunc(s.goals, func(other *Goal) bool {
			return takesAccess(other.Action) && other.running() && other.Cluster == g.Cluster && !other.Work.StuckPublished
		}))
}

// youngerSeal reports whether a later goal to seal the same cluster fits a condition.
func (s *State) youngerSeal(g *Goal, fits func(*Goal) bool) bool {
	return slices.ContainsFunc(s.goals[slices.Index(s.goals, g)+1:], func(other *Goal) bool {
		return other.Action == escalation.Seal && other.Cluster == g.Cluster && fits(other)
	})
}

// sendOrders sends an order on each way to an open node that had none lately, and could bring one.
func (s *State) sendOrders(g *Goal) {
	var due, agents []addressee
	sending := 0
	for i := range g.Work.Nodes {
		n := &g.Work.Nodes[i]
		for _, r := range n.routes() {
			switch {
			case r.Sending && r.to.agent != "":
				sending++
			case r.Sending, g.done(n), !n.looked, n.unclosable(), g.byHand() && r.blocked(), slices.Contains(agents, r.to):
			case s.since(r.OrderedAt) < s.orderPause(g, &r.Orders):
			case r.to.agent != "":
				agents = append(agents, r.to)
			default:
				due = append(due, r.to)
			}
		}
	}
	if due = append(due, agents[:max(0, min(len(agents), OrdersAtOnce-sending))]...); len(due) == 0 || !s.permits(g) {
		return
	}
	// Each round has its own number, since drills and roll calls move an agent's mark while a goal lasts.
	s.fence = order.NextFence(s.fence, s.now)
	s.out.Fence = s.fence
	for _, to := range due {
		g.eachWayTo(to, func(_ *Node, w *Way) { w.OrderedAt, w.Sending = s.now, true })
		s.do(s.site.order(g, to, s.now, s.fence))
	}
	s.markActing(g)
	s.save(g) // whoever goes on after a crash has to know that these may have arrived
}

// orderPause is how long after one order the next may follow: soon after one that did not leave, or whose end a crash
// has hidden.
func (s *State) orderPause(g *Goal, o *Orders) time.Duration {
	if o.Delivery == "" || o.Delivery == Refused && o.Retry {
		return max(2*time.Second, s.backoff(g))
	}
	return repeatAfter
}

// backoff is the pause before a task of a goal is tried again.
func (s *State) backoff(g *Goal) time.Duration {
	return min(max(s.since(g.Started)/30, time.Second), 5*time.Second)
}

func (s Site) order(g *Goal, to addressee, at time.Time, fence int64) Order {
	content := order.Order{
		Plan: g.ID, Step: at.UnixMilli(), Cluster: g.Cluster, Agent: to.agent, Node: to.node, Action: order.Drill,
		Expires: at.Add(orderTime), Fence: fence,
	}
	if g.Action == escalation.Seal {
		content.Action = order.Seal
	}
	if to.agent != "" {
		content.Expires = content.Expires.Add(s.AgentDelay)
	}
	if g.Deadline.Before(content.Expires) {
		content.Expires = g.Deadline
	}
	return Order{act{g.ref(string(to.agent) + to.node), g.byHand()}, content}
}

// RollCall gives the orders that ask the agents of a drill that has ended whether vault-seal is still there. They are
// further steps of that drill, so they cannot seal. There are none while the guards hold drills back.
func (s Site) RollCall(drill Plan, state escalation.State, now time.Time) (orders []Order, err error) {
	g, err := goalOf(drill)
	target, ok := s.Target(drill.Cluster)
	switch {
	case err != nil || s.heldFromPeople(state, escalation.Drill) != "":
		return nil, err
	case !ok || drill.Action != escalation.Drill:
		return nil, fmt.Errorf("plan %s is no drill of a configured cluster", drill.ID)
	}
	g.Deadline = now.Add(drillTime + s.AgentDelay)
	for _, node := range target.Nodes {
		if node.Agent != "" && !slices.ContainsFunc(orders, func(o Order) bool { return o.content.Agent == node.Agent }) {
			o := s.order(g, addressee{agent: node.Agent}, now, now.UnixMilli())
			o.content.RollCall = true
			orders = append(orders, o)
		}
	}
	return orders, nil
}

func (s *State) runningGoal(plan string) *Goal {
	if g := s.Goal(plan); g != nil && g.running() {
		return g
	}
	return nil
}

func (f Surveyed) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil || !g.surveying {
		return
	}
	g.surveying = false
	for _, name := range f.Unlisted { // the manager can neither ask nor order them, so the goal is not met
		if !slices.ContainsFunc(g.Work.Nodes, func(n Node) bool { return n.Name == name && n.Unlisted }) {
			g.Work.Nodes = append(g.Work.Nodes, Node{Name: name, State: NodeUnknown, Since: s.now, Unlisted: true, looked: true})
			s.save(g)
		}
	}
}

func (f NodeSeen) apply(s *State) {
	g := s.runningGoal(f.Plan)
	if g == nil {
		return
	}
	s.observeNodes(g, f.Asked, func(n *Node) {
		if n.Name != f.ID {
			return
		}
		if f.Problem.Text == "" && !f.Status.Sealed && n.SeenClosing && !n.unsealedByKeyService(f.Status, g.Started) {
			s.yieldToKeys(g)
		}
		if f.Problem.Text == "" && !f.Status.Sealed && n.lastSaid() != nil && n.lastSaid().At.After(n.Served) {
			s.save(g) // or the agent's word would count again after a crash
		}
		n.probing, n.looked = false, true
		closing := n.SeenClosing
		if n.answered(f); n.SeenClosing && !closing {
			s.save(g) // also where its agent has said so before: after a crash, an unseal has to show as one
		}
	})
}

// yieldToKeys stops a goal one of whose nodes key holders have unsealed, and the older ones that wait for it.
func (s *State) yieldToKeys(g *Goal) {
	for _, other := range s.goals[:slices.Index(s.goals, g)+1] {
		if other == g || other.running() && other.Action == escalation.Seal && other.Cluster == g.Cluster {
			other.stop(Withdrawn, unsealed)
			s.save(other)
		}
	}
}

// A report counts for the older goals to seal the cluster, too, since only the youngest one sends orders.
func (r Report) apply(s *State) {
	named := s.runningGoal(r.Plan)
	if r.Plan == "" && r.Level == alert.ReportRefused {
		// An agent does not name the plan of an order whose signature is not good. A drill takes its word, since a false
		// one does no harm there. A seal goes on: anybody could have sent such an order to stop it.
		named, r.Doubted = s.lastOrdered(r.Agent), true
	}
	if named == nil {
		return
	}
	// A person gets the refusal of their own order at once, and can try again. A service answers only our own orders.
	r.Doubted = r.Level == alert.ReportRefused && r.Agent != "" && named.Action != escalation.Drill && (r.Doubted || !named.byHand())
	shared := named.Action == escalation.Seal && r.Level != alert.ReportRefused
	for _, g := range s.goals[:slices.Index(s.goals, named)+1] {
		if g == named || shared && g.running() && g.Cluster == named.Cluster && g.Action == escalation.Seal {
			s.observeNodes(g, r.At, func(n *Node) {
				if w := n.way(r.from()); w != nil && (r.Node == "" || r.Node == n.Name) {
					n.reported(w, r)
				}
			})
			if r.Agent == "" && r.Level == alert.ReportSuccess { // a service's word is fresh, so the node confirms it now
				g.probed = s.now.Add(-idlePace)
			}
			s.save(g) // an agent does not repeat its report after the daemon has crashed
		}
	}
}

// lastOrdered is the running goal whose order an agent has had last; nil: there is none.
func (s *State) lastOrdered(agent wazuh.AgentID) (last *Goal) {
	var at time.Time
	for _, g := range s.goals {
		g.eachWayTo(addressee{agent: agent}, func(n *Node, _ *Way) {
			if g.running() && n.OrderedAt.After(at) {
				last, at = g, n.OrderedAt
			}
		})
	}
	return last
}

// observeNodes lets enter change each node, and draws what follows.
func (s *State) observeNodes(g *Goal, at time.Time, enter func(*Node)) {
	before := make([]NodeState, 0, 8)
	for i := range g.Work.Nodes {
		before = append(before, g.Work.Nodes[i].State)
		g.Work.Nodes[i].rewind(s.now)
		enter(&g.Work.Nodes[i])
	}
	lost := g.quorumLost()
	for i := range g.Work.Nodes {
		n := &g.Work.Nodes[i]
		if n.weigh(lost); n.State == before[i] && !n.Since.IsZero() {
			continue
		}
		if n.Since = at; g.Work.Ordered || n.SeenClosing { // before that, a store's pace must not delay the first order
			s.save(g)
		}
		if n.closed() && before[i] != NodeSealed && before[i] != NodeStopped && n.wasOpen() {
			s.creditSeal(g)
		}
	}
}

// creditSeal takes a node that has closed for the effect of a goal, if its orders were the last that may have arrived.
func (s *State) creditSeal(g *Goal) {
	if g.Action == escalation.Seal && g.reached() && !s.youngerSeal(g, (*Goal).reached) {
		s.markEffect(g)
	}
}

func (f Delivered) apply(s *State) {
	g := s.runningGoal(f.Order.content.Plan)
	if g == nil {
		return
	}
	s.save(g)
	news := false
	g.eachWayTo(addressee{f.Order.content.Agent, f.Order.content.Node}, func(n *Node, w *Way) {
		news = news || w.Delivery != f.Receipt.Delivery || w.Reason != f.Receipt.Reason
		w.delivered(f.Receipt)
		n.judgeUnready()
	})
	if news {
		s.note(NoteSent, g)
	}
}
