package daemon_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// reportLine is the alert about what vault-seal has reported on agent 001.
func reportLine(level, text, plan string) string {
	now := time.Now()
	line, _ := json.Marshal(object{
		"timestamp": now.Format("2006-01-02T15:04:05.000-0700"), "id": fmt.Sprintf("%d.9", now.Unix()), "manager": object{"name": "wazuh"},
		"rule":  object{"level": 12, "description": "vault-seal reports", "id": "100621", "groups": []string{"vault"}},
		"agent": object{"id": "001", "name": "vault-1"}, "decoder": object{"name": "vault-seal"}, "location": "/var/ossec/logs/active-responses.log",
		"full_log": fmt.Sprintf("Dec  1 03:00:00 vault-1 vault-seal: %s - %s plan=%s node=vault-1 ms=9", level, text, plan),
		"data":     object{"vault_seal_level": level, "vault_seal_message": fmt.Sprintf("%s plan=%s node=vault-1 ms=9", text, plan), "vault_seal_plan": plan, "vault_seal_node": "vault-1"},
	})
	return string(line) + "\n"
}

// What becomes of a seal when something fails on its way from the manager to the agent: how Vault is in the end, and
// what people are told within seconds.
func TestEachFaultOnTheWayToAnAgent(t *testing.T) {
	t.Parallel()
	const failed = `{"data":{"affected_items":[],"failed_items":[{"error":{"code":%d,"message":"no"},"id":["001"]}]},"message":"AR command was not sent to any agent","error":1}`
	answers := func(status int, body string) func(*vaultfake.Server) http.HandlerFunc {
		return func(*vaultfake.Server) http.HandlerFunc {
			return func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(status)
				_, _ = io.WriteString(w, body)
			}
		}
	}
	const apiTimeout = `{"title":"Wazuh Internal Error","detail":"Timeout executing API request","error":3021}`
	for name, c := range map[string]struct {
		path   string // of the API; empty: that of orders
		answer func(*vaultfake.Server) http.HandlerFunc
		state  string
		says   string
	}{
		"agent disconnected":       {"", answers(200, fmt.Sprintf(failed, 1707)), "stuck", "agent-not-active"},
		"no such agent":            {"", answers(200, fmt.Sprintf(failed, 1701)), "stuck", "agent-unknown"},
		"no responses there":       {"", answers(200, fmt.Sprintf(failed, 1750)), "stuck", "agent-responses-disabled"},
		"sent, and nothing done":   {"", answers(200, fmt.Sprintf(orderSent, "001")), "stuck", "vault-1: serving"},
		"3021, and not delivered":  {"", answers(500, apiTimeout), "stuck", "api-timeout"},
		"the user may not":         {"", answers(403, `{"title":"Permission Denied","detail":"no","error":4000}`), "stuck", "not-permitted"},
		"the password is wrong":    {"/security/user/authenticate", answers(401, `{"title":"Unauthorized","detail":"Invalid credentials"}`), "stuck", "credentials-refused"},
		"the API is not ready yet": {"", readyAfter(2), "sealed", "c1"},
		"3021, and delivered": {"", func(node *vaultfake.Server) http.HandlerFunc {
			return func(w http.ResponseWriter, r *http.Request) {
				node.Seal(true)
				answers(500, apiTimeout)(node)(w, r)
			}
		}, "sealed", "c1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			node, err := vaultfake.Start(vaultfake.Good, "t", "own")
			must(t, err)
			t.Cleanup(node.Close)
			api := newWazuhAPI(t, func(string) string { return orderSent })
			path := c.path
			if path == "" {
				path = "/active-response"
			}
			api.Always(path, c.answer(node))
			m := newMachine(t)
			m.arm(api, "armed", node)
			m.start()
			m.alerts(alertLine("1.1", 12))
			e := m.responded(c.state)
			if !strings.Contains(e.Get("sentence").String(), c.says) || e.Get("response.took_ms").Int() > 15_000 {
				t.Errorf("told %s", e)
			}
			must(t, m.end())
		})
	}
}

// readyAfter is an API whose manager is not ready for so many orders.
func readyAfter(orders int32) func(*vaultfake.Server) http.HandlerFunc {
	var came atomic.Int32
	return func(node *vaultfake.Server) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			if came.Add(1) <= orders {
				w.WriteHeader(http.StatusInternalServerError)
				_, _ = io.WriteString(w, `{"title":"Wazuh Internal Error","detail":"Some Wazuh daemons are not ready yet","error":1017}`)
				return
			}
			node.Seal(true)
			_, _ = fmt.Fprintf(w, orderSent, "001")
		}
	}
}

// The manager cannot reach the node, and its agent has sealed it.
func TestANodeThatOnlyItsAgentReachesIsSealedByItsWord(t *testing.T) {
	t.Parallel()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	node.Always("sys/seal-status", node.Hang())
	m := newMachine(t)
	m.arm(newWazuhAPI(t, func(string) string { return orderSent }), "armed", node)
	m.start()
	m.alerts(alertLine("1.1", 12))
	plan := m.responded("dispatched").Get("response.plan").String()
	m.alerts(reportLine("SUCCESS", "sealed", plan))
	if e := m.responded("sealed"); e.Get("response.nodes.0").String() != "vault-1: sealed, says agent 001" {
		t.Errorf("told %s", e)
	}
	must(t, m.end())
}

// Whoever unseals with keys is told of. What a key service unseals is sealed again, once.
func TestWhatIsUnsealedAgain(t *testing.T) {
	t.Parallel()
	for _, auto := range []bool{false, true} {
		t.Run(fmt.Sprintf("by a key service: %t", auto), func(t *testing.T) {
			t.Parallel()
			var sealed atomic.Bool
			node, err := vaultfake.Start(vaultfake.Good, "t", "own")
			must(t, err)
			t.Cleanup(node.Close)
			node.Always("sys/seal-status", func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				_ = json.NewEncoder(w).Encode(object{"type": "shamir", "initialized": true, "sealed": sealed.Load(), "recovery_seal": auto, "storage_type": "file"})
			})
			api := newWazuhAPI(t, func(string) string { sealed.Store(true); return orderSent })
			m := newMachine(t)
			m.arm(api, "armed", node)
			m.start()
			m.alerts(alertLine("1.1", 12))
			first := m.responded("sealed").Get("response.plan").String()
			node.Restart()
			sealed.Store(false)
			e := m.responded("reopened")
			if e.Get("response.plan").String() != first {
				t.Errorf("told %s", e)
			}
			golden.Check(t, "", golden.MaskTimes(e.Get("sentence").String()))
			if auto {
				m.event("response", func(e gjson.Result) bool {
					return e.Get("response.state").String() == "sealed" && e.Get("response.plan").String() != first
				})
			}
			must(t, m.end())
			if orders := api.count(); auto != (orders == 2) || !auto != (orders == 1) {
				t.Errorf("%d orders", orders)
			}
		})
	}
}
