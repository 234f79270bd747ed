package sealwatch

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/wazuh"
)

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

func at(minutes float64) time.Time { return noon.Add(time.Duration(minutes * float64(time.Minute))) }

// The table of docs/how-it-decides.md: what is known of a cluster by what was said, and by whom. The daemon has watched
// the nodes since noon. Times are minutes after that.
func TestWhoseWordClosesACluster(t *testing.T) {
	t.Parallel()
	const never = -1000
	serves := NodeStatus{}
	raft := NodeStatus{Raft: true}
	leads := func(minutes float64) NodeStatus { return NodeStatus{Raft: true, Leads: at(minutes)} }
	auto := NodeStatus{AutoUnseal: true}
	said := func(witness Witness, minutes float64, agent ...wazuh.AgentID) Seal {
		return Seal{Witness: witness, At: at(minutes), Agent: append(agent, "001")[0]}
	}
	nodes := Seal{Witness: Nodes, At: at(5)}
	for name, c := range map[string]struct {
		words  []NodeStatus
		seals  []Seal
		closed float64
	}{
		"one node, nothing said":                               {[]NodeStatus{serves}, nil, never},
		"one node, it said that it was sealed":                 {[]NodeStatus{serves}, []Seal{nodes}, 5},
		"one node, forged lines of the server's log":           {[]NodeStatus{serves}, []Seal{said(ServerLog, 5)}, never},
		"one node, forged lines while nobody watched":          {[]NodeStatus{serves}, []Seal{said(ServerLog, -5)}, never},
		"one node, a request that was granted":                 {[]NodeStatus{serves}, []Seal{said(Request, 5)}, 5},
		"one node, an attempt":                                 {[]NodeStatus{serves}, []Seal{said(Attempt, -5)}, never},
		"one node, an attempt and forged lines":                {[]NodeStatus{serves}, []Seal{said(Attempt, 5), said(ServerLog, 5)}, never},
		"one node, both logs agree while nobody watched":       {[]NodeStatus{serves}, []Seal{said(Attempt, -5), said(ServerLog, -4.9)}, -5},
		"one node, both logs disagree while nobody watched":    {[]NodeStatus{serves}, []Seal{said(Attempt, -5), said(ServerLog, -2)}, never},
		"one node, logs of two agents while nobody watched":    {[]NodeStatus{serves}, []Seal{said(Attempt, -5), said(ServerLog, -5, "002")}, never},
		"one node of raft, it leads since":                     {[]NodeStatus{leads(7)}, nil, 7},
		"one node of raft, it leads since before a request":    {[]NodeStatus{leads(-60)}, []Seal{said(Request, 5)}, -60},
		"a key service unseals: a restart":                     {[]NodeStatus{auto}, []Seal{nodes}, never},
		"a key service unseals: a restart of raft":             {[]NodeStatus{{Raft: true, AutoUnseal: true, Leads: at(7)}}, nil, never},
		"a key service unseals: a request that was granted":    {[]NodeStatus{auto}, []Seal{nodes, said(Request, 4)}, 4},
		"three of raft, the leader was sealed":                 {[]NodeStatus{leads(5.01), raft, {Sealed: true, Raft: true}}, []Seal{said(Request, 5)}, never},
		"three of raft, one after the other was sealed":        {[]NodeStatus{leads(9.01), raft, raft}, []Seal{said(Request, 5), said(Request, 9, "002")}, never},
		"three of raft, the leader was sealed, then one crash": {[]NodeStatus{leads(30), raft, raft}, []Seal{said(Request, 5)}, never},
		"three of raft, two were sealed and unsealed":          {[]NodeStatus{leads(9), raft, raft}, []Seal{said(Request, 5), said(Request, 5.01, "002")}, 5.01},
		"three of raft, two sealed on two days":                {[]NodeStatus{leads(9), raft, raft}, []Seal{said(Request, 5), said(Request, -1440, "002")}, never},
		"three that share storage, two were sealed":            {[]NodeStatus{{Leads: at(9)}, serves, serves}, []Seal{said(Request, 5), said(Request, 5.01, "002")}, never},
		"nobody has asked the nodes yet":                       {nil, []Seal{nodes}, 5},
	} {
		one := &cluster{statuses: make(map[string]NodeStatus), seals: make(map[sealKey]time.Time)}
		for i := range max(len(c.words), 1) {
			one.nodes = append(one.nodes, fmt.Sprint(i))
		}
		for i, word := range c.words {
			one.statuses[fmt.Sprint(i)] = word
		}
		for _, seal := range c.seals {
			one.seals[sealKey{seal.Agent, seal.Witness}] = seal.At
		}
		got := one.status(noon)
		if want := at(c.closed); c.closed == never && !got.Closed.IsZero() || c.closed != never && !got.Closed.Equal(want) {
			t.Errorf("%s: closed at %s (%s)", name, got.Closed, got.Why)
		}
		if got.Open != (len(c.words) > 0) || got.Closed.IsZero() != (got.Why == "") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// A cluster is closed when no node can serve: with raft that is so before all of them are sealed.
func TestHowManySealedNodesCloseACluster(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ nodes, raft, shared int }{{1, 1, 1}, {2, 1, 2}, {3, 2, 3}, {4, 2, 4}, {5, 3, 5}} {
		for _, isRaft := range []bool{false, true} {
			needed := c.shared
			if isRaft {
				needed = c.raft
			}
			for sealed := range c.nodes + 1 {
				one := &cluster{nodes: make([]string, c.nodes), statuses: make(map[string]NodeStatus)}
				for i := range c.nodes {
					one.statuses[fmt.Sprint(i)] = NodeStatus{Raft: isRaft, Sealed: i < sealed}
				}
				if got := one.closed(); got != (sealed >= needed) {
					t.Errorf("%d of %d nodes sealed, raft %t: closed %t", sealed, c.nodes, isRaft, got)
				}
			}
		}
	}
}
