package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/response"
)

// conditionsTime bounds how long it is looked whether an order could be carried out: somebody waits for the answer.
const conditionsTime = 8 * time.Second

// Conditions implements api.Service.
func (d *Daemon) Conditions(ctx context.Context, who unixhttp.Peer, c response.Command) ([]api.Condition, error) {
	inst := d.monitor.current()
	if inst == nil {
		return nil, api.ErrStarting
	}
	if err := d.Check(who, access.Ordering(c.Action)); err != nil {
		return nil, err
	}
	i := slices.IndexFunc(inst.cfg.Clusters, func(known config.Cluster) bool { return known.Name == c.Cluster })
	if i < 0 || inst.api == nil {
		return nil, nil // the preview says so
	}
	ctx, cancel := context.WithTimeout(ctx, conditionsTime)
	defer cancel()
	cluster := inst.cfg.Clusters[i]
	var looking sync.WaitGroup
	nodes := make([]api.Condition, len(cluster.Nodes))
	for i, node := range cluster.Nodes {
		looking.Go(func() {
			status, err := inst.seals.Probe(ctx, cluster.Name, node.Name)
			nodes[i] = answers(node.Name, status.Sealed, err)
		})
	}
	found := inst.checkReadiness(ctx, activeresponse.NewLookout(inst.api, time.Now), []config.Cluster{cluster})
	looking.Wait()
	return slices.Concat([]api.Condition{inst.orderKey(), found.api()}, found.agents(cluster), nodes), nil
}

// answers is whether a node can prove that it is sealed.
func answers(node string, sealed bool, err error) api.Condition {
	switch {
	case err != nil:
		return api.Condition{About: node, Found: "it does not say whether it is sealed, so nothing would be proved: " + err.Error()}
	case sealed:
		return api.Condition{About: node, Met: true, Found: "it answers, and is sealed already"}
	}
	return api.Condition{About: node, Met: true, Found: "it answers, and is not sealed"}
}

// orderKey is whether orders are signed.
func (inst *instance) orderKey() api.Condition {
	switch err := orderkey.Check(inst.cfg.Wazuh.API.OrderKeyFile); {
	case errors.Is(err, fs.ErrNotExist):
		return api.Condition{About: "orders", Met: true, Found: "they are not signed, since there is no key"}
	case err != nil:
		return api.Condition{About: "orders", Found: "they cannot be signed: " + err.Error()}
	}
	return api.Condition{About: "orders", Met: true, Found: "they are signed"}
}

// api is whether the Wazuh API takes orders.
func (r readiness) api() api.Condition {
	const about = "Wazuh API"
	switch {
	case r.noLogin != "":
		return api.Condition{About: about, Found: "it refuses the daemon's login: " + r.noLogin}
	case r.noAPI != "":
		return api.Condition{About: about, Found: "it does not answer as it should: " + r.noAPI}
	}
	return api.Condition{About: about, Met: true, Found: "it accepts the daemon's login"}
}

// agents are whether the agent of each node would carry out an order; nothing where the API has not told.
func (r readiness) agents(cluster config.Cluster) (all []api.Condition) {
	if !r.checked {
		return nil
	}
	for _, node := range cluster.Nodes {
		i := slices.IndexFunc(r.unready, func(u health.Unready) bool { return u.Node == node.Name })
		switch {
		case node.Agent == "":
			all = append(all, api.Condition{About: node.Name, Found: "it has no agent in the configuration"})
		case i >= 0:
			why := r.unready[i]
			all = append(all, api.Condition{About: node.Name, Met: why.Obstacle == activeresponse.Unseen, Found: fmt.Sprintf("its agent %s %s", why.Agent, why.Why)})
		default:
			all = append(all, api.Condition{About: node.Name, Met: true, Found: fmt.Sprintf("its agent %s is connected, and runs active responses", node.Agent)})
		}
	}
	return all
}
