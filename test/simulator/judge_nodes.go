package main

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// startTime is how long a node may be sealed after its start, until its key service has answered.
const startTime = 2 * time.Minute

// clusterRecord is when nodes were closed and opened. A closed node is sealed or stopped.
type clusterRecord struct {
	nodes [maxNodes]struct {
		closed     bool
		opened     time.Duration
		byPerson   bool
		keyService time.Duration // has last unsealed it
	}
	lastClosing, lastOpened time.Duration // of any node
	closed                  time.Duration // as a whole, last
}

// nodeLog is what the probes of one goal have shown of a node.
type nodeLog struct {
	served, sealed time.Duration // when it last said so
	reported       time.Duration // when its agent said that it is closed, unless that has said otherwise since
	unreachable    bool
	// reopened: it has served, was sealed, and serves again by a person's keys.
	reopened bool
}

// nodeChanged reports whether the last open node has just closed.
func (j *judge) nodeChanged(node int, by cause) bool {
	c, n := &j.cluster, &j.cluster.nodes[node]
	was := n.closed
	switch n.closed = j.w.vault.Nodes[node] != model.NodeUnsealed; {
	case !n.closed && by == byRestart:
		if n.keyService = j.now(); was {
			n.opened, n.byPerson, c.lastOpened = j.now(), false, j.now()
		}
	case !n.closed:
		n.opened, n.byPerson, c.lastOpened = j.now(), true, j.now()
	case !was:
		if c.lastClosing = j.now(); !slices.Contains(j.w.vault.Nodes, model.NodeUnsealed) {
			c.closed = j.now()
			return true
		}
	}
	return false
}

func (j *judge) nodeSeen(g *goal, seen response.NodeSeen, at time.Duration) {
	node := slices.Index(nodeNames[:], seen.ID)
	switch log, n := &g.nodes[node], &j.cluster.nodes[node]; {
	case seen.Problem.Text != "":
		log.unreachable = true
	case seen.Status.Sealed:
		log.sealed = at
	default:
		// After a restart nobody can tell whether the key service has unsealed it.
		if log.served > 0 && log.sealed > log.served && n.byPerson && !j.restartedLately(node, log.served) && !j.w.faults.unwritable {
			log.reopened = true
		}
		log.served = at
	}
}

// reconfigured forgets the nodes that an operator has taken out of the configuration. Events name them as such.
func (j *judge) reconfigured() {
	j.reloaded = j.now()
	for _, g := range j.goals {
		g.guarded = g.guarded || g.open() && j.w.config.noCluster
		g.surveyed = g.surveyed && j.w.config.nodes < len(j.w.vault.Nodes)
		for node := j.w.config.nodes; node < maxNodes && g.open(); node++ {
			g.nodes[node].served, g.nodes[node].sealed = 0, 0
		}
	}
}

// reported takes an agent's word. That about an older goal's order says nothing of a later goal.
func (j *judge) reported(r *response.Report) {
	for _, g := range j.goals {
		switch log := &g.nodes[slices.Index(agentIDs[:], r.Agent)]; {
		case !g.open(), r.Level == alert.ReportRefused, g.beganAt == 0, g.beganAt > j.byPlan(r.Plan).beganAt:
		case r.Level != alert.ReportError:
			log.reported = j.now()
		case j.byPlan(r.Plan).open():
			log.reported = 0
		}
	}
}

// hearsay reports whether only the agent can speak for a node. Nobody knows how long its line was on the way.
func (l nodeLog) hearsay() bool { return l.reported > l.served && l.unreachable }

// restartedLately reports whether the manager has found a restart of a node since a time. It dates that by its own clock.
func (j *judge) restartedLately(node int, since time.Duration) bool {
	return j.w.vault.AutoUnseal && j.restartFound[node] > 0 && (j.restartFound[node] >= since || j.stepped > 0)
}

func (j *judge) orderLeaves(g *goal, node int) {
	g.unsure++
	c := &j.cluster
	// Until the manager has heard of a seal and of the unseal after it, it cannot know.
	known := j.w.manager.closure()
	unsealed := c.closed > g.evidence && c.nodes[node].byPerson && c.nodes[node].opened > c.closed && j.stepped == 0 &&
		known.Open && !known.At.Before(epoch.Add(c.closed)) && !j.w.faults.unreadable
	if before := g.repeats; before != nil && c.nodes[node].byPerson && c.nodes[node].opened > before.endedAt {
		unsealed = unsealed || g.nodes[node].served > c.nodes[node].opened && !j.keyServiceSince(before, node)
	}
	if unsealed || g.nodes[node].reopened {
		j.violated(6, "sealed again", "%s has %s sealed, which key holders have unsealed after the evidence", g, nodeNames[node])
	}
}

// keyServiceSince reports whether a key service has unsealed a node since a goal began. A node that was found restarted just before
// may have been waiting for its key service, and nobody can tell that from key holders.
func (j *judge) keyServiceSince(g *goal, node int) bool {
	return j.cluster.nodes[node].keyService >= g.beganAt || j.restartedLately(node, g.beganAt-startTime)
}

// checkResealed judges the repetition of a seal: only what a key service has opened may be closed again, and only once.
func (j *judge) checkResealed(g *goal) {
	before, restarted := g.repeats, false
	for node := range j.w.vault.Nodes {
		restarted = restarted || j.keyServiceSince(before, node)
	}
	switch {
	case before.repeats != nil:
		j.violated(6, "sealed again", "%s repeats a repetition", g)
	case !restarted:
		j.violated(6, "sealed again", "%s repeats %s, and no key service has unsealed a node", g, before)
	}
}

// closable reports whether orders can close every node.
func (j *judge) closable() bool {
	w := j.w
	stuck := w.setup.has(noResort) && (len(w.vault.Nodes) > 1 || w.vault.Nodes[0] == model.NodeStopped)
	// A person's order, under a clock that was ahead and a store that failed, has left a mark that no later process knows.
	for _, mark := range w.agents.marks {
		stuck = stuck || j.fenceLost && mark.Fence > max(w.store.fence, w.clock().UnixMilli())
	}
	return !w.config.agentless && w.config.nodes == len(w.vault.Nodes) && !stuck
}

func (j *judge) excuseSeal(g *goal) {
	seen := epoch.Add(g.evidence)
	if !g.byRule() {
		seen = g.alerted
	}
	c := &j.cluster
	g.guarded = g.guarded || j.w.manager.closure().After(seen) || c.lastOpened > g.evidence && c.lastClosing > g.evidence
	g.guarded = g.guarded || g.approved && g.beganAt == 0 && j.reloaded > g.asked // people may have approved other nodes
	for _, n := range c.nodes {
		// A process finds no restart of a node that it meets for the first time, and takes that for key holders.
		g.guarded = g.guarded || g.repeats != nil && (n.byPerson && n.opened > g.repeats.beganAt || j.crashes > 0 && n.opened > g.evidence)
	}
	g.outOfReach = g.outOfReach || !j.closable()
}

// checkSeal judges what is said at the end of a goal to seal. A node may be opened after the last answer that the goal got of it.
func (j *judge) checkSeal(g *goal) {
	if g.ending != response.Met {
		return
	}
	for node, n := range j.cluster.nodes[:len(j.w.vault.Nodes)] {
		switch {
		case n.closed:
		case node >= j.w.config.nodes:
			if g.surveyed {
				j.violated(2, "not done", "%s is done, and Vault has named %s, which serves", g, nodeNames[node])
			}
		case g.nodes[node].hearsay():
		case n.opened < g.beganAt, g.nodes[node].served > n.opened:
			j.violated(2, "not done", "%s is done, and %s serves", g, nodeNames[node])
		}
	}
}

func (j *judge) checkReopened(g *goal, name string) {
	if node := slices.Index(nodeNames[:], name); j.cluster.nodes[node].opened < g.beganAt && !g.nodes[node].hearsay() {
		j.violated(8, "view", "it is told that %s serves again after %s, and nobody has opened it since", name, g)
	}
}
