package managers

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
)

// partly is the exit code of a response that is not confirmed in full.
const partly = 8

// responding is two managers that can revoke, of which the master leads, and a user who has logged in.
func responding(t *testing.T) (*group, vault.Auth) {
	t.Helper()
	needPostgres(t)
	g, err := startGroup(t.Context(), setting{repository: "../../..", dir: filepath.Join(testbed.Home(t), "run"), sealsPerDay: 1})
	must(t, err)
	t.Cleanup(func() { must(t, g.stop()) })
	root, ctx := g.Vault.Root(), t.Context()
	policy, err := os.ReadFile("../../../ossec-snippets/vault-policies/wazuh-respond.hcl")
	must(t, err)
	must(t, root.WritePolicy(ctx, "wazuh-respond", string(policy)))
	token, err := root.CreateOrphanPeriodicToken(ctx, vault.Token{Policies: []string{"wazuh-respond"}, Period: time.Hour})
	must(t, err)
	file := g.Path("secrets", "manual-responder")
	must(t, token.WriteTokenFile(file))
	for _, n := range g.nodes[:2] {
		config, err := os.ReadFile(n.config)
		must(t, err)
		config = regexp.MustCompile(`(?m)^ +responder_token_file: .*\n`).ReplaceAll(config, nil)
		config = regexp.MustCompile(`(?m)^( +)token_file: .*$`).ReplaceAll(config, []byte("$0\n${1}responder_token_file: "+file))
		must(t, os.WriteFile(n.config, config, 0o640))
		must(t, n.daemon.Start(ctx))
		g.awaitLeader(t, n, g.nodes[0])
	}
	must(t, root.CreateUser(ctx, "mallory", "a password"))
	user, err := root.Login(ctx, "mallory", "a password")
	must(t, err)
	return g, user
}

func (g *group) sql(t *testing.T, statements string) {
	t.Helper()
	_, err := g.primary.Load().SQL(t.Context(), statements)
	must(t, err)
}

// slowDown has each insert into a table take ten seconds, until the function that it returns is called.
func (g *group) slowDown(t *testing.T, table string) (speedUp func()) {
	g.sql(t, `CREATE TABLE slow AS SELECT 10 AS seconds; GRANT SELECT ON slow TO PUBLIC;
CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(seconds) FROM slow; RETURN NEW; END';
CREATE TRIGGER stall BEFORE INSERT ON `+table+` FOR EACH ROW EXECUTE FUNCTION stall();`)
	return func() { g.sql(t, `DELETE FROM slow;`) }
}

func (g *group) awaitDisabled(t *testing.T, entity string, want bool) {
	t.Helper()
	if !within(t.Context(), patience, func() bool {
		found, err := g.Vault.Root().Entity(t.Context(), entity)
		return err == nil && found.Disabled == want
	}) {
		t.Fatalf("disabled does not become %t", want)
	}
}

func (g *group) awaitLedger(t *testing.T, on *node, text string) {
	t.Helper()
	if !within(t.Context(), patience, func() bool {
		said, _ := g.enrich(t.Context(), on, "ledger", "show")
		return strings.Contains(said, text)
	}) {
		t.Errorf("the ledger lacks %q", text)
	}
}

func (g *group) wantExit(t *testing.T, on *node, code int, args ...string) (stdout string) {
	t.Helper()
	began := time.Now()
	out, err := g.RunWith(t.Context(), on.config, args...)
	t.Logf("enrich %s on %s took %s: %s%s", args[0], on.name, time.Since(began).Round(time.Millisecond), out.Stderr, out.Stdout)
	if err != nil || out.Code != code {
		t.Fatalf("enrich %q on %s: %+v, %v", args, on.name, out, err)
	}
	return out.Stdout
}

func TestPostgresATimedDisableOutlivesASlowStoreAndItsLeader(t *testing.T) {
	t.Parallel()
	for name, table := range map[string]string{"nothing is stored": "intents", "only the plan is stored": "disabled"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, user := responding(t)
			leader, follower := g.nodes[0], g.nodes[1]
			speedUp := g.slowDown(t, table)
			// The slow store may or may not hold up the log for longer than the command waits for it.
			out, err := g.RunWith(t.Context(), leader.config, "revoke", user.EntityID, "--for", "30s", "--reason", "a stolen laptop")
			if err != nil || (out.Code != 0 && out.Code != partly) {
				t.Fatalf("enrich revoke: %+v, %v", out, err)
			}
			must(t, leader.daemon.Kill()) // for good
			g.awaitDisabled(t, user.EntityID, true)
			speedUp()
			g.awaitDisabled(t, user.EntityID, false)
			g.awaitLedger(t, follower, "a stolen laptop")
			g.wantExit(t, follower, 0, "ledger", "verify")
		})
	}
	t.Run("the database does not answer", func(t *testing.T) {
		t.Parallel()
		g, user := responding(t)
		leader := g.nodes[0]
		leader.proxy.cut.Store(true)
		_, _ = g.enrich(t.Context(), leader, "revoke", user.EntityID, "--for", "30s", "--reason", "a stolen laptop") // Vault is the judge
		must(t, leader.daemon.Kill())
		g.awaitDisabled(t, user.EntityID, true)
		leader.proxy.cut.Store(false)
		must(t, leader.daemon.Start(t.Context()))
		g.awaitDisabled(t, user.EntityID, false)
	})
}

func TestPostgresRevokeWorksOnEachManagerWhileTheDatabaseIsDown(t *testing.T) {
	t.Parallel()
	g, user := responding(t)
	ctx, root := t.Context(), g.Vault.Root()
	revoke := func(on *node, reason string) {
		t.Helper()
		token, err := root.Login(ctx, "mallory", "a password")
		must(t, err)
		g.wantExit(t, on, partly, "revoke", token.Accessor, "--reason", reason) // what was made with it is not known
		if _, err := root.WithToken(token.ClientToken).LookupSelf(ctx); err == nil {
			t.Errorf("%s: the token works", reason)
		}
	}
	leader, follower := g.nodes[0], g.nodes[1]
	must(t, g.primary.Load().Crash(ctx))
	revoke(follower, "on a follower")
	revoke(leader, "on the leader")
	must(t, leader.daemon.Kill())
	revoke(leader, "without a daemon")
	_, _ = g.enrich(ctx, follower, "revoke", user.EntityID, "--for", "1s", "--reason", "for a time") // Vault is the judge
	g.awaitDisabled(t, user.EntityID, true)

	must(t, g.primary.Load().Up(ctx))
	must(t, leader.daemon.Start(ctx))
	g.awaitDisabled(t, user.EntityID, false)
	for _, reason := range []string{"on a follower", "on the leader", "without a daemon", "for a time"} {
		g.awaitLedger(t, follower, reason)
	}
	// The daemons recognise a request with our token by the request log of any manager.
	for _, n := range g.nodes[:2] {
		query := `SELECT COUNT(*) FROM request_log JOIN managers ON id=manager
  WHERE line LIKE '%revoke-accessor%' AND name='` + n.name + `';`
		if !within(ctx, patience, func() bool { count, err := g.primary.Load().SQL(ctx, query); return err == nil && count != "0" }) {
			t.Errorf("the requests of %s are not in the request log", n.name)
		}
	}
}

func TestPostgresTheFirstSealSucceedsWhenTheDatabaseStopsAnswering(t *testing.T) {
	t.Parallel()
	for i, name := range names[:2] {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g, _ := responding(t)
			for _, n := range g.nodes {
				n.proxy.cut.Store(true)
				defer n.proxy.cut.Store(false)
			}
			said := g.wantExit(t, g.nodes[i], 0, "seal", "--reason", "a stolen root token", "--yes")
			if strings.Contains(said, "sealed before") {
				t.Error("the command has lost track of its first order, and has given another")
			}
			if !g.isSealed(t.Context()) {
				t.Error("Vault is not sealed")
			}
		})
	}
}
