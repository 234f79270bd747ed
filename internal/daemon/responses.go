package daemon

import (
	"context"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/directcarrier"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
)

// newCarrier returns the way to the agents, or nil. Each order expires by the clock of the host that gets it.
func (inst *instance) newCarrier() response.Carrier {
	api := inst.cfg.Wazuh.API
	signer := orderkey.Signer{File: api.OrderKeyFile, Report: inst.report}
	sign := func(o order.Order) string { return signer.Sign(inst.expiring(o)) }
	switch {
	case inst.cfg.Wazuh.CommandsViaIndexer():
		return activeresponse.IndexerCarrier{Indexer: inst.indexer.Client, Sign: sign}
	case inst.api != nil:
		return activeresponse.New(inst.api, activeresponse.Commands{Seal: api.Command, Drill: api.DrillCommand}, sign)
	}
	return nil
}

// newDirectCarrier returns the way to the services of nodes.
func (inst *instance) newDirectCarrier() *directcarrier.Carrier {
	carrier := directcarrier.New(directcarrier.Config{
		Services: inst.carriers.Services, Adjust: inst.expiring,
		Hear: func(from directcarrier.Node, plan string, said direct.Report) {
			inst.vaults.NoteService(from.Cluster, from.Name, said.Accessor)
			inst.responder.Hear(response.Report{Plan: plan, Node: from.Name, Level: said.Level, Reason: order.Reason(said.Reason), Text: said.Text})
		},
	})
	inst.closers = append(inst.closers, func() error { carrier.Close(); inst.carriers.Close(); return nil })
	return carrier
}

// expiring ends an order with the lease at the latest: nobody is to obey a manager that may have been replaced.
func (inst *instance) expiring(o order.Order) order.Order {
	if lease := inst.store.Lease(); lease.Over(o.Expires) {
		o.Expires = lease.Until
	}
	return inst.forNodeClock(o)
}

// forNodeClock moves an order's expiry by the clock offset that its nodes have last reported.
func (inst *instance) forNodeClock(o order.Order) order.Order {
	var nodes []string
	for _, cluster := range inst.cfg.Clusters {
		for _, node := range cluster.Nodes {
			if cluster.Name == o.Cluster && (node.Name == o.Node || o.Node == "" && node.Agent == o.Agent) {
				nodes = append(nodes, node.Name)
			}
		}
	}
	return o.ForClock(inst.seals.Ahead(o.Cluster, nodes))
}

// newRevoker makes what revokes, disables, and enables again.
func (inst *instance) newRevoker() *revoke.Driver {
	clusters := make(map[string]revoke.Cluster)
	for _, cluster := range inst.cfg.Clusters {
		v := inst.vaults.Clusters[cluster.Name]
		if v == nil || v.Responder == nil {
			continue
		}
		clusters[cluster.Name] = revoke.Cluster{
			Lookups: v.Nodes, Responder: v.Responder.Nodes, Namespaces: cluster.NamespacePaths(),
			Who:   revoke.Confirming(v.Lookup, inst.cfg.Declared),
			Ready: v.Responder.Ready, Changed: v.ForgetEntity,
			Hashes: v.Hashes, DataHashes: v.DataHashes, Seeks: v.Seeks,
			Spares: func(who identity.Identity) string { return inst.vaults.Protection(cluster.Name).Spares(who) },
		}
	}
	return &revoke.Driver{
		Store: inst.store, Clusters: clusters, Networks: inst.cfg.Declared.LineageNetworks(),
		Losses: inst.store.Losses, Logged: inst.markers.Has,
	}
}

// newResponder makes what pursues goals.
func (inst *instance) newResponder() *responder.Responder {
	decide := inst.cfg.Decide
	cfg := responder.Config{
		Site: response.Site{
			Targets: pipeline.TargetsOf(inst.cfg), Budgets: pipeline.Budgets(decide), StaleAfter: decide.StaleAfter,
			NoCarrier: !inst.cfg.CanSeal(), ObserveOnly: decide.ObserveOnly, AgentDelay: inst.cfg.Wazuh.AgentDelay(),
		},
		Store: inst.store, Memory: &inst.goals, Prober: inst.seals, Unlisted: inst.members.Unlisted, Vault: inst.revoker.Do,
		Guards: func(ctx context.Context, cluster string, evidence *alert.Alert) (escalation.State, error) {
			if evidence == nil {
				return inst.pipeline.ClusterState(ctx, cluster)
			}
			return inst.pipeline.State(ctx, evidence)
		},
		Direct: inst.newDirectCarrier(), Kubernetes: inst.carriers.Scaled,
		Spool: inst.spool, Fence: inst.store.Lease().Fence, MayAct: inst.mayAct,
		PredatesReset: inst.history.PredatesReset, Took: inst.revocations.Add, Stored: inst.stepWritten, Report: inst.report,
	}
	cfg.Patience = &inst.patience
	if inst.term != nil {
		cfg.ShareSpool = inst.term.ShareSpool
	}
	cfg.Carrier = inst.newCarrier()
	return responder.New(cfg)
}
