package response

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/escalation"
)

// setNodes makes the goal one for the nodes that the cluster has now. What became of an order stays with its agent.
func (g *Goal) setNodes(target Target) {
	before := g.Work.Nodes
	g.Work.Reached = g.reached()
	g.Work.Nodes = make([]Node, len(target.Nodes))
	for i, now := range target.Nodes {
		node := Node{Name: now.Name, State: NodeUnknown}
		if at := slices.IndexFunc(before, func(old Node) bool { return old.Name == now.Name }); at >= 0 {
			node = before[at]
		}
		if node.Agent != now.Agent {
			node.Agent, node.Said, node.Orders = now.Agent, nil, Orders{}
		}
		if at := slices.IndexFunc(before, func(old Node) bool { return old.Agent == now.Agent }); at >= 0 {
			node.Orders = before[at].Orders
		}
		if node.HasService = now.Direct; !now.Direct {
			node.Direct = Way{}
		}
		node.Orders.resume()
		node.Direct.resume()
		node.probing, node.looked, node.Unlisted = false, g.Action == escalation.Drill, false
		g.Work.Nodes[i] = node
	}
	g.setScale(target)
	listed := len(slices.DeleteFunc(slices.Clone(before), func(n Node) bool { return n.Unlisted }))
	for _, old := range before {
		switch {
		case slices.ContainsFunc(target.Nodes, func(n TargetNode) bool { return n.Name == old.Name }):
		case !old.Unlisted:
			g.Work.Removed = append(g.Work.Removed, old.Name)
		case len(target.Nodes) <= listed || len(g.Work.Nodes) < len(before): // or it was added under another name
			old.looked = true // a cluster that has lost its leader since names it no more
			g.Work.Nodes = append(g.Work.Nodes, old)
		}
	}
}

// inheritNodes lets a goal that repeats a seal know which nodes that one has left sealed: whoever unseals these has the keys.
func (g *Goal) inheritNodes(repeated *Goal) {
	if repeated == nil {
		return
	}
	for _, old := range repeated.Work.Nodes {
		i := slices.IndexFunc(g.Work.Nodes, func(n Node) bool { return n.Name == old.Name })
		if i >= 0 && old.State == NodeSealed && !old.Reopened {
			g.Work.Nodes[i].SeenClosing, g.Work.Nodes[i].Served, g.Work.Nodes[i].Restarted = true, old.Served, old.Restarted
		}
	}
}

func (g *Goal) anyNode(fits func(*Node) bool) bool {
	for i := range g.Work.Nodes {
		if fits(&g.Work.Nodes[i]) {
			return true
		}
	}
	return false
}

// done reports whether a node is as the goal wants it.
func (g *Goal) done(n *Node) bool {
	if g.Action == escalation.Drill {
		return n.State == NodeReady
	}
	return n.closed()
}

// openNodes are those that are not.
func (g *Goal) openNodes() (nodes []*Node) {
	for i := range g.Work.Nodes {
		if n := &g.Work.Nodes[i]; !g.done(n) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (g *Goal) closed() bool { return len(g.Work.Nodes) > 0 && len(g.openNodes()) == 0 }

// reached reports whether an order may have arrived.
func (g *Goal) reached() bool {
	return g.Work.Reached || g.Work.Scale.mayHaveArrived() ||
		g.anyNode(func(n *Node) bool { return n.mayHaveArrived() || n.Direct.mayHaveArrived() })
}

// servesNobody reports whether all nodes that are open are without quorum.
func (g *Goal) servesNobody() bool {
	return len(g.Work.Nodes) > 0 && !slices.ContainsFunc(g.openNodes(), func(n *Node) bool { return n.State != NodeNoQuorum })
}

// quorumLost reports whether so many nodes are closed that the others are no majority.
func (g *Goal) quorumLost() bool {
	open := 0
	for i := range g.Work.Nodes {
		if !g.Work.Nodes[i].closed() {
			open++
		}
	}
	return open < len(g.Work.Nodes)/2+1
}

// finishNodes enters that orders on their way may have arrived, and what the silence of an agent means in a drill.
func (g *Goal) finishNodes() {
	for i := range g.Work.Nodes {
		n := &g.Work.Nodes[i]
		n.Orders.finish()
		n.Direct.finish()
		if g.Action == escalation.Drill && g.Work.Ending == Expired && n.Delivery == Sent && n.Said == nil {
			n.Detail = fmt.Sprintf("agent %s took the order and reported nothing: is active-response/bin/vault-seal there, "+
				"with vault-seal-drill of the same release, does the agent read logs/active-responses.log, "+
				"and does vault-seal.yml call the node %s?", n.Agent, n.Name)
		}
	}
	g.finishScale()
}

// nodeStates describes each node, or what else is acted on, in a line.
func (g *Goal) nodeStates() (lines []string) {
	for _, node := range g.nodes() {
		lines = append(lines, node.String())
	}
	for _, name := range g.Work.Removed {
		lines = append(lines, name+": no longer in the configuration")
	}
	return lines
}

// nodes says how each node stands, or what else is acted on.
func (g *Goal) nodes() []NodeStanding {
	if g.Work.Acted != nil {
		return g.Work.Acted.things()
	}
	all := make([]NodeStanding, len(g.Work.Nodes))
	for i, n := range g.Work.Nodes {
		all[i] = NodeStanding{Name: n.Name, State: n.State, Detail: n.detail(&g.Work.Scale), Proved: n.Proved, By: n.By, Since: n.Since}
		all[i].Witness = n.Witness
	}
	return all
}
