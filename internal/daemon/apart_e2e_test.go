package daemon_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/test/vaultfake"
)

// wazuhAPI is a manager's server API. It notes the agent of each order and answers as it is told to.
type wazuhAPI struct {
	*vaultfake.Server
	mu     sync.Mutex
	orders map[string]int
	came   chan struct{}
}

const (
	orderSent      = `{"data":{"affected_items":[%q],"total_affected_items":1,"total_failed_items":0,"failed_items":[]},"message":"AR command was sent to all agents","error":0}`
	agentNotActive = `{"data":{"affected_items":[],"total_affected_items":0,"total_failed_items":1,"failed_items":[{"error":{"code":1707,"message":"Agent is not active"},"id":[%q]}]},"message":"AR command was not sent to any agent","error":1}`
)

// newWazuhAPI starts one that answers about an agent with a text that has a place for its id; an empty one is no
// answer.
func newWazuhAPI(t *testing.T, answer func(agent string) string) *wazuhAPI {
	t.Helper()
	fake, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(fake.Close)
	api := &wazuhAPI{Server: fake, orders: make(map[string]int), came: make(chan struct{}, 1)}
	say := func(w http.ResponseWriter, body string) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, body)
	}
	fake.Always("/security/user/authenticate", func(w http.ResponseWriter, _ *http.Request) {
		say(w, `{"data":{"token":"head.e30.signature"},"error":0}`)
	})
	for path, body := range map[string]string{
		"/security/users/me/policies":            `{"data":{"active-response:command":{"agent:id:001":"allow"},"rbac_mode":"white"},"error":0}`,
		"/agents":                                `{"data":{"affected_items":[{"id":"001","status":"active","version":"Wazuh v4.14.4","group":["vault"]}],"failed_items":[]},"error":0}`,
		"/agents/001/config/com/active-response": `{"data":{"active-response":{"disabled":"no"}},"error":0}`,
	} {
		fake.Always(path, func(w http.ResponseWriter, _ *http.Request) { say(w, body) })
	}
	fake.Always("/active-response", func(w http.ResponseWriter, r *http.Request) {
		agent := r.URL.Query().Get("agents_list")
		api.mu.Lock()
		api.orders[agent]++
		api.mu.Unlock()
		select {
		case api.came <- struct{}{}:
		default:
		}
		if text := answer(agent); text != "" {
			say(w, fmt.Sprintf(text, agent))
		} else {
			fake.Hang()(w, r)
		}
	})
	return api
}

// await waits until agent 001 was sent so many orders.
func (a *wazuhAPI) await(t *testing.T, orders int) {
	t.Helper()
	for deadline := time.After(patience); a.count() < orders; {
		select {
		case <-a.came:
		case <-deadline:
			t.Fatalf("agent 001 was sent %d orders, want %d; does a guard hold the seal back?", a.count(), orders)
		}
	}
}

func (a *wazuhAPI) count() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.orders["001"]
}

// arm configures clusters, each with one node and its agent, in which sealing is armed or not.
func (m *machine) arm(api *wazuhAPI, seal string, nodes ...*vaultfake.Server) {
	m.t.Helper()
	clusters := ""
	for i, node := range nodes {
		ca := fmt.Sprintf("ca-%d.pem", i+1)
		must(m.t, os.WriteFile(m.path(ca), node.CAPEM, 0o644))
		clusters += fmt.Sprintf(`  - {name: c%[1]d, ca_file: %[2]s, nodes: [{name: vault-%[1]d, address: %[3]q, agent: "00%[1]d"}], sources: [{agent: "00%[1]d", location: /var/log/vault_audit.log, kind: audit}]}`+"\n",
			i+1, m.path(ca), node.URL)
	}
	must(m.t, os.WriteFile(m.path("api.pem"), api.CAPEM, 0o644))
	if _, err := os.Stat(m.path("password")); err != nil {
		must(m.t, os.WriteFile(m.path("password"), []byte("p\n"), 0o400))
	}
	m.configure(fmt.Sprintf("  api: {addresses: [%q], ca_file: %s, user: u, password_file: %s}\nclusters:\n%sdecide: {rules: article, seal: %s, stale_after: 1h, halt_file: %s}",
		api.URL, m.path("api.pem"), m.path("password"), clusters, seal, m.path("halt")))
}

// analysisd takes nothing: its queue is full, and nobody reads from it. The orders to seal leave all the same.
func TestAStuckSocketDelaysNoSeal(t *testing.T) {
	t.Parallel()
	client := newWazuhAPI(t, func(string) string { return orderSent })
	m := newMachine(t)
	m.arm(client, "armed", client.Server)
	m.start()
	for i := range 100 { // more than the queue takes
		m.alerts(strings.ReplaceAll(alertLine(fmt.Sprintf("2.%d", i), 3), "100617", "100605")) // which seals nothing
	}
	full := func(s service.Status) bool {
		away := func(fault health.Fault) bool { return fault.Code == catalog.AnalysisdAway }
		return slices.ContainsFunc(s.Faults, away) && s.Outbox.Pending > 50
	}
	m.until("analysisd's queue is full", full)
	m.alerts(alertLine("1.1", 12))
	client.await(t, 1)
	m.until("the queue is still full", full)
}

// until asks for the daemon's status until something holds of it.
func (m *machine) until(what string, holds func(service.Status) bool) {
	m.t.Helper()
	var last string
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		_, last = m.statusSays("--json")
		var s service.Status
		if json.Unmarshal([]byte(last), &s) == nil && holds(s) {
			return
		}
	}
	m.t.Fatalf("it did not come true that %s: %s", what, last)
}
