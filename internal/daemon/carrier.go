package daemon

import (
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/response"
)

// newCarrier returns the way to the agents. Each order expires by the clock of the host that gets it.
func (inst *instance) newCarrier() response.Carrier {
	api := inst.cfg.Wazuh.API
	signer := orderkey.Signer{File: api.OrderKeyFile, Report: inst.report}
	return activeresponse.New(inst.api, activeresponse.Commands{Seal: api.Command, Drill: api.DrillCommand}, func(o order.Order) string {
		return signer.Sign(inst.forNodeClock(o))
	})
}

// forNodeClock moves an order's expiry by the clock offset that the agent's nodes have last reported.
func (inst *instance) forNodeClock(o order.Order) order.Order {
	var nodes []string
	for _, cluster := range inst.cfg.Clusters {
		for _, node := range cluster.Nodes {
			if cluster.Name == o.Cluster && node.Agent == o.Agent {
				nodes = append(nodes, node.Name)
			}
		}
	}
	return o.ForClock(inst.seals.Ahead(o.Cluster, nodes))
}
