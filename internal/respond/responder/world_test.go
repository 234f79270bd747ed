package responder_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/wait"
	signing "custom-vault/internal/respond/order"
	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/store/storetest"
	"custom-vault/internal/vault/sealwatch"
)

// agent is how the API and vault-seal behave for one agent.
type agent struct {
	delivery Delivery
	reason   string
	retry    bool
	obeys    bool          // vault-seal seals the agent's nodes
	after    time.Duration // which takes this long
	from     int           // and only from this order on; the ones before are refused, to be tried again
	takes    time.Duration // for the API to answer
	hangs    bool          // the API does not answer within the plan's time
	orders   int
	last     signing.Mark // how far vault-seal has come there
	reports  string       // the level of what it says about its order, once it is done
}

// Agents as the facts know them: what the API says, and what becomes of it.
func obeys() *agent { return &agent{delivery: Sent, reason: "sent", obeys: true} }
func sentInVain() *agent {
	return &agent{delivery: Sent, reason: "sent"}
}
func notActive() *agent {
	return &agent{delivery: Refused, reason: "agent-not-active", retry: true}
}
func disabled() *agent {
	return &agent{delivery: Refused, reason: "agent-responses-disabled"}
}
func timedOut(delivered bool) *agent { // code 3021
	return &agent{delivery: Unknown, reason: "api-timeout", retry: true, obeys: delivered}
}

// node is a Vault node.
type node struct {
	cluster string
	agent   wazuh.AgentID
	sealed  bool
	away    bool // cannot be asked
	hangs   bool // takes the question and never answers
	asked   int

	autoUnseal bool
	restarted  time.Time
}

// Limits that the manual names.
const (
	idleLook   = 5 * time.Second
	settleTime = 30 * time.Second
)

// guards is how things stand with them.
func (w *world) guards(_ context.Context, _ string, a *alert.Alert) (escalation.State, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	state := w.state
	if a != nil && (a.Location != "/var/log/vault_audit.log" || a.Kind != alert.KindAudit || a.Record == nil) {
		return state, fmt.Errorf("asked about another alert: %+v", a)
	}
	if a != nil && state.Cluster == "prod" && a.Agent.ID != "001" {
		state.Cluster = "staging"
	}
	return state, nil
}

// order is one that came to the API.
type order struct {
	at    time.Time
	agent string
}

// world is a cluster called prod with its agents, the API in front of them, and a store.
type world struct {
	store  *store.Store
	path   string // of its database
	config Config

	responder *Responder // the last one that works, which hears the reports

	mu     sync.Mutex
	nodes  map[string]*node
	agents map[wazuh.AgentID]*agent
	orders []order
	asked  []wazuh.AgentID // of all orders, also of those that the API did not answer
	now    int             // orders that the API is at, and the most that it ever was
	most   int
	state  escalation.State // of the guards
	down   error            // what the API as a whole answers
	raft   bool             // the nodes' storage
}

func (w *world) Probe(ctx context.Context, cluster, name string) (sealwatch.NodeStatus, error) {
	w.mu.Lock()
	n := w.nodes[name]
	n.asked++
	status, away, hangs := sealwatch.NodeStatus{Sealed: n.sealed, Raft: w.raft, AutoUnseal: n.autoUnseal, Restarted: n.restarted}, n.away, n.hangs
	w.mu.Unlock()
	switch {
	case cluster != n.cluster:
		return status, fmt.Errorf("cluster %q has no %s", cluster, name)
	case hangs:
		<-ctx.Done()
		return status, ctx.Err()
	case away:
		return status, errors.New("connection refused")
	}
	return status, ctx.Err()
}

// Words: the nodes are asked all the time.
func (w *world) Words(cluster string) map[string]sealwatch.Word {
	w.mu.Lock()
	defer w.mu.Unlock()
	words := make(map[string]sealwatch.Word)
	for name, n := range w.nodes {
		if n.cluster == cluster && !n.away && !n.hangs {
			words[name] = sealwatch.Word{NodeStatus: sealwatch.NodeStatus{Sealed: n.sealed, AutoUnseal: n.autoUnseal, Restarted: n.restarted}, Asked: time.Now()}
		}
	}
	return words
}

// Leads: of a raft cluster the first open node leads, as long as a majority is open.
func (w *world) Leads(_ context.Context, _, name string) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var open []string
	for name, n := range w.nodes {
		if !n.sealed {
			open = append(open, name)
		}
	}
	return len(open) > len(w.nodes)/2 && name == slices.Min(open), nil
}

func (w *world) Carry(ctx context.Context, asked Order) (Receipt, error) {
	content := asked.Content()
	agent := content.Agent
	if _, err := wazuh.ParseAgentID(string(agent)); err != nil {
		return Receipt{Delivery: Refused, Reason: "bad-request"}, err
	}
	if w.waits(ctx, agent) != nil {
		return Receipt{Delivery: Unknown, Reason: "cancelled", Retry: true}, ctx.Err()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now--
	if !strings.HasPrefix(content.Plan, "plan-") {
		return Receipt{}, fmt.Errorf("an order without a plan: %+v", asked)
	}
	w.orders = append(w.orders, order{time.Now(), string(agent)})
	if err := errors.Join(w.down, ctx.Err()); err != nil {
		return Receipt{Delivery: Refused, Reason: "unreachable", Retry: true}, err
	}
	a, ok := w.agents[agent]
	if !ok {
		return Receipt{Delivery: Refused, Reason: "agent-unknown"}, nil
	}
	if a.orders++; a.orders < a.from {
		return Receipt{Delivery: Refused, Reason: "agent-no-answer", Retry: true}, nil
	}
	if a.reports != "" {
		said := Report{Plan: content.Plan, Agent: agent, Level: a.reports, Text: "a word about it"}
		time.AfterFunc(a.after, func() { w.responder.Hear(said) })
	}
	if why := content.Refusal(signing.Host{Cluster: w.clusterOf(agent), Agent: agent, Now: time.Now(), Last: a.last}); why == "" && a.obeys {
		a.last = content.Mark()
		time.AfterFunc(a.after, func() { w.seal(agent) })
	}
	return Receipt{Delivery: a.delivery, Reason: a.reason, Retry: a.retry}, nil
}

func (w *world) clusterOf(agent wazuh.AgentID) string {
	for _, n := range w.nodes {
		if n.agent == agent {
			return n.cluster
		}
	}
	return ""
}

// waits is how long the API takes for the agent.
func (w *world) waits(ctx context.Context, agent wazuh.AgentID) error {
	w.mu.Lock()
	w.asked = append(w.asked, agent)
	w.now++
	w.most = max(w.most, w.now)
	takes := time.Duration(0)
	if a := w.agents[agent]; a != nil {
		if takes = a.takes; a.hangs {
			takes = time.Hour
		}
	}
	w.mu.Unlock()
	select {
	case <-time.After(takes):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *world) seal(agent wazuh.AgentID) {
	w.change(func() {
		for _, n := range w.nodes {
			if n.agent == agent {
				n.sealed = true
			}
		}
	})
}

func (w *world) change(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// sent are the agents that were sent orders. Those of one moment are one text, in the order of their ids.
func (w *world) sent() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	orders := slices.SortedStableFunc(slices.Values(w.orders), func(a, b order) int {
		return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.agent, b.agent))
	})
	var sent []string
	for i, o := range orders {
		if i > 0 && o.at.Equal(orders[i-1].at) {
			sent[len(sent)-1] += "," + o.agent
		} else {
			sent = append(sent, o.agent)
		}
	}
	return sent
}

// in runs a test in a bubble of its own, whose clock moves only when everybody waits. The cluster has as many nodes as
// agents are given: vault-1 with agent 001, and so on; a nil agent is none at all.
func in(t *testing.T, agents []*agent, f func(t *testing.T, w *world)) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		s, err := sqlite.Open(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		w := &world{store: s, path: filepath.Join(dir, "state.db"), nodes: make(map[string]*node), agents: make(map[wazuh.AgentID]*agent)}
		w.config = Config{Store: s, Carrier: w, Prober: w, Guards: w.guards, Site: Site{Budgets: sealsPerDay(1), StaleAfter: time.Minute}}
		w.add("prod", "vault", 1, agents...)
		w.state = escalation.State{
			Cluster: "prod", Armed: map[escalation.Action]struct{}{escalation.Seal: {}}, SealBudget: 1, StaleAfter: 15 * time.Minute,
		}
		f(t, w)
	})
}

// add adds a cluster whose nodes are called after it; the first one has the agent with that number, and so on.
func (w *world) add(cluster, prefix string, first int, agents ...*agent) {
	target := Target{Name: cluster}
	for i, a := range agents {
		id, name := wazuh.AgentID(fmt.Sprintf("%03d", first+i)), fmt.Sprintf("%s-%d", prefix, i+1)
		if a != nil {
			w.agents[id] = a
		} else {
			id = ""
		}
		w.nodes[name] = &node{cluster: cluster, agent: id}
		target.Nodes = append(target.Nodes, TargetNode{Name: name, Agent: id})
	}
	w.config.Site.Targets = append(w.config.Site.Targets, target)
}

// decision is one that nothing holds back.
func decision() escalation.Decision {
	return escalation.Decision{Action: escalation.Seal, Wanted: escalation.Seal, Rule: "article-exfiltration", Severity: 14}
}

func evidence(agent wazuh.AgentID, at time.Time) Evidence {
	return Evidence{Agent: agent, Location: "/var/log/vault_audit.log", Kind: alert.KindAudit, Alerted: at, Recorded: at}
}

func (w *world) want(t *testing.T, id string, d escalation.Decision) {
	t.Helper()
	w.wantOf(t, "prod", "001", id, d)
}

func (w *world) wantOf(t *testing.T, cluster string, agent wazuh.AgentID, id string, d escalation.Decision) {
	t.Helper()
	trigger := Trigger{Decision: d, AlertID: "1.2", AlertKey: "key", Agent: event.Agent{ID: "001", Name: "vault-1"}, Evidence: evidence(agent, time.Now()), Subject: "entity:bob", Name: "bob", Incident: "inc-1", Deed: "bob read secret/data/x from 10.0.0.7", From: "10.0.0.7"}
	sum := sha256.Sum256([]byte(id))
	intent, err := NewIntent(sum, cluster, trigger, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if err := w.store.Commit(t.Context(), store.Commit{At: time.Now(), Intents: []Intent{intent}}); err != nil {
		t.Fatal(err)
	}
}

// respond runs a responder until nothing is left to do.
func (w *world) respond(t *testing.T) {
	t.Helper()
	stored := wait.NewSignal()
	w.config.Stored = stored.Give
	_, end := w.run(t)
	defer end()
	for {
		left, err := w.store.Backlog(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if left.Waiting+len(storetest.RunningPlans(t, w.store)) == 0 {
			return
		}
		<-stored
	}
}

// told are the states of the response events, each with what the event says about the nodes.
type told struct{ state, nodes, detail, sentence string }

func (w *world) eventState(t *testing.T) []told {
	t.Helper()
	rows, err := w.store.Outbox(event.Analysisd).Due(t.Context(), time.Now(), 1000)
	if err != nil {
		t.Fatal(err)
	}
	var all []told
	for _, row := range rows {
		e := gjson.GetBytes(row.Body, "custom_vault")
		var nodes []string
		for _, n := range e.Get("response.nodes").Array() {
			nodes = append(nodes, n.String())
		}
		all = append(all, told{
			e.Get("response.state").String(), strings.Join(nodes, "; "), e.Get("response.detail").String(), e.Get("sentence").String(),
		})
	}
	return all
}

func (w *world) states(t *testing.T) string {
	t.Helper()
	var states []string
	for _, e := range w.eventState(t) {
		states = append(states, e.state)
	}
	return strings.Join(states, " ")
}

func (w *world) last(t *testing.T) told {
	t.Helper()
	all := w.eventState(t)
	if len(all) == 0 {
		t.Fatal("nothing was told")
	}
	return all[len(all)-1]
}

func sealsPerDay(n int) map[escalation.Action]escalation.Budget {
	return map[escalation.Action]escalation.Budget{escalation.Seal: {Hour: n, Day: n}}
}
