package modelcheck

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/vaulttest"
)

const (
	entities = 2
	none     = -1
)

type body = map[string]any

// replayer does to a real Vault what the model was asked. Its slices are indexed as the model's are.
type replayer struct {
	t         *testing.T
	nodes     []*vault.Server
	auto      bool
	key, root string
	// takeLease is the request for a dynamic secret.
	takeLease struct {
		method, path string
		body         any
	}
	entities [entities]string
	updated  [entities]string
	tokens   []vault.Auth
	leases   []string
	fresh    int
}

func start(t *testing.T, nodes int, c vault.Config) *replayer {
	t.Helper()
	r := &replayer{t: t, auto: c.AutoUnseal}
	c.TrustForwardedFrom, c.LogLevel = []string{"127.0.0.1/32"}, "error"
	if nodes > 1 {
		c.Dir = testbed.Home(t)
		cluster, err := vault.StartCluster(t.Context(), nodes, c)
		r.must(err)
		t.Cleanup(cluster.Kill)
		r.must(cluster.WaitVoters(t.Context()))
		r.nodes, r.key, r.root = cluster.Nodes, cluster.Nodes[0].Keys().Unseal[0], cluster.Nodes[0].Keys().RootToken
	} else {
		r.nodes = []*vault.Server{vaulttest.Start(t, c)}
		kind, keys := "secret", "keys_base64.0"
		if c.AutoUnseal {
			kind, keys = "recovery", "recovery_keys_base64.0"
		}
		made := r.admin(http.MethodPut, "sys/init", body{kind + "_shares": 1, kind + "_threshold": 1})
		r.key, r.root = made.Get(keys).Str, made.Get("root_token").Str
		if c.AutoUnseal {
			r.must(r.nodes[0].WaitActive(t.Context()))
		}
		r.open()
	}
	r.furnish()
	return r
}

func (r *replayer) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// furnish makes a secret, an engine with leases, and entities that can log in for a service token or a batch token. No token
// gets the policy "default", which would keep it from writing its own entity.
func (r *replayer) furnish() {
	const all = `path "*" { capabilities = ["create", "read", "update", "delete", "sudo"] }`
	r.admin(http.MethodPut, "sys/policies/acl/all", body{"policy": all})
	r.admin(http.MethodPost, "sys/mounts/kv", body{"type": "kv"})
	r.admin(http.MethodPost, "kv/secret", body{"a": "b"})
	// The lab's build has only the first of these engines, and a released Vault only the second.
	if answer, _ := r.ask(0, r.root, none, http.MethodPost, "sys/mounts/leased", body{"type": "leased-kv"}); answer == "ok" {
		r.admin(http.MethodPost, "leased/secret", body{"a": "b", "ttl": "1h"})
		r.takeLease.method, r.takeLease.path = http.MethodGet, "leased/secret"
	} else {
		r.admin(http.MethodPost, "sys/mounts/ssh", body{"type": "ssh"})
		r.admin(http.MethodPost, "ssh/roles/otp", body{"key_type": "otp", "default_user": "nobody", "cidr_list": "192.0.2.0/24"})
		r.takeLease.method, r.takeLease.path, r.takeLease.body = http.MethodPost, "ssh/creds/otp", body{"ip": "192.0.2.1"}
	}
	for i := range r.entities {
		r.entities[i] = r.admin(http.MethodPost, "identity/entity", body{}).Get("data.id").Str
	}
	for _, kind := range []string{"service", "batch"} {
		r.admin(http.MethodPost, "sys/auth/"+kind, body{"type": "approle"})
		mount := r.admin(http.MethodGet, "sys/auth", nil).Get("data." + kind + "/.accessor").Str
		for i, id := range r.entities {
			role := fmt.Sprint("role", i)
			r.admin(http.MethodPost, "auth/"+kind+"/role/"+role, body{"role_id": role, "bind_secret_id": false,
				"secret_id_bound_cidrs": "0.0.0.0/0", "token_type": kind, "token_ttl": "1h", "token_policies": "all", "token_no_default_policy": true})
			r.admin(http.MethodPost, "identity/entity-alias", body{"name": role, "canonical_id": id, "mount_accessor": mount})
			r.admin(http.MethodPost, "auth/"+kind+"/login", body{"role_id": role}) // the first login writes the alias's metadata
		}
	}
}

// open starts and unseals every node.
func (r *replayer) open() {
	for i, node := range r.nodes {
		if !node.Running() {
			r.do(step{Op: "restart", Node: i})
		}
		r.do(step{Op: "unseal", Node: i})
	}
	r.settle(0)
}

// reset brings Vault to the state of a new model.
func (r *replayer) reset() {
	r.open()
	r.admin(http.MethodDelete, "sys/quotas/rate-limit/all", nil)
	for _, token := range r.tokens {
		if token.Accessor != "" {
			r.ask(0, r.root, none, http.MethodPost, "auth/token/revoke-accessor", body{"accessor": token.Accessor})
		}
	}
	r.tokens, r.leases = []vault.Auth{{ClientToken: r.root}}, nil
	for i, id := range r.entities {
		r.admin(http.MethodPost, "identity/entity/id/"+id, body{"disabled": false})
		r.updated[i] = r.admin(http.MethodGet, "identity/entity/id/"+id, nil).Get("data.last_update_time").Str
	}
}

func (r *replayer) admin(method, path string, payload any) gjson.Result {
	r.t.Helper()
	answer, result := r.ask(0, r.root, none, method, path, payload)
	if answer != "ok" {
		r.t.Fatalf("%s %s: %s", method, path, answer)
	}
	return result
}

// ask sends a request to the test's own server, and names the answer as the model does. Vault takes the client's address
// from X-Forwarded-For.
func (r *replayer) ask(node int, token string, address int, method, path string, payload any) (string, gjson.Result) {
	from := fmt.Sprint("192.0.2.", address+1)
	if address == none {
		r.fresh++
		from = fmt.Sprintf("10.%d.%d.%d", byte(r.fresh>>16), byte(r.fresh>>8), byte(r.fresh))
	}
	if !r.nodes[node].Running() {
		return "down", gjson.Result{}
	}
	a, err := r.nodes[node].Client(token).From(from).Do(r.t.Context(), method, path, payload)
	r.must(err)
	return classify(a), gjson.ParseBytes(a.Body)
}

func classify(a vault.Answer) string {
	says := func(text string) bool { return bytes.Contains(a.Body, []byte(text)) }
	switch {
	case a.Status == 200 && says("No token found with this accessor"), a.Status == 400 && says("invalid accessor"):
		return "not found"
	case a.Status == 200, a.Status == 204:
		return "ok"
	case a.Status == 403 && says("invalid token"):
		return "invalid token"
	case a.Status == 403:
		return "denied"
	case a.Status == 400 && says("batch tokens cannot create more tokens"):
		return "refused"
	case a.Status == 429:
		return "limited"
	case a.Status == 503 && says("Vault is sealed"):
		return "sealed"
	case a.Status == 500 && says("cannot seal when in standby mode"):
		return "standby"
	case a.Status == 307, a.Status == 500 && says("active cluster node not found"):
		return "no leader"
	}
	return fmt.Sprintf("%d %s", a.Status, a.Body)
}

func (r *replayer) do(s step) string {
	ask := func(method, path string, payload any) (string, gjson.Result) {
		return r.ask(s.Node, r.tokens[s.Token].ClientToken, s.Address, method, path, payload)
	}
	kind := map[bool]string{false: "service", true: "batch"}[s.Batch]
	answer, result := "ok", gjson.Result{}
	switch s.Op {
	case "login":
		answer, result = r.ask(s.Node, "", s.Address, http.MethodPost, "auth/"+kind+"/login", body{"role_id": fmt.Sprint("role", s.Target)})
	case "create":
		path := map[bool]string{false: "auth/token/create", true: "auth/token/create-orphan"}[s.Orphan]
		answer, result = ask(http.MethodPost, path,
			body{"type": kind, "ttl": s.Duration.String(), "policies": []string{"all"}, "no_default_policy": true})
	case "read":
		answer, _ = ask(http.MethodGet, "kv/secret", nil)
	case "lookup", "revoke":
		answer, _ = ask(http.MethodPost, "auth/token/"+s.Op+"-accessor", body{"accessor": r.tokens[s.Target].Accessor})
	case "disable", "enable":
		answer, _ = ask(http.MethodPost, "identity/entity/id/"+r.entities[s.Target], body{"disabled": s.Op == "disable"})
	case "edit":
		answer, _ = ask(http.MethodPost, "identity/entity/id/"+r.entities[s.Target], body{"metadata": body{"team": "a"}})
	case "lease":
		if answer, result = ask(r.takeLease.method, r.takeLease.path, r.takeLease.body); answer == "ok" {
			r.leases = append(r.leases, result.Get("lease_id").Str)
		}
	case "quota":
		if s.Rate == 0 {
			answer, _ = ask(http.MethodDelete, "sys/quotas/rate-limit/all", nil)
		} else {
			answer, _ = ask(http.MethodPost, "sys/quotas/rate-limit/all", body{"rate": s.Rate, "interval": s.Duration.String()})
		}
	case "seal":
		answer, _ = ask(http.MethodPut, "sys/seal", nil)
	case "unseal":
		answer, _ = r.ask(s.Node, "", s.Address, http.MethodPut, "sys/unseal", body{"key": r.key})
	case "stop":
		if r.nodes[s.Node].Running() {
			r.must(r.nodes[s.Node].Stop(r.t.Context()))
		}
	case "restart":
		r.must(r.nodes[s.Node].Restart(r.t.Context()))
		if r.auto {
			r.must(r.nodes[s.Node].WaitActive(r.t.Context()))
		}
	case "wait":
		time.Sleep(s.Duration)
	default:
		r.t.Fatalf("unknown step %q", s.Op)
	}
	if token := result.Get("auth.client_token").Str; token != "" {
		r.tokens = append(r.tokens, vault.Auth{ClientToken: token, Accessor: result.Get("auth.accessor").Str})
	}
	return answer
}

// settle waits out an election, for which the model takes no time, and gives the leader. Any unsealed node may win, and they
// are all alike: so the winner takes the index of the model's leader.
func (r *replayer) settle(want int) (leader int) {
	ctx, cancel := context.WithTimeout(r.t.Context(), 90*time.Second)
	defer cancel()
	for ; ; time.Sleep(50 * time.Millisecond) {
		leader = slices.IndexFunc(r.nodes, func(s *vault.Server) bool {
			health, _ := s.Health(r.t.Context())
			return health == http.StatusOK
		})
		if ctx.Err() != nil || leader == none && want == none {
			return leader
		}
		if leader != none && want != none && (len(r.nodes) == 1 || r.forwarding() && r.state(want) == "unsealed") {
			r.nodes[leader], r.nodes[want] = r.nodes[want], r.nodes[leader]
			return want
		}
	}
}

// forwarding reports whether every unsealed node has found the leader.
func (r *replayer) forwarding() bool {
	for i := range r.nodes {
		if answer, _ := r.ask(i, r.root, none, http.MethodGet, "sys/auth", nil); answer != "ok" && r.state(i) == "unsealed" {
			return false
		}
	}
	return true
}

func (r *replayer) state(node int) string {
	if !r.nodes[node].Running() {
		return "stopped"
	}
	status, err := r.nodes[node].SealStatus(r.t.Context())
	r.must(err)
	return map[bool]string{false: "unsealed", true: "sealed"}[status.Sealed]
}

// observe looks at Vault from addresses that no quota has counted. Of want it takes only the leader, for settle.
func (r *replayer) observe(want truth, updatedBefore [entities]string) truth {
	got := truth{Leader: r.settle(want.Leader)}
	for i := range r.nodes {
		got.Nodes = append(got.Nodes, r.state(i))
	}
	for _, token := range r.tokens {
		answer, _ := r.ask(max(got.Leader, 0), token.ClientToken, none, http.MethodGet, "kv/secret", nil)
		got.Reads = append(got.Reads, answer)
	}
	if got.Leader == none {
		return got
	}
	for i, id := range r.entities {
		_, e := r.ask(got.Leader, r.root, none, http.MethodGet, "identity/entity/id/"+id, nil)
		r.updated[i] = e.Get("data.last_update_time").Str
		got.Entities = append(got.Entities, entity{Disabled: e.Get("data.disabled").Bool(), Written: r.updated[i] != updatedBefore[i]})
	}
	for _, id := range r.leases {
		answer, _ := r.ask(got.Leader, r.root, none, http.MethodPut, "sys/leases/lookup", body{"lease_id": id})
		got.Leases = append(got.Leases, answer == "ok")
	}
	return got
}
