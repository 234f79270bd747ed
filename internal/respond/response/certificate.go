package response

import (
	"cmp"
	"slices"

	"custom-vault/internal/respond/ledger"
)

// Certificate says how a plan has closed its cluster. One that has not has none, which shows when it is to be signed.
func Certificate(kept Plan, head ledger.Signed) (ledger.Certificate, error) {
	plan, err := decode(kept)
	if err != nil {
		return ledger.Certificate{}, err
	}
	trigger := plan.Work.Trigger
	c := ledger.Certificate{
		Cluster: kept.Cluster, Plan: kept.ID, Incident: trigger.Incident, OrderedBy: plan.Work.OrderedBy, AlertID: trigger.AlertID, Alert: trigger.AlertKey,
		PlanSum: kept.Sum, Began: kept.Started.UTC(), Closed: kept.Ended.UTC(), Orders: []ledger.CertifiedOrder{}, Ledger: head,
	}
	for _, n := range plan.Work.Nodes {
		c.Nodes = append(c.Nodes, ledger.CertifiedNode{
			Name: n.Name, State: string(n.State), At: n.Proved.UTC(), Agent: n.By, Witness: string(n.Witness),
		})
		for _, r := range n.routes() {
			listed := slices.ContainsFunc(c.Orders, func(o ledger.CertifiedOrder) bool { return o.Agent == r.to.agent && o.Node == r.to.node })
			if !r.OrderedAt.IsZero() && !listed {
				c.Orders = append(c.Orders, ledger.CertifiedOrder{Agent: r.to.agent, Node: r.to.node, At: r.OrderedAt.UTC(), Answer: r.answer()})
			}
		}
	}
	if scale := plan.Work.Scale; !scale.OrderedAt.IsZero() || plan.anyNode(func(n *Node) bool { return n.Witness == ByKubernetes }) {
		if c.Scale.StatefulSet = scale.StatefulSet; !scale.OrderedAt.IsZero() {
			c.Scale.At, c.Scale.Answer = scale.OrderedAt.UTC(), scale.answer()
		}
	}
	return c, nil
}

func (o *Orders) answer() string { return cmp.Or(o.Reason, string(o.Delivery), "none yet") }
