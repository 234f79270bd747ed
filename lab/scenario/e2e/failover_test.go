package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
)

// raft is a cluster of three real nodes, with the daemon's token and a user bob.
func raft(ctx context.Context, t *testing.T) (cluster *vault.Cluster, w *world, bob vault.Auth) {
	t.Helper()
	program, err := vault.Binary()
	must(t, err)
	cluster, err = vault.StartCluster(ctx, 3, vault.Config{Binary: program, Dir: testbed.Home(t)})
	must(t, err)
	t.Cleanup(cluster.Kill)
	root := cluster.Nodes[0].Root()
	hcl, err := os.ReadFile(filepath.Join(repository(t), "ossec-snippets/vault-policies/wazuh-lookup.hcl"))
	must(t, err)
	must(t, root.WritePolicy(ctx, "wazuh-lookup", string(hcl)))
	must(t, root.EnableUserpass(ctx))
	must(t, root.CreateUser(ctx, "bob", "pass", "default"))
	bob, err = root.Login(ctx, "bob", "pass")
	must(t, err)
	w = &world{dir: testbed.Home(t), enrich: binary(t, "enrich")}
	w.own, err = root.CreateOrphanPeriodicToken(ctx, vault.Token{DisplayName: "custom-vault", Policies: []string{"wazuh-lookup"}, Period: time.Hour})
	must(t, err)
	must(t, w.own.WriteTokenFile(filepath.Join(w.dir, "token")))
	nodes := ""
	for i, node := range cluster.Nodes {
		nodes += fmt.Sprintf("      - {name: n%d, address: %q, agent: \"00%d\"}\n", i+1, node.Address(), i+1)
	}
	store := filepath.Join(w.dir, "store")
	must(t, os.Mkdir(store, 0o700))
	w.config = filepath.Join(w.dir, "config.yml")
	must(t, os.WriteFile(w.config, []byte(fmt.Sprintf(`wazuh: {home: %q}
clusters:
  - name: main
    ca_file: %q
    token_file: %q
    nodes:
%s    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
lookup: {timeout: 20s}
decide: {rules: article}
store: {dir: %q}
publish: {what: all}
log: {file: ""}
`, w.dir, cluster.Nodes[0].CAFile(), filepath.Join(w.dir, "token"), nodes, store)), 0o600))
	return cluster, w, bob
}

// deadlockedAfter is ten times what the slowest seal of a raft node takes.
const deadlockedAfter = 30 * time.Second

// sealActive seals the active node of a raft cluster. Vault 1.21.4 can deadlock in that: RaftBackend.StopAutopilot holds the
// backend's lock while it waits for autopilot, whose update under way needs the same lock. Such a node is restarted, which seals it.
func sealActive(ctx context.Context, t *testing.T, node *vault.Server) {
	t.Helper()
	sealing, cancel := context.WithTimeout(ctx, deadlockedAfter)
	defer cancel()
	_, err := node.Root().Seal(sealing)
	if err != nil && sealing.Err() != nil {
		t.Logf("Vault hangs in sys/seal, and is restarted: %v", err)
		node.Kill()
		err = node.Restart(ctx)
	}
	must(t, err)
}

// TestSlowIdentityOutlivesFailover asks a raft cluster of three while its nodes are sealed one after the other.
func TestSlowIdentityOutlivesFailover(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	cluster, w, bob := raft(ctx, t)

	asks := func(state string) {
		t.Helper()
		if id, code := w.lookup(t, bob.Accessor); code != 0 || id.Rung != "accessor" || id.Entity.Aliases[0].Name != "bob" {
			t.Errorf("%s: exit code %d, %+v", state, code, id)
		}
	}
	asks("all three")
	must(t, cluster.WaitVoters(ctx))
	active, err := cluster.WaitActive(ctx)
	must(t, err)
	sealActive(ctx, t, active)
	active, err = cluster.WaitActive(ctx)
	must(t, err)
	asks("one is sealed")
	sealActive(ctx, t, active)
	// The third is a standby without a quorum: it redirects to the sealed one, for ever.
	if id, code := w.lookup(t, bob.Accessor); code != 5 {
		t.Errorf("two are sealed: exit code %d, %+v", code, id)
	}
}
