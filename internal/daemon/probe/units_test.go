package probe

import (
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/vault/vaultclient"
)

func TestARaftClusterWhoseNodesMayNotRestartVaultIsAFault(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		nodes    int
		storage  string
		restarts bool
		want     string
	}{
		"three without a unit": {3, "raft", false, "no-vault-unit"},
		"three with one":       {3, "raft", true, ""},
		"a single node":        {1, "raft", false, ""},
		"no quorum to lose":    {3, "consul", false, ""},
	} {
		v := &vault{Installation: &Installation{setup: SetupState{Nodes: map[string]Prepared{"n": {Restarts: c.restarts}}}}}
		nodes := make([]nodeSeen, c.nodes)
		nodes[0] = nodeSeen{Node: config.Node{Name: "n"}, status: vaultclient.SealStatus{StorageType: c.storage}}
		if got := codes(v.judgeUnits(nodes)); got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
