package quickstart

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/golden"
	"custom-vault/lab/testbed/phrase"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
	"custom-vault/lab/wazuh/manager"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == CheckArgument {
		if err := manager.Check(os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// What docs/quickstart.md says works, and everything can be undone.
func TestTheQuickStart(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := Run(t.Context(), Options{Repository: "../../..", Self: self, Out: t.Output()}); err != nil {
		t.Error(err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// installed is a day on which enrich setup comes next.
func installed(t *testing.T, startVault func(*day, context.Context) error) *day {
	t.Helper()
	self, err := os.Executable()
	must(t, err)
	folder, err := scratch.New("/tmp")
	must(t, err)
	d := &day{Options: Options{Repository: "../../..", Self: self, Out: t.Output()}, dir: folder.Path()}
	t.Cleanup(func() { must(t, errors.Join(d.end(), folder.Remove())) })
	must(t, startVault(d, t.Context()))
	must(t, d.startWazuh(t.Context()))
	must(t, d.install(t.Context()))
	must(t, d.answers())
	return d
}

// says runs a command, which has to succeed and to print some texts.
func (d *day) says(t *testing.T, command []string, texts ...string) {
	t.Helper()
	said, err := d.run(t.Context(), command...)
	must(t, err)
	for _, text := range texts {
		if !strings.Contains(said, text) {
			t.Fatalf("it does not say %q:\n%s", text, said)
		}
	}
}

// changesNothing runs setup again, which has to find nothing to do.
func (d *day) changesNothing(t *testing.T, command []string) {
	t.Helper()
	must(t, d.findsNothingToDo(t.Context(), command))
}

// get is Vault's answer to its administrator.
func (d *day) get(t *testing.T, path string) gjson.Result {
	t.Helper()
	answer, err := d.vault.Root().Do(t.Context(), http.MethodGet, path, nil)
	must(t, err)
	return gjson.GetBytes(answer.Body, "data")
}

// undone checks that nothing of custom-vault is left: a new plan has to make everything.
func (d *day) undone(t *testing.T) {
	t.Helper()
	_, err := d.run(t.Context(), d.setup("--yes=false", "--approle")...)
	account := phrase.Text("setup-api-account")
	for _, thing := range []string{"wazuh-lookup", "wazuh-seal", "device wazuh", "method wazuh", account, "/nodes", "order.key"} {
		if err == nil || !strings.Contains(err.Error(), thing+": new") {
			t.Fatalf("%s is still there: %v", thing, err)
		}
	}
}

func TestAnAppRoleAndWhatGoesWrong(t *testing.T) {
	d := installed(t, (*day).startVault)
	d.more = "approle: true\n"
	if _, err := d.run(t.Context(), d.setup("--audit-log", "/proc/none/audit.log")...); err == nil || !strings.Contains(err.Error(), "chown vault") {
		t.Fatalf("Vault cannot write its audit log: %v", err)
	}
	d.undone(t)
	must(t, d.setUp(t.Context()))
	must(t, d.ask(t.Context()))
	d.changesNothing(t, d.setup())

	file := d.path("manager/etc/custom-vault/nodes", nodeName, "token")
	token, err := os.ReadFile(file)
	must(t, err)
	_, err = d.vault.Root().Do(t.Context(), http.MethodPut, "auth/token/revoke", map[string]string{"token": strings.TrimSpace(string(token))})
	must(t, err)
	d.says(t, d.enrich("setup", "--yes", "--diff", "--home", d.home(), "--backups", d.path("backups"), "--vault-token-file", d.path("vault-token")), "1. "+file, "PUT /v1/auth/token/create-orphan")

	must(t, os.Remove(d.path("manager/etc/custom-vault/secrets/wazuh-api-password")))
	said, err := d.run(t.Context(), d.setup("--diff")...)
	must(t, err)
	golden.CheckLines(t, "a lost password", said, "/security/users/ID")

	_, err = d.run(t.Context(), d.setup("--undo", "--vault-token-file=", "--api-password-file=")...)
	if err == nil {
		t.Fatal("undone without the secrets")
	}
	golden.CheckLines(t, "undo without the secrets", err.Error(), " wazuh-seal:")
	d.says(t, d.setup("--undo"), "etc/ossec.conf")
	d.undone(t)
}

// A person names one standby. Setup finds the active node, and its agent by the address.
func TestSetupFindsTheOtherNodes(t *testing.T) {
	var active string
	d := installed(t, func(d *day, ctx context.Context) error {
		cluster, err := vault.StartCluster(ctx, 2, vault.Config{Dir: d.path("vault")})
		if err == nil {
			t.Cleanup(cluster.Nodes[0].Kill)
			active, d.vault = cluster.Nodes[0].Address(), cluster.Nodes[1]
		}
		return err
	})
	testbed.Until(t, "Vault to list the standby", func() bool {
		time.Sleep(100 * time.Millisecond)
		return d.get(t, "sys/ha-status").Get("nodes.#").Int() == 2
	})
	d.says(t, d.setup(), "002 (second) ", " "+active+": ", "Shamir seal, active", "Shamir seal, standby", "second/ossec.conf.append")
	d.changesNothing(t, d.setup())
}
