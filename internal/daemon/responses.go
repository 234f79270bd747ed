package daemon

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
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

// newRevoker makes what revokes, disables, and enables again.
func (inst *instance) newRevoker() *revoke.Desk {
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
			Ours: func(accessor string) bool {
				return slices.Contains(inst.vaults.Self(cluster.Name).Accessors, accessor)
			},
			Spares: func(who identity.Identity) string {
				self := inst.vaults.Self(cluster.Name)
				return revoke.Protection{
					Accessors: self.Accessors, EntityIDs: self.EntityIDs, Peers: self.Peers,
					Declared: inst.cfg.Declared.With(inst.vaults.Directory(cluster.Name)),
				}.Spares(who)
			},
		}
	}
	return revoke.New(revoke.Config{
		Store: inst.store, Clusters: clusters, ObserveOnly: inst.cfg.Decide.ObserveOnly, Took: inst.revocations.Add,
		Again: inst.revokeAgain, Report: inst.report, EventsWritten: inst.stepWritten,
	})
}

// revokeAgain has a plan to revoke repeated.
func (inst *instance) revokeAgain(ctx context.Context, plan response.Plan) error {
	now := time.Now()
	intent, err := response.Again(plan, now)
	if err == nil {
		err = inst.store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}})
	}
	if err == nil {
		inst.responder.Wake()
	}
	return err
}
