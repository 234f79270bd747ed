package response

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// Way is what went to a node by one carrier, and what came back. A node has up to two, which fail and are tried again
// independently.
type Way struct {
	Orders
	Said *Report `json:"said,omitempty"` // what was last reported about the plan
}

// Orders is what became of the orders on one way.
type Orders struct {
	Delivery  Delivery  `json:"delivery,omitempty"` // of the last one; empty: it is not known
	Reason    string    `json:"reason,omitempty"`   // why it did not go out
	Retry     bool      `json:"retry,omitempty"`
	Reached   bool      `json:"reached,omitempty"` // some order may have arrived
	Sending   bool      `json:"sending,omitempty"` // one is on its way
	OrderedAt time.Time `json:"told,omitzero"`     // when the last one left
}

func (o *Orders) delivered(r Receipt) {
	o.Delivery, o.Reason, o.Retry, o.Sending, o.Reached = r.Delivery, r.Reason, r.Retry, false, o.Reached || r.Delivery != Refused
}

// resume enters that nobody knows how an order from before a restart has ended.
func (o *Orders) resume() {
	if o.Sending || o.Delivery == "" && !o.OrderedAt.IsZero() {
		o.delivered(Receipt{})
	}
}

// finish enters that an order on its way may have arrived.
func (o *Orders) finish() {
	if o.Sending {
		o.delivered(Receipt{Delivery: Unknown, Reason: Unanswered, Retry: true})
	}
}

func (o *Orders) mayHaveArrived() bool { return o.Reached || o.Sending }

// refusedForGood reports whether no order leaves until somebody has mended something.
func (o *Orders) refusedForGood() bool { return o.Delivery == Refused && !o.Retry }

// blocked reports whether no order on this way is obeyed until somebody has mended something.
func (w *Way) blocked() bool {
	return w.refusedForGood() || w.Said.failed() && !w.Said.Doubted && w.Said.Level == alert.ReportRefused
}

// awaited reports whether a report may still come.
func (w *Way) awaited() bool { return w.Said == nil && w.Delivery != Refused }

// addressee is who gets an order: an agent, through Wazuh, or else the service of a node.
type addressee struct {
	agent wazuh.AgentID
	node  string
}

// route is one way of a node, with whom it leads to.
type route struct {
	*Way
	to addressee
}

// who names the addressee in a sentence about its node.
func (r route) who() string {
	if r.to.node != "" {
		return "its vault-seal service"
	}
	return "agent " + string(r.to.agent)
}

// routes are the ways that the node has, the quicker one first.
func (n *Node) routes() (routes []route) {
	if n.HasService {
		routes = append(routes, route{&n.Direct, addressee{node: n.Name}})
	}
	if n.Agent != "" {
		routes = append(routes, route{&n.Way, addressee{agent: n.Agent}})
	}
	return routes
}

// way is the node's way to an addressee; nil: it has none.
func (n *Node) way(to addressee) *Way {
	for _, r := range n.routes() {
		if r.to == to {
			return r.Way
		}
	}
	return nil
}

func (n *Node) anyWay(fits func(*Way) bool) bool {
	return slices.ContainsFunc(n.routes(), func(r route) bool { return fits(r.Way) })
}

// everyWay is true of a node without ways.
func (n *Node) everyWay(fits func(*Way) bool) bool {
	return !n.anyWay(func(w *Way) bool { return !fits(w) })
}

// lastOrder is when an order last left for the node; zero: none has.
func (n *Node) lastOrder() time.Time { return later(n.OrderedAt, n.Direct.OrderedAt) }

// lastSaid is the newest report of either way; nil: there is none.
func (n *Node) lastSaid() *Report {
	if n.Direct.Said != nil && (n.Said == nil || !n.Said.At.After(n.Direct.Said.At)) {
		return n.Direct.Said
	}
	return n.Said
}

// eachWayTo calls change for every node that an addressee answers for.
func (g *Goal) eachWayTo(to addressee, change func(*Node, *Way)) {
	for i := range g.Work.Nodes {
		if w := g.Work.Nodes[i].way(to); w != nil {
			change(&g.Work.Nodes[i], w)
		}
	}
}
