package sealwatch

import (
	"maps"
	"slices"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// NodeStatus is what a node says of itself.
type NodeStatus struct {
	Sealed       bool
	Raft         bool      // its storage is raft, which has no leader without a majority of the nodes
	StandbyReads bool      // it may serve reads without a leader, as OpenBao does
	AutoUnseal   bool      // a key service unseals it whenever it is started
	Leads        time.Time // since when it leads its cluster; zero: another node does, or nobody can
	Restarted    time.Time // when it was last found to be another process than before; zero: no restart was seen
	Clock        time.Time // what its clock showed, in whole seconds; zero: it does not say
}

// Word is what a node last said of itself, and when it was asked for that.
type Word struct {
	NodeStatus
	Asked time.Time
}

// Words gives the last words of a cluster's nodes, by their names.
func (w *Watch) Words(cluster string) map[string]Word {
	w.mu.Lock()
	defer w.mu.Unlock()
	words := make(map[string]Word)
	if c, ok := w.clusters[cluster]; ok {
		for node, status := range c.statuses {
			words[node] = Word{status, c.asked[node]}
		}
	}
	return words
}

// Witness is who says that something was sealed.
type Witness string

// The witnesses.
const (
	// Nodes: the nodes themselves said that none of them could serve.
	Nodes Witness = "nodes"
	// KeyHolders: the same, and people ended it: a node that a key service unseals at each start served again without a restart.
	KeyHolders Witness = "key-holders"
	// Request: Vault's audit log has a request to seal by somebody who may.
	Request Witness = "request"
	// Attempt: Vault's audit log has a request to seal, and whether it was granted is not known.
	Attempt Witness = "attempt"
	// ServerLog: the server's own log says that the node is sealed. Whoever can write there can write this.
	ServerLog Witness = "server-log"
)

// Seal is the last time at which a witness said that a node, or the whole cluster, was sealed.
type Seal struct {
	Cluster string
	Agent   wazuh.AgentID // that the node's lines come from; empty for the cluster
	Witness Witness
	At      time.Time
}

// Status is what is known of a cluster.
type Status struct {
	// Closed is the last time at which the cluster is known to have served nobody, because it was sealed; zero: none.
	Closed time.Time
	// Why says how that is known.
	Why string
	// Open says that the cluster serves now, Sealed that it cannot, because it is sealed. Neither is known before
	// enough nodes were asked.
	Open, Sealed bool
	// Since is since when the cluster has served without a break, by Vault's own account; zero: Vault does not say.
	Since time.Time
}

const (
	// handover is more than another node takes to lead when the one that led is sealed: 0.5 to 1 s were measured. After
	// a cluster was sealed as a whole it takes longer, since somebody has to unseal it.
	handover = 5 * time.Second
	// together is how far apart requests may be that sealed the nodes of one cluster.
	together = time.Hour
	// sameSeal is how far apart a request and the server's own line about it may be told.
	sameSeal = time.Minute
)

// cluster is what is known of one.
type cluster struct {
	nodes    []string
	statuses map[string]NodeStatus // what each node last said
	asked    map[string]time.Time  // when it was asked for that
	served   map[string]time.Time  // its Restarted when it last said that it was unsealed
	seals    map[sealKey]time.Time
	silent   map[string]noAnswer      // nodes that gave no answer when they were last asked
	clocks   map[string]time.Duration // by how much that of each node runs ahead of ours
}

// noAnswer is since which question a node has given no answer, and why not.
type noAnswer struct {
	since time.Time
	why   error
}

// sealKey is who said of what that it was sealed; only the last time counts.
type sealKey struct {
	agent   wazuh.AgentID
	witness Witness
}

// needed is how many nodes have to be sealed so that none serves.
func (c *cluster) needed() int {
	needed := len(c.nodes)
	for _, status := range c.statuses {
		if status.StandbyReads {
			return len(c.nodes)
		}
		if status.Raft {
			needed = len(c.nodes) - len(c.nodes)/2
		}
	}
	return needed
}

// closed says whether, by the nodes' own words, none can serve. A node that was never asked may.
func (c *cluster) closed() bool {
	sealed := 0
	for _, status := range c.statuses {
		if status.Sealed {
			sealed++
		}
	}
	return sealed > 0 && sealed >= c.needed()
}

// open says whether, by the nodes' own words, enough of them are unsealed to serve. After a start they say so one by
// one.
func (c *cluster) open() bool {
	unsealed := 0
	for _, status := range c.statuses {
		if !status.Sealed {
			unsealed++
		}
	}
	return unsealed > len(c.nodes)-c.needed()
}

func (c *cluster) autoUnseal() bool {
	for _, status := range c.statuses {
		if status.AutoUnseal {
			return true
		}
	}
	return false
}

// unsealedByPeople reports whether a node that is unsealed now is still the process that served before it was sealed.
func (c *cluster) unsealedByPeople(node string, status NodeStatus) bool {
	restarted, served := c.served[node]
	return status.AutoUnseal && !status.Sealed && served && restarted.Equal(status.Restarted)
}

// leads is since when the present leader leads.
func (c *cluster) leads() time.Time {
	var since time.Time
	for _, status := range c.statuses {
		if !status.Sealed && status.Leads.After(since) {
			since = status.Leads
		}
	}
	return since
}

// status weighs what witnesses said. watched is from when on the nodes have been asked all the time.
func (c *cluster) status(watched time.Time) Status {
	s := Status{Open: c.open(), Sealed: c.closed(), Since: c.leads()}
	consider := func(at time.Time, why string) {
		if at.After(s.Closed) {
			s.Closed, s.Why = at, why
		}
	}
	consider(c.seals[sealKey{witness: KeyHolders}], "its nodes said so")
	// A node that a key service unseals is sealed for a moment at each start, and nobody has decided anything by that.
	if !c.autoUnseal() {
		consider(c.seals[sealKey{witness: Nodes}], "its nodes said so")
		if len(c.nodes) == 1 { // which can give its leadership to nobody
			consider(s.Since, "its only node leads since then")
		}
	}
	consider(c.sealedByRequests(watched), "its audit log has the requests")
	return s
}

// sealedByRequests is when requests had sealed so many nodes that none could serve; zero: never.
func (c *cluster) sealedByRequests(watched time.Time) time.Time {
	latest := make(map[wazuh.AgentID]time.Time)
	for said, at := range c.seals {
		granted := said.witness == Request || said.witness == Attempt && at.Before(watched) && c.logged(said.agent, at)
		if granted && at.After(latest[said.agent]) {
			latest[said.agent] = at
		}
	}
	times := slices.SortedFunc(maps.Values(latest), func(a, b time.Time) int { return b.Compare(a) })
	needed := c.needed()
	if len(times) < max(needed, 1) || times[0].Sub(times[needed-1]) > together {
		return time.Time{}
	}
	if since := c.leads(); !since.IsZero() {
		gap := since.Sub(times[0])
		if gap < 0 || len(c.nodes) > 1 && gap < handover {
			return time.Time{} // another node went on, or the request was not granted
		}
	}
	return times[0]
}

// logged says whether the server's log of the same node tells of a sealing at that time.
func (c *cluster) logged(agent wazuh.AgentID, at time.Time) bool {
	line, ok := c.seals[sealKey{agent, ServerLog}]
	return ok && line.Sub(at).Abs() <= sameSeal
}
