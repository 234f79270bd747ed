package responder_test

import (
	"compress/gzip"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/sealwatch"
)

// vaults are nodes with one agent each, that are sealed by their orders.
type vaults struct {
	mu     sync.Mutex
	sealed map[string]wazuh.AgentID // cluster → the agent that was told
}

var agentOf = map[string]wazuh.AgentID{"prod": "001", "staging": "002", "dev": "003"}

func (v *vaults) Probe(_ context.Context, cluster, _ string) (sealwatch.NodeStatus, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return sealwatch.NodeStatus{Sealed: v.sealed[cluster] != ""}, nil
}

func (v *vaults) Leads(context.Context, string, string) (bool, error) { return true, nil }

func (v *vaults) Words(string) map[string]sealwatch.Word { return nil }

func (v *vaults) Carry(_ context.Context, order Order) (Receipt, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for cluster, agent := range agentOf {
		if agent == order.Content().Agent {
			v.sealed[cluster] = agent
		}
	}
	return Receipt{Delivery: Sent, Reason: "sent"}, nil
}

func (v *vaults) guards(_ context.Context, _ string, a *alert.Alert) (escalation.State, error) {
	for cluster, agent := range agentOf {
		if agent == a.Agent.ID {
			return escalation.State{Cluster: cluster, Armed: map[escalation.Action]struct{}{escalation.Seal: {}}, SealBudget: 1, StaleAfter: 15 * time.Minute}, nil
		}
	}
	return escalation.State{}, nil
}

// The daemon of commit 9a2badf was stopped while it sealed prod, and before it began with staging. It had sealed dev.
func TestWhatAnEarlierReleaseLeftUnderWayIsCarriedThrough(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "state")
	packed, err := os.Open("../../store/testdata/commit-9a2badf.db.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "state.db"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) { goOnIn(t, dir) })
}

func goOnIn(t *testing.T, dir string) {
	time.Sleep(time.Until(time.Date(2026, 11, 24, 14, 43, 0, 0, time.UTC))) // its minute is over, and its evidence counts
	s, err := sqlite.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	v := &vaults{sealed: make(map[string]wazuh.AgentID)}
	cfg := Config{Store: s, Carrier: v, Prober: v, Guards: v.guards, Site: Site{Budgets: sealsPerDay(1), StaleAfter: 15 * time.Minute}}
	for _, cluster := range []string{"prod", "staging", "dev"} {
		cfg.Site.Targets = append(cfg.Site.Targets, Target{Name: cluster, Nodes: []TargetNode{{Name: "vault-" + strings.TrimLeft(string(agentOf[cluster]), "0"), Agent: agentOf[cluster]}}})
	}
	(&world{store: s, config: cfg}).respond(t)
	if v.sealed["prod"] == "" || v.sealed["staging"] == "" || v.sealed["dev"] != "" {
		t.Errorf("sealed %v", v.sealed)
	}
	plans, err := s.LastPlans(t.Context(), escalation.Seal)
	if err != nil || len(plans) != 3 || slices.ContainsFunc(plans, func(p Plan) bool { return p.State != PlanClosed }) {
		t.Errorf("plans %+v, %v", plans, err)
	}
}
