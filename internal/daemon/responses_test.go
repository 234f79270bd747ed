package daemon

import (
	"context"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/vault/sealwatch"
)

// skewedNodes answer with their own clocks.
type skewedNodes map[string]time.Duration

func (s skewedNodes) SealStatus(_ context.Context, _, node string) (sealwatch.NodeStatus, error) {
	return sealwatch.NodeStatus{Clock: time.Now().Add(s[node]).Truncate(time.Second)}, nil
}

func (skewedNodes) LeadsSince(context.Context, string, string) (time.Time, error) {
	return time.Time{}, nil
}

func TestEachOrderExpiresByTheClockOfItsNode(t *testing.T) {
	t.Parallel()
	skew := skewedNodes{"ahead": 75 * time.Second, "behind": -75 * time.Second, "right": 0}
	nodes := []config.Node{{Name: "ahead", Agent: "001"}, {Name: "behind", Agent: "002"}, {Name: "right", Agent: "003"}}
	inst := &instance{cfg: config.Config{Clusters: []config.Cluster{{Name: "prod", Nodes: nodes}}}}
	inst.seals = sealwatch.New(sealwatch.Config{Prober: skew, Nodes: vaults.NodeNames(inst.cfg)})
	inst.seals.ProbeAll(t.Context())
	now := time.Now()
	for _, node := range nodes {
		o := inst.forNodeClock(order.Order{Cluster: "prod", Agent: node.Agent, Expires: now.Add(time.Minute)})
		if life := o.Expires.Sub(now.Add(skew[node.Name])); (life - time.Minute).Abs() > 5*time.Second {
			t.Errorf("at node %s an order for one minute lives %s", node.Name, life)
		}
	}
}
