package pipeline

import (
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/domain/wazuh"
)

// Dated tells by how much an audit record of a cluster's agent is dated ahead, where that is more than is accepted.
type Dated struct {
	Cluster string
	Agent   wazuh.AgentID
	Ahead   time.Duration
}

// Undated tells of an audit record of a cluster's agent that has no time.
type Undated struct {
	Cluster string
	Agent   wazuh.AgentID
}

type agentKey struct {
	cluster string
	agent   wazuh.AgentID
}

// nodesOf names the nodes of each cluster on which an agent runs.
func nodesOf(clusters []config.Cluster) map[agentKey][]string {
	nodes := make(map[agentKey][]string)
	for _, cluster := range clusters {
		for _, node := range cluster.Nodes {
			on := agentKey{cluster.Name, node.Agent}
			nodes[on] = append(nodes[on], node.Name)
		}
	}
	return nodes
}

// setClock tells the times of a record by the manager's clock. By how much Vault's is another one its nodes have said
// themselves, over TLS, so nobody makes an old record a new one by what he writes into a log.
func (p *Pipeline) setClock(a *alert.Alert, cluster string) {
	if a.Record != nil && cluster != "" && p.deps.Seals != nil {
		a.SetClock(p.deps.Seals.Ahead(cluster, p.nodes[agentKey{cluster, a.Agent.ID}]))
	}
}

// checkClock tells of records that come from the future although the nodes' clocks were allowed for. They count for
// nothing. It also tells of records without a time.
func (p *Pipeline) checkClock(in *Identified) {
	record := in.Alert.Record
	if record == nil || record.Time.IsZero() || record.Cut || in.Cluster == "" || in.before != nil {
		return
	}
	if record.Undated {
		p.deps.OnUndated(Undated{Cluster: in.Cluster, Agent: in.Alert.Agent.ID})
	} else if by := record.Time.Sub(in.Arrived); by > observe.Ahead {
		dated := Dated{Cluster: in.Cluster, Agent: in.Alert.Agent.ID, Ahead: by}
		p.report(dated)
		p.deps.OnDated(dated)
	}
}
