package responder_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
	signing "custom-vault/internal/respond/order"
	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

// says is an agent whose vault-seal does nothing but report.
func says(level string) *agent {
	return &agent{delivery: Sent, reason: "sent", reports: level, after: time.Second}
}

// A node that the manager cannot ask is what its agent says, and nobody else. Where the node itself says something, the
// agent's word is worth nothing.
func TestWhoseWordClosesANode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		second *agent
		change func(*world)
		state  string
		node   string // the state of the second node
	}{
		"sealed, and cannot be asked": {says(alert.ReportSuccess), func(w *world) { w.nodes["vault-2"].away = true }, "sealed", "sealed"},
		"stopped":                     {says(alert.ReportStopped), func(w *world) { w.nodes["vault-2"].away = true }, "sealed", "stopped"},
		"the node hangs":              {says(alert.ReportError), func(w *world) { w.nodes["vault-2"].hangs = true }, "partly", "unknown"},
		"it serves, whatever is said": {says(alert.ReportSuccess), nil, "partly", "serving"},
		"another agent speaks for it": {sentInVain(), func(w *world) {
			w.nodes["vault-2"].away = true
			w.agents["001"].reports = alert.ReportSuccess
		}, "partly", "unknown"},
		"it refuses the order":        {says(alert.ReportRefused), nil, "partly", "serving"},
		"a key service may unseal it": {obeys(), func(w *world) { w.nodes["vault-2"].autoUnseal = true }, "sealed", "sealed"},
		"away, and then it serves": {says(alert.ReportStopped), func(w *world) {
			w.nodes["vault-2"].away = true
			w.agents["001"].after = 5 * time.Second
			time.AfterFunc(3*time.Second, func() { w.change(func() { w.nodes["vault-2"].away = false }) })
		}, "partly", "serving"},
		"sealed, and then it may start again with a key service": {obeys(), func(w *world) {
			w.nodes["vault-2"].autoUnseal, w.agents["002"].reports, w.agents["001"].after = true, alert.ReportSuccess, 5*time.Second
			time.AfterFunc(time.Second, func() { w.change(func() { w.nodes["vault-2"].away, w.agents["002"].reports = true, "" }) })
		}, "partly", "unknown"},
		"no agent, in a raft of three": {nil, func(w *world) { w.raft = true; w.add3(obeys()) }, "partly", string(NodeNoQuorum)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), c.second}, func(t *testing.T, w *world) {
				if c.change != nil {
					c.change(w)
				}
				w.want(t, "int-1", decision())
				w.respond(t)
				last := w.last(t)
				if last.state != c.state || !strings.Contains(last.nodes, "; vault-2: "+c.node) {
					t.Errorf("%+v", last)
				}
				golden.Check(t, "", last.nodes)
			})
		})
	}
}

// add3 adds a third node.
func (w *world) add3(a *agent) {
	w.agents["003"], w.nodes["vault-3"] = a, &node{cluster: "prod", agent: "003"}
	w.config.Site.Targets[0].Nodes = append(w.config.Site.Targets[0].Nodes, TargetNode{Name: "vault-3", Agent: "003"})
}

// Two of three raft nodes are sealed. The third can neither be sealed nor serve, and its agent may not restart it.
func TestAStandbyWithoutQuorumEndsThePlanAtOnce(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), obeys(), says(alert.ReportError)}, func(t *testing.T, w *world) {
		w.raft = true
		w.want(t, "int-1", decision())
		begun := time.Now()
		w.respond(t)
		if took := time.Since(begun); took > 3*time.Second {
			t.Errorf("it took %s", took)
		}
		if last := w.last(t); last.state != "partly" || !strings.HasPrefix(last.nodes, "vault-1: sealed; vault-2: sealed; vault-3: no quorum, ") {
			t.Errorf("%+v", last)
		}
	})
}

// One agent hangs, so that the plan goes on for a minute. What another one will never do is told long before.
func TestPeopleAreToldAtOnceWhatOnlyTheyCanDo(t *testing.T) {
	t.Parallel()
	in(t, []*agent{{hangs: true}, disabled()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		_, end := w.run(t)
		time.Sleep(5 * time.Second)
		if last := w.last(t); last.state != "stuck" ||
			!strings.Contains(last.sentence, "vault-2: serving") || !strings.Contains(last.sentence, "(agent-responses-disabled)") {
			t.Errorf("%+v", last)
		}
		time.Sleep(time.Minute)
		end()
		if got := w.states(t); got != "dispatched stuck partly" {
			t.Errorf("told %s", got)
		}
	})
}

// The kill switch between the plan and its first order.
func TestAPlanThatIsStoppedBeforeAnyOrderIsCancelled(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		w.crash(t)
		w.state.Halted = true
		w.respond(t)
		if last := w.last(t); last.state != "cancelled" || last.detail != escalation.ReasonHalted || len(w.sent()) != 0 {
			t.Errorf("orders %q, told %+v", w.sent(), last)
		}
		w.state.Halted = false
		w.want(t, "int-2", decision()) // the budget is one seal
		w.respond(t)
		if got := w.states(t); got != "dispatched cancelled dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}

// A drill is what the agents say of it. It seals nothing, keeps no seal waiting, and may leave where nothing else may.
func TestADrillSealsNothing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		second *agent
		change func(*world)
		state  string
	}{
		"all are ready":       {says(alert.ReportDrill), nil, "drilled"},
		"one is not":          {says(alert.ReportUnready), nil, "unready"},
		"one is silent":       {sentInVain(), nil, "unready"},
		"one cannot be told":  {disabled(), nil, "unready"},
		"in observe mode":     {says(alert.ReportDrill), func(w *world) { w.state.ObserveOnly, w.state.Armed = true, nil }, "drilled"},
		"everything is ended": {says(alert.ReportDrill), func(w *world) { w.state.Halted = true }, "held"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{says(alert.ReportDrill), c.second}, func(t *testing.T, w *world) {
				if c.change != nil {
					c.change(w)
				}
				w.order(t, byAlice(escalation.Drill))
				begun := time.Now()
				w.respond(t)
				if took := time.Since(begun); took > 3*time.Second && name != "one is silent" {
					t.Errorf("it took %s", took)
				}
				last := w.last(t)
				if last.state != c.state {
					t.Errorf("%+v", last)
				}
				golden.Check(t, "", last.sentence)
				if slices.Contains([]bool{w.nodes["vault-1"].sealed, w.nodes["vault-2"].sealed}, true) {
					t.Error("it has sealed")
				}
			})
		})
	}
}

// running is the plan that seals prod, as the store has it.
func (w *world) running(t *testing.T) Standing {
	t.Helper()
	plans := storetest.RunningPlans(t, w.store)
	if len(plans) != 1 {
		t.Fatalf("%d plans run", len(plans))
	}
	return StandingOf(plans[0])
}

// An agent reports once. Commands read the progress from the store, and so does the daemon after a crash.
func TestTheStateOfANodeIsStoredAtOnce(t *testing.T) {
	t.Parallel()
	in(t, []*agent{sentInVain(), sentInVain()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		r, end := w.run(t)
		defer end()
		time.Sleep(time.Second)
		w.change(func() { w.nodes["vault-1"].hangs = true })
		time.Sleep(time.Second)
		plan := w.running(t).Plan
		r.Hear(Report{Plan: plan, Agent: "001", Node: "vault-1", Level: alert.ReportStopped})
		r.Hear(Report{Plan: plan, Agent: "001", Level: "INFO", Text: "another node leads the cluster"}) // takes nothing back
		time.Sleep(2 * time.Second)
		node := w.running(t).Nodes[0]
		if node.State != NodeStopped {
			t.Error(node.String())
		}
		golden.Check(t, "", node.String())
	})
}

func TestAPersonDoesNotWaitForTheDeadlineAfterAFinalRefusal(t *testing.T) {
	t.Parallel()
	in(t, []*agent{disabled()}, func(t *testing.T, w *world) {
		w.order(t, byAlice(escalation.Seal))
		w.respond(t)
		if last := w.last(t); last.state != "failed" {
			t.Errorf("%+v", last)
		}
		golden.Check(t, "", w.last(t).detail)
	})
}

func TestAClusterThatWasSealedBeforeIsProvedInTheLedger(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.seal("001")
		w.want(t, "int-1", decision())
		w.respond(t)
		if last, _, err := w.store.LastEntry(t.Context(), ledger.Proved, ledger.Unproved); err != nil || last.Kind != ledger.Proved {
			t.Errorf("%+v, %v", last, err)
		}
	})
}

func TestAnOrderThatArrivesTwiceDoesNotEndThePlan(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.agents["001"].after = 5 * time.Second
		w.want(t, "int-1", decision())
		r, end := w.run(t)
		time.Sleep(time.Second)
		r.Hear(Report{Plan: w.running(t).Plan, Agent: "001", Level: alert.ReportRefused, Text: "the order does nothing: " + signing.Repeated})
		time.Sleep(time.Minute)
		end()
		if got := w.states(t); got != "dispatched sealed" {
			t.Error(got)
		}
	})
}

func TestANodeThatTheConfigurationLacksKeepsThePlanOpen(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), obeys()}, func(t *testing.T, w *world) {
		w.config.Unlisted = func(context.Context, string) []string {
			time.Sleep(time.Second)
			if len(w.sent()) == 0 {
				t.Error("the orders wait for a Vault that hangs")
			}
			return []string{"third"}
		}
		w.want(t, "int-1", decision())
		w.respond(t)
		if last := w.last(t); last.state != "partly" || !strings.HasPrefix(last.nodes, "vault-1: sealed; vault-2: sealed; third: unknown") {
			t.Errorf("%+v", last)
		}
		golden.Check(t, "", w.last(t).nodes)
	})
}

func TestAStrangersOrderInTheNameOfAPlanDoesNotEndIt(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.agents["001"].from = 2
		w.want(t, "int-1", decision())
		r, end := w.run(t)
		time.Sleep(time.Second)
		r.Hear(Report{Plan: w.running(t).Plan, Agent: "001", Level: alert.ReportRefused, Text: "the order does nothing: nobody has signed it"})
		time.Sleep(time.Minute)
		end()
		if got := w.states(t); got != "dispatched sealed" {
			t.Error(got)
		}
	})
}
