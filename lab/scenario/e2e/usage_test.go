package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
)

func TestUsageOnARealVault(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t, ""), t.Context()
	w.configure(t, fmt.Sprintf("control: {socket: %q}\naccess: {people: [{user: \"%d\", may: [secrets]}]}",
		filepath.Join(w.dir, "control.sock"), os.Getuid()))
	hcl, err := os.ReadFile(filepath.Join(repository(t), "ossec-snippets/vault-policies/wazuh-inventory.hcl"))
	must(t, err)
	must(t, w.root.WritePolicy(ctx, "wazuh-inventory", string(hcl)))
	w.own, err = w.root.CreateOrphanPeriodicToken(ctx, vault.Token{Policies: []string{"wazuh-lookup", "wazuh-inventory"}, Period: time.Hour})
	must(t, err)
	must(t, os.Remove(filepath.Join(w.dir, "token")))
	must(t, w.own.WriteTokenFile(filepath.Join(w.dir, "token")))
	must(t, w.root.WritePolicy(ctx, "spare", `path "secret/data/app/*" { capabilities = ["read"] }`))
	must(t, write(w.root, t, "sys/auth/approle", map[string]any{"type": "approle"}))
	must(t, write(w.root, t, "auth/approle/role/old", map[string]any{"token_ttl": 60}))
	for _, name := range []string{"app/db", "app/never"} {
		must(t, w.root.WriteSecret(ctx, "secret", name, map[string]string{"password": "x"}))
	}
	fed := len(records(t, w))
	made, err := w.root.Write(ctx, "auth/approle/role/old/secret-id", nil)
	must(t, err)
	bob := w.user(t, "bob", "readonly").ClientToken
	wrap := func(name string) string {
		info, _ := w.do(t, bob, http.MethodGet, "secret/data/"+name, nil, "X-Vault-Wrap-TTL", "10m")["wrap_info"].(map[string]any)
		token, _ := info["token"].(string)
		return token
	}
	w.do(t, bob, http.MethodGet, "secret/data/app/db", nil)
	w.do(t, bob, http.MethodGet, "secret/data/app/missing", nil)
	wrap("app/never")
	wrapped := wrap("app/db")

	s := serve(t, w)
	awaitReads := func(want int64) (report string) {
		for _, record := range records(t, w)[fed:] {
			s.raise(t, record.Line)
			fed++
		}
		awaitFor(t, 2*time.Minute, "the count of reads", func() bool {
			report, _ = w.run(t, "secret", "--json", "secret/app/")
			return gjson.Get(report, `uses.#(operation=="read").count`).Int() == want
		})
		return report
	}
	awaitReads(1)
	s.stop(t) // the wrap has to outlive it
	s.start(t)
	w.do(t, wrapped, http.MethodPost, "sys/wrapping/unwrap", nil)
	report := awaitReads(2)
	got := gjson.Get(report, `[secrets.#.path,access.all_policies,access.policies.#(policy!="root")#.policy]|@ugly`).Raw
	if want := `[["secret/app/db"],true,["readonly","spare"]]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	report, _ = w.run(t, "unused", "--json")
	var unused []string
	for _, thing := range gjson.Get(report, "unused").Array() {
		unused = append(unused, strings.TrimSpace(thing.Get("name").Str+" "+thing.Get("id").Str))
	}
	role := "auth/approle/role/old"
	for name, want := range map[string]bool{
		"secret/app/never": true, "spare": true, role: true, role + " " + gjson.GetBytes(made, "secret_id_accessor").Str: true,
		"secret/app/db": false, "readonly": false,
	} {
		if slices.Contains(unused, name) != want || gjson.Get(report, "unlisted.#").Int() > 0 {
			t.Fatalf("%s should be unused: %t\n%s", name, want, report)
		}
	}
	if answer := w.do(t, w.own.ClientToken, http.MethodGet, "secret/data/app/db", nil); answer["data"] != nil {
		t.Error("the daemon's token can read a secret")
	}
}
