package e2e

import (
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/provider"
)

// leasedSecret returns a path whose read gives a lease: of the database engine, or of vaultserver's test backend.
func leasedSecret(t *testing.T, server *vault.Server) string {
	t.Helper()
	if !server.HasCLI() {
		must(t, write(server.Root(), t, "sys/mounts/db", map[string]any{"type": "leased-kv"}))
		must(t, write(server.Root(), t, "db/creds", map[string]any{"password": "x", "ttl": "1h"}))
		return "db/creds"
	}
	providers, err := provider.New(server.Root())
	must(t, err)
	t.Cleanup(providers.Close)
	must(t, providers.Mount(t.Context(), provider.Database))
	return "database/creds/app"
}

// A thief's reads seal Vault. People release it, unseal it, and work through the checklist.
func TestTheWayBackFromASeal(t *testing.T) {
	t.Parallel()
	s, ctx := install(t, site.Config{}, "armed"), t.Context()
	root := s.Vault.Root()
	s.respondsWithToken(t)
	leased := leasedSecret(t, s.Vault)
	must(t, root.WriteSecret(ctx, "secret", "payroll", map[string]string{"key": "old"}))
	must(t, root.WritePolicy(ctx, "thief", `path "*" { capabilities = ["read"] }`))
	account, err := root.AddPerson(ctx, "mallory", "thief")
	must(t, err)
	must(t, s.Daemon.Start(ctx))
	mallory, err := account.Login(ctx)
	must(t, err)
	thief := root.WithToken(mallory.ClientToken)
	_, err = thief.Read(ctx, leased)
	must(t, err)
	for range 12 {
		_, _ = thief.Read(ctx, "secret/data/payroll") // the last ones may meet the seal
	}
	incident := s.responded(t, "sealed").Ours().Get("incident").String()
	must(t, s.Idle(ctx))

	t.Log(s.enrich(t, 0, "release", incident))
	if e := s.responded(t, "released"); e.Rule() != "100694" {
		t.Errorf("rule %s", e.Rule())
	}
	var items gjson.Result
	awaitOpen := func(want string) {
		t.Helper()
		awaitFor(t, patience, "these items are open: "+want, func() bool {
			items = gjson.Get(s.enrich(t, 8, "incident", "rotate", incident, "--json"), "items")
			return items.Get("#(done==false)#.kind").Raw == want && !strings.Contains(items.Raw, "not known")
		})
	}
	idOf := func(kind string) string { return items.Get(`#(kind=="` + kind + `").id`).String() }
	s.unseal(t)
	awaitOpen(`["token","login","lease","secret"]`)
	s.enrich(t, 7, "incident", "rotate", incident, idOf("token"), "--why", "Vault knows better")
	s.enrich(t, 7, "incident", "rotate", incident, "nothing", "--why", "no such item")
	s.enrich(t, 7, "incident", "rotate", incident, idOf("login"))
	s.enrich(t, 4, "release", "inc-unknown")
	must(t, root.RevokeAccessor(ctx, mallory.Accessor))
	must(t, root.WriteSecret(ctx, "secret", "payroll", map[string]string{"key": "new"}))
	awaitOpen(`["login"]`)
	s.enrich(t, 0, "incident", "rotate", incident, idOf("login"), "--why", "a new password")
	t.Log(s.enrich(t, 0, "incident", "rotate", incident))
	s.enrich(t, 0, "ledger", "verify")
}
