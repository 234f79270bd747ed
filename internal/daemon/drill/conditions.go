package drill

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/carriers"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/orderkey"
)

// conditionsTimeout bounds how long it is looked whether an order could be carried out: somebody waits for the answer.
const conditionsTimeout = 8 * time.Second

// Conditions implements service.Readiness.
func (d *Drills) Conditions(ctx context.Context, name string) []service.Condition {
	i := slices.IndexFunc(d.Config.Clusters, func(known config.Cluster) bool { return known.Name == name })
	if i < 0 || !d.Config.CanSeal() {
		return nil // the preview says so
	}
	ctx, cancel := context.WithTimeout(ctx, conditionsTimeout)
	defer cancel()
	cluster := d.Config.Clusters[i]
	var looking sync.WaitGroup
	nodes := make([]service.Condition, len(cluster.Nodes))
	for i, node := range cluster.Nodes {
		looking.Go(func() {
			status, err := d.Seals.Probe(ctx, cluster.Name, node.Name)
			nodes[i] = answers(node.Name, status.Sealed, err)
		})
	}
	var ways []carriers.Checked
	looking.Go(func() { ways = d.Carriers.Check(ctx, []config.Cluster{cluster}) })
	var viaWazuh []service.Condition
	if d.API != nil {
		found := watch.CheckReadiness(ctx, d.API, activeresponse.NewLookout(d.API, time.Now), []config.Cluster{cluster})
		viaWazuh = append([]service.Condition{apiCondition(found)}, agentConditions(found, cluster)...)
	}
	if d.Config.Wazuh.CommandsViaIndexer() {
		viaWazuh = []service.Condition{indexerCondition(watch.CheckIndexer(ctx, d.Config.Wazuh))}
	}
	looking.Wait()
	return slices.Concat([]service.Condition{d.orderKey()}, viaWazuh, wayConditions(ways, cluster), nodes)
}

// wayConditions are whether each service would take an order, and Kubernetes a scale.
func wayConditions(ways []carriers.Checked, cluster config.Cluster) (all []service.Condition) {
	for _, way := range ways {
		c := service.Condition{About: way.Node, Met: true, Found: "its vault-seal service accepts this manager's commands"}
		if way.Node == "" {
			if !cluster.Kubernetes.ScaleToZero {
				continue
			}
			c.About, c.Found = "Kubernetes", "it would scale StatefulSet "+cluster.Kubernetes.Scaled()+" to zero"
		}
		for _, f := range way.Faults {
			if slices.Contains([]catalog.Code{catalog.DirectAway, catalog.DirectRefuses, catalog.ScaleImpossible}, f.Code) {
				c.Met, c.Found = false, f.Text
			}
		}
		all = append(all, c)
	}
	return all
}

// answers is whether a node can prove that it is sealed.
func answers(node string, sealed bool, err error) service.Condition {
	switch {
	case err != nil:
		return service.Condition{About: node, Found: "it does not say whether it is sealed, so nothing would be proved: " + err.Error()}
	case sealed:
		return service.Condition{About: node, Met: true, Found: "it answers, and is sealed already"}
	}
	return service.Condition{About: node, Met: true, Found: "it answers, and is not sealed"}
}

// orderKey is whether orders are signed.
func (d *Drills) orderKey() service.Condition {
	switch err := orderkey.Check(d.Config.Wazuh.API.OrderKeyFile); {
	case errors.Is(err, fs.ErrNotExist) && !d.Config.Wazuh.Is5():
		return service.Condition{About: "orders", Met: true, Found: "they are not signed, since there is no key"}
	case err != nil:
		return service.Condition{About: "orders", Found: "they cannot be signed: " + err.Error()}
	}
	return service.Condition{About: "orders", Met: true, Found: "they are signed"}
}

// indexerCondition is whether Wazuh 5's indexer takes orders.
func indexerCondition(err error) service.Condition {
	const about = "Wazuh indexer"
	if err != nil {
		return service.Condition{About: about, Found: "it would not take a command: " + err.Error()}
	}
	return service.Condition{About: about, Met: true, Found: "it accepts the daemon's login; a command through it takes up to a minute"}
}

// apiCondition is whether the Wazuh API takes orders.
func apiCondition(r watch.Readiness) service.Condition {
	const about = "Wazuh API"
	switch {
	case r.NoLogin != "":
		return service.Condition{About: about, Found: "it rejects the daemon's login: " + r.NoLogin}
	case r.NoAPI != "":
		return service.Condition{About: about, Found: "it does not answer as it should: " + r.NoAPI}
	}
	return service.Condition{About: about, Met: true, Found: "it accepts the daemon's login"}
}

// agentConditions are whether the agent of each node would carry out an order; nothing where the API has not told.
func agentConditions(r watch.Readiness, cluster config.Cluster) (all []service.Condition) {
	if !r.Checked {
		return nil
	}
	for _, node := range cluster.Nodes {
		i := slices.IndexFunc(r.Unready, func(u watch.Unready) bool { return u.Node == node.Name })
		switch {
		case node.Agent == "" && cluster.ClosesWithoutAgent(node):
		case node.Agent == "":
			all = append(all, service.Condition{About: node.Name, Found: "it has no agent in the configuration"})
		case i >= 0:
			why := r.Unready[i]
			all = append(all, service.Condition{
				About: node.Name, Met: why.Obstacle == activeresponse.Unseen, Found: fmt.Sprintf("its agent %s %s", why.Agent, why.Why),
			})
		default:
			all = append(all, service.Condition{
				About: node.Name, Met: true, Found: fmt.Sprintf("its agent %s is connected, and runs active responses", node.Agent),
			})
		}
	}
	return all
}
