package daemon

import (
	"compress/gzip"
	"context"
	"database/sql"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/domain/rules"
	"custom-vault/internal/platform/process"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// wazuhAPI lets everybody in, and notes what it is told to do.
type wazuhAPI struct {
	*httptest.Server
	mu     sync.Mutex
	orders []string // everything but a question or a login
}

func newWazuhAPI(t *testing.T) *wazuhAPI {
	t.Helper()
	api := new(wazuhAPI)
	api.Server = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if strings.HasSuffix(r.URL.Path, "/authenticate") {
			fmt.Fprint(w, `{"data":{"token":"t"},"error":0}`)
			return
		}
		if r.Method != http.MethodGet {
			api.mu.Lock()
			api.orders = append(api.orders, r.Method+" "+r.URL.Path)
			api.mu.Unlock()
		}
		fmt.Fprint(w, `{"data":{"affected_items":["001"],"total_affected_items":1,"total_failed_items":0,"failed_items":[]},"message":"","error":0}`)
	}))
	t.Cleanup(api.Close)
	return api
}

func (api *wazuhAPI) told() []string {
	api.mu.Lock()
	defer api.mu.Unlock()
	return append([]string(nil), api.orders...)
}

// changing are the requests to Vault that are more than questions, and than what keeps the daemon's own token alive.
func changing(vault *vaultfake.Server) (all []string) {
	for _, r := range vault.Requests() {
		asks := r.Method == http.MethodGet || r.Method == "LIST"
		for _, question := range []string{"auth/token/lookup-accessor", "sys/capabilities-accessor", "sys/audit-hash/", "auth/token/renew-self"} {
			asks = asks || strings.HasPrefix(r.Path, question)
		}
		if !asks {
			all = append(all, r.Method+" "+r.Path)
		}
	}
	return all
}

// corpus is what the fuzz tests of alerts and of the pipeline have found worth keeping, and a recorded theft.
func corpus(t *testing.T) string {
	t.Helper()
	var lines []string
	files, err := filepath.Glob("../*/testdata/fuzz/*/*")
	must(t, err)
	inWings, err := filepath.Glob("../*/*/testdata/fuzz/*/*")
	must(t, err)
	for _, file := range append(files, inWings...) {
		text, err := os.ReadFile(file)
		must(t, err)
		_, value, _ := strings.Cut(string(text), "\n[]byte(")
		if line, err := strconv.Unquote(strings.TrimSuffix(strings.TrimSpace(value), ")")); err == nil {
			lines = append(lines, strings.ReplaceAll(line, "\n", " "))
		}
	}
	if len(lines) < 50 {
		t.Fatalf("the corpus has %d lines", len(lines))
	}
	packed, err := os.Open("../pipeline/testdata/bob-story.alerts.jsonl.gz")
	must(t, err)
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	must(t, err)
	story, err := io.ReadAll(unpacked)
	must(t, err)
	now := time.Now()
	return strings.NewReplacer("2026-11-24T14:39", now.Format("2006-01-02T15:04")).Replace(string(story)) + strings.Join(lines, "\n") + "\n"
}

// everyRule has each rule that comes with the program ask for every act, about every alert, by itself.
func everyRule(t *testing.T) string {
	t.Helper()
	set, err := rules.Load(os.ReadFile, rules.Default, rules.Article)
	must(t, err)
	text := "rules:\n"
	for _, rule := range set.Rules {
		for _, action := range []string{"seal, alone: true", "revoke", "disable, for: 1h"} {
			text += fmt.Sprintf("  - {name: %s-%.3s, when: 'true', severity: 15, action: %s}\n", rule.Name, action, action)
		}
	}
	return text
}

// Whatever rules ask for and whatever comes: unless an act is armed, no order reaches the Wazuh API, and Vault is only
// asked. That the same daemon does act when it is armed shows that the test could see it.
func TestOnlyAnArmedDaemonTouchesAnything(t *testing.T) {
	t.Parallel()
	const all = "seal: armed, revoke: armed, disable: armed, "
	for name, c := range map[string]struct {
		decide string
		halted bool
		acts   bool
		writes bool // to Vault, in place of an order
	}{
		"nothing is set":         {},
		"a person has to say so": {decide: "seal: approve, revoke: approve, disable: approve, "},
		"observe only":           {decide: all + "observe_only: true, "},
		"halted":                 {decide: all, halted: true},
		"without a budget":       {decide: all + "seals_per_day: 0, revokes_per_day: 0, disables_per_day: 0, "},
		"armed":                  {decide: "seal: armed, ", acts: true},
		"revoking is armed":      {decide: "revoke: armed, ", acts: true, writes: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m, api, vault := newManager(t), newWazuhAPI(t), vaultfake.ForTest(t, vaultfake.Good)
			vault.Token("a", map[string]any{"accessor": "a", "display_name": "userpass-bob", "policies": []string{"default"}, "path": "auth/userpass/login/bob"})
			write := func(name, text string) { must(t, os.WriteFile(m.path(name), []byte(text), 0o600)) }
			write("vault.pem", string(vault.CAPEM))
			write("api.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: api.Certificate().Raw})))
			write("token", vaultfake.OwnToken)
			vault.Own("r", "responder", map[string]any{"period": 3600})
			write("responder", "r")
			write("password", "secret")
			write("rules.yml", everyRule(t))
			if c.halted {
				write("halt", "")
			}
			write("config.yml", fmt.Sprintf(`
wazuh: {home: %[1]s/ossec, api: {addresses: ["%[2]s"], ca_file: %[1]s/api.pem, user: custom-vault, password_file: %[1]s/password}}
store: {dir: %[1]s/state}
control: {socket: %[1]s/control}
log: {file: ""}
publish: {what: all}
lookup: {timeout: 10s}
clusters:
  - name: prod
    ca_file: %[1]s/vault.pem
    token_file: %[1]s/token
    responder_token_file: %[1]s/responder
    nodes: [{name: vault-1, address: "%[3]s", agent: "001"}]
    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
decide: {%[4]s rules: [%[1]s/rules.yml], halt_file: %[1]s/halt}
`, m.dir, api.URL, vault.URL, c.decide))
			d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
			must(t, err)
			ctx, end := context.WithCancel(t.Context())
			defer end()
			ended := make(chan error, 1)
			go func() { ended <- d.Run(ctx) }()
			m.hears(m.notify, "READY=1")
			file, err := os.OpenFile(m.path("ossec/logs/alerts/alerts.json"), os.O_APPEND|os.O_WRONLY, 0)
			must(t, err)
			_, err = file.WriteString(corpus(t))
			must(t, err)
			must(t, file.Close())
			m.alerts("1.1") // it is the last one
			if c.acts {
				testbed.Until(t, "a response", func() bool { return len(api.told()) > 0 || c.writes && len(changing(vault)) > 0 })
			}
			end()
			must(t, <-ended)
			must(t, d.Close())
			if orders := api.told(); (len(orders) > 0) != (c.acts && !c.writes) {
				t.Errorf("the Wazuh API was told %q", orders)
			}
			if all := changing(vault); (len(all) > 0) != c.writes {
				t.Errorf("Vault was changed: %q", all)
			}
			if n := decidedToAct(t, m.path("state/state.db")); (n > 0) != c.acts {
				t.Errorf("%d responses were decided on", n)
			}
		})
	}
}

// decidedToAct counts what would have become an order, had there been more time.
func decidedToAct(t *testing.T, path string) (n int) {
	t.Helper()
	db, err := sql.Open("sqlite", path)
	must(t, err)
	defer db.Close()
	must(t, db.QueryRowContext(t.Context(), `SELECT (SELECT COUNT(*) FROM intents) + (SELECT COUNT(*) FROM plans)`).Scan(&n))
	return n
}
