package responder_test

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

func TestEveryNodeIsSealedByOneOrder(t *testing.T) {
	t.Parallel()
	sentences := golden.New(t)
	in(t, []*agent{obeys(), obeys(), obeys()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		begun := time.Now()
		w.respond(t)
		if got := w.sent(); !slices.Equal(got, []string{"001,002,003"}) {
			t.Errorf("orders %q", got)
		}
		if took := time.Since(begun); took > 200*time.Millisecond {
			t.Errorf("took %s", took)
		}
		if got := w.states(t); got != "dispatched sealed" {
			t.Errorf("told %s", got)
		}
		sentences.Add("sealed", w.last(t).sentence)
		if got := w.last(t); got.nodes != "vault-1: sealed; vault-2: sealed; vault-3: sealed" {
			t.Errorf("%+v", got)
		}
	})
}

// What becomes of a plan for a cluster of two nodes when the second one's agent, or the node itself, has the fault.
func TestEachFaultHasItsOutcome(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		second *agent
		fault  func(*world)
		state  string   // of the last event
		node   string   // the state of the second node
		orders []string // the first ones
		most   int      // orders in all
	}{
		"sent and not executed": {
			second: sentInVain(), state: "partly", node: "serving", orders: []string{"001,002", "002"}, most: 4,
		},
		"agent not active: tried again soon": {
			second: notActive(), state: "partly", node: "serving", orders: []string{"001,002", "002", "002"}, most: 31,
		},
		"agent without active response: tried again slowly": {
			second: disabled(), state: "partly", node: "serving", orders: []string{"001,002", "002"}, most: 4,
		},
		"no such agent": {
			second: nil, fault: func(w *world) { w.nodes["vault-2"].agent = "002"; w.config.Site.Targets[0].Nodes[1].Agent = "002" },
			state: "partly", node: "serving", orders: []string{"001,002", "002"}, most: 4,
		},
		"no agent configured": {
			second: nil, state: "partly", node: "serving", orders: []string{"001"}, most: 1,
		},
		"3021, and delivered": {
			second: timedOut(true), state: "sealed", node: "sealed", orders: []string{"001,002"}, most: 1,
		},
		"3021, and not delivered": {
			second: timedOut(false), state: "partly", node: "serving", orders: []string{"001,002", "002"}, most: 4,
		},
		"refused at first": {
			second: &agent{delivery: "sent", obeys: true, from: 3},
			state:  "sealed", node: "sealed", orders: []string{"001,002", "002", "002"}, most: 3,
		},
		"execd busy": {
			second: &agent{delivery: "sent", obeys: true, after: 40 * time.Second},
			state:  "sealed", node: "sealed", orders: []string{"001,002", "002", "002"}, most: 3,
		},
		"node cannot be asked": {
			second: obeys(), fault: func(w *world) { w.nodes["vault-2"].away = true },
			state: "partly", node: "unknown", orders: []string{"001,002", "002"}, most: 4,
		},
		"node hangs": { // it is told once it had its time to answer
			second: sentInVain(), fault: func(w *world) { w.nodes["vault-2"].hangs = true },
			state: "partly", node: "unknown", orders: []string{"001", "002", "002"}, most: 5,
		},
		"node is sealed already": {
			second: obeys(), fault: func(w *world) { w.nodes["vault-2"].sealed = true },
			state: "sealed", node: "sealed", orders: []string{"001"}, most: 1,
		},
		"node is sealed by somebody else": {
			second: sentInVain(), fault: func(w *world) { time.AfterFunc(20*time.Second, func() { w.seal("002") }) },
			state: "sealed", node: "sealed", orders: []string{"001,002", "002"}, most: 2,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), c.second}, func(t *testing.T, w *world) {
				if c.fault != nil {
					c.fault(w)
				}
				w.want(t, "int-1", decision())
				begun := time.Now()
				w.respond(t)
				if took := time.Since(begun); took > time.Minute+3*time.Second {
					t.Errorf("took %s", took)
				}
				orders := w.sent()
				if len(orders) < len(c.orders) || len(orders) > c.most || !slices.Equal(orders[:len(c.orders)], c.orders) {
					t.Errorf("orders %q", orders)
				}
				last := w.last(t)
				if last.state != c.state || !strings.HasPrefix(last.nodes, "vault-1: sealed; vault-2: "+c.node) {
					t.Errorf("%+v", last)
				}
				golden.Check(t, "", last.nodes)
				if c.state == "partly" && !strings.Contains(last.sentence, "vault-2: ") {
					t.Errorf("does not say what is left to do: %s", last.sentence)
				}
				if plans := storetest.RunningPlans(t, w.store); len(plans) != 0 {
					t.Errorf("still running: %v", plans)
				}
			})
		})
	}
}

// Whatever is wrong with one node or its agent, the orders of the others leave at once, and those nodes are sealed.
func TestNoNodeHoldsUpTheOrdersOfTheOthers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		second *agent
		fault  func(*world)
	}{
		"node hangs":            {obeys(), func(w *world) { w.nodes["vault-2"].hangs = true }},
		"node is away":          {obeys(), func(w *world) { w.nodes["vault-2"].away = true }},
		"agent hangs":           {&agent{hangs: true}, nil},
		"agent is gone":         {disabled(), nil},
		"agent id is refused":   {obeys(), func(w *world) { w.nodes["vault-2"].agent, w.config.Site.Targets[0].Nodes[1].Agent = "0002", "0002" }},
		"node and agent hang":   {&agent{hangs: true}, func(w *world) { w.nodes["vault-2"].hangs = true }},
		"API hangs on the rest": {&agent{hangs: true}, func(w *world) { w.config.Site.Targets[0].Nodes[1].Agent = "999" }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), c.second, obeys()}, func(t *testing.T, w *world) {
				if c.fault != nil {
					c.fault(w)
				}
				w.want(t, "int-1", decision())
				time.AfterFunc(10*time.Millisecond, func() {
					w.mu.Lock()
					defer w.mu.Unlock()
					if !w.nodes["vault-1"].sealed || !w.nodes["vault-3"].sealed {
						t.Errorf("the others serve after 10 ms: orders %+v", w.orders)
					}
				})
				w.respond(t)
				if last := w.last(t); !strings.HasPrefix(last.nodes, "vault-1: sealed; vault-2: ") || !strings.HasSuffix(last.nodes, "; vault-3: sealed") {
					t.Errorf("%+v", last)
				}
			})
		})
	}
}

// 150 agents are more than one request may name, and more than the API works on within its time-out.
func TestALargeClusterIsSealedWhole(t *testing.T) {
	t.Parallel()
	agents := make([]*agent, 150)
	for i := range agents {
		agents[i] = &agent{delivery: Sent, reason: "sent", obeys: true, takes: 50 * time.Millisecond}
	}
	in(t, agents, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		w.respond(t)
		if last := w.last(t); last.state != "sealed" || len(w.orders) != len(agents) {
			t.Errorf("%s after %d orders", last.state, len(w.orders))
		}
		if w.most > OrdersAtOnce {
			t.Errorf("%d orders at once", w.most)
		}
	})
}

func TestAPlanThatReachedNobodyHasFailedAndTheNextAlertMayTryAgain(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), obeys()}, func(t *testing.T, w *world) {
		w.down = errors.New("connection refused")
		w.want(t, "int-1", decision())
		w.respond(t)
		if last := w.last(t); last.state != "failed" {
			t.Errorf("%+v", last)
		}
		golden.Check(t, "", w.last(t).sentence)
		w.change(func() { w.down = nil })
		w.want(t, "int-2", decision())
		w.respond(t)
		if got := w.states(t); got != "dispatched stuck failed dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}

// An order that left may still be obeyed, whatever becomes of the ones behind it: that is no plan that reached nobody.
func TestAnOrderThatLeftIsNotForgotten(t *testing.T) {
	t.Parallel()
	in(t, []*agent{sentInVain()}, func(t *testing.T, w *world) {
		time.AfterFunc(time.Second, func() { w.change(func() { w.down = errors.New("connection refused") }) })
		w.want(t, "int-1", decision())
		w.respond(t)
		if last := w.last(t); last.state != "partly" {
			t.Errorf("%+v", last)
		}
	})
}

func TestANodeThatServesAgainWhileOthersArePendingIsSealedAgainOnlyAfterARestart(t *testing.T) {
	t.Parallel()
	for restarted, want := range map[bool]string{true: "sealed after 001,002 001", false: "partly after 001,002"} {
		in(t, []*agent{obeys(), {delivery: "sent", obeys: true, after: 5 * time.Second}}, func(t *testing.T, w *world) {
			node := w.nodes["vault-1"]
			node.autoUnseal = true
			time.AfterFunc(time.Second, func() {
				w.change(func() {
					if node.sealed = false; restarted {
						node.restarted = time.Now()
					}
				})
			})
			w.want(t, "int-1", decision())
			w.respond(t)
			if got := w.last(t).state + " after " + strings.Join(w.sent(), " "); got != want {
				t.Errorf("restarted %t: %s", restarted, got)
			}
			time.Sleep(5 * time.Second)
		})
	}
}

// A sealed node that is stopped, or restarted, cannot be asked any more; it has not been unsealed by that.
func TestANodeThatGoesAwaySealedCountsAsSealed(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), {delivery: "sent", obeys: true, after: 5 * time.Second}}, func(t *testing.T, w *world) {
		time.AfterFunc(time.Second, func() { w.change(func() { w.nodes["vault-1"].away = true }) })
		w.want(t, "int-1", decision())
		w.respond(t)
		if last := w.last(t); last.state != "sealed" || len(w.sent()) != 1 {
			t.Errorf("orders %q, told %+v", w.sent(), last)
		}
	})
}

// Each of these appears between decision and dispatch.
func TestNothingIsSentThatIsHeldBackAfterTheDecision(t *testing.T) {
	t.Parallel()
	held := decision()
	held.Held = []escalation.Held{{Guard: "mode", Reason: "seal is not armed"}}
	lowered := decision()
	lowered.Action = escalation.Notify
	for name, c := range map[string]struct {
		decision escalation.Decision
		change   func(*world)
	}{
		"halt file":              {decision(), func(w *world) { w.state.Halted = true }},
		"halt file unreadable":   {decision(), func(w *world) { w.state.HaltUnknown = "permission denied" }},
		"observe only":           {decision(), func(w *world) { w.state.ObserveOnly = true }},
		"not armed any more":     {decision(), func(w *world) { w.state.Armed = nil }},
		"agent is in no cluster": {decision(), func(w *world) { w.state.Cluster = "" }},
		"agent has moved":        {decision(), func(w *world) { w.state.Cluster = "other" }},
		"two reasons":            {decision(), func(w *world) { w.state.Halted, w.state.Armed = true, nil }},
		"no api":                 {decision(), func(w *world) { w.config.Site.NoCarrier = true }},
		"cluster is gone":        {decision(), func(w *world) { w.config.Site.Targets = nil }},
		"no budget":              {decision(), func(w *world) { w.config.Site.Budgets = nil }},
		"too old":                {decision(), func(*world) { time.Sleep(16 * time.Minute) }},
		"a held decision":        {held, nil},
		"a lowered decision":     {lowered, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				w.want(t, "int-1", c.decision)
				if c.change != nil {
					c.change(w)
				}
				w.respond(t)
				if got := w.sent(); len(got) != 0 || w.nodes["vault-1"].asked != 0 {
					t.Errorf("orders %q", got)
				}
				all := w.eventState(t)
				if len(all) != 1 || all[0].state != "held" || all[0].detail == "" || !strings.Contains(all[0].sentence, all[0].detail) {
					t.Fatalf("told %+v", all)
				}
				golden.Check(t, "", all[0].detail)
			})
		})
	}
}

// An intent to seal needs a decision to seal as its ground, and no other.
func TestAnIntentThatIsNotItsGroundIsDropped(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		intent, err := NewIntent(alert.Key{}, "prod", Trigger{Decision: decision()}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		intent.Action = escalation.Disable
		intent = intent.Summed()
		if err := w.store.Commit(t.Context(), store.Commit{At: time.Now(), Intents: []Intent{intent}}); err != nil {
			t.Fatal(err)
		}
		w.respond(t)
		if last := w.last(t); len(w.sent()) != 0 || last.state != "held" {
			t.Errorf("orders %q, told %+v", w.sent(), last)
		}
		golden.Check(t, "", w.last(t).detail)
	})
}

func TestTheHaltFileStopsAPlanThatIsUnderWay(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), sentInVain()}, func(t *testing.T, w *world) {
		time.AfterFunc(time.Second, func() { w.change(func() { w.state.Halted = true }) })
		w.want(t, "int-1", decision())
		begun := time.Now()
		w.respond(t)
		if got := w.sent(); !slices.Equal(got, []string{"001,002"}) {
			t.Errorf("orders %q", got)
		}
		if last := w.last(t); last.state != "partly" || last.detail != escalation.ReasonHalted ||
			!strings.Contains(last.sentence, escalation.ReasonHalted) {
			t.Errorf("%+v", last)
		}
		if took := time.Since(begun); took > 16*time.Second {
			t.Errorf("it ended after %s", took)
		}
	})
}

// After an outage a plan whose time is over ends with what its nodes say, and sends nothing more.
func TestAPlanThatIsResumedTooLateSendsNothing(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		w.crash(t)
		time.Sleep(time.Hour)
		w.respond(t)
		if got := w.sent(); len(got) != 0 {
			t.Errorf("orders %q", got)
		}
		if last := w.last(t); last.state != "failed" {
			t.Errorf("%+v", last)
		}
		golden.Check(t, "", w.last(t).detail)
	})
}

// A plan that cannot be read, such as one of a later version, ends and says so. It blocks no cluster, its own neither.
func TestAPlanThatCannotBeReadEndsAndIsTold(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		for id, detail := range map[string]string{"plan-a": "not JSON", "plan-b": `{"v":2}`} {
			plan := Plan{ID: id, Intent: id, Cluster: "prod", Action: escalation.Disable, Started: time.Now(), Deadline: time.Now(), Detail: detail}
			storetest.SavePlan(t, w.store, plan.Summed())
		}
		w.want(t, "int-1", decision())
		w.respond(t)
		all := w.eventState(t)
		if got := w.states(t); got != "partly partly dispatched sealed" {
			t.Fatalf("told %+v", all)
		}
		golden.Check(t, "", all[1].detail)
	})
}

func TestNodesThatShareAnAgentAreToldOnce(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), nil}, func(t *testing.T, w *world) {
		w.nodes["vault-2"].agent, w.config.Site.Targets[0].Nodes[1].Agent = "001", "001"
		w.want(t, "int-1", decision())
		w.respond(t)
		if got := w.sent(); !slices.Equal(got, []string{"001"}) {
			t.Errorf("orders %q", got)
		}
	})
}

func TestRunWorksWhenWokenAndEndsWithItsContext(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		ctx, cancel := context.WithCancel(t.Context())
		r := New(w.config)
		ended := make(chan error)
		go func() { ended <- r.Run(ctx) }()
		synctest.Wait() // it has looked, and found nothing
		w.want(t, "int-1", decision())
		r.Wake()
		r.Wake()
		time.Sleep(time.Second)
		if got := w.states(t); got != "dispatched sealed" {
			t.Errorf("told %s", got)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

// Without a word from anybody the ledger is looked at every few seconds.
func TestRunFindsAnIntentThatNobodyWokeItFor(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- New(w.config).Run(ctx) }()
		synctest.Wait()
		w.want(t, "int-1", decision())
		time.Sleep(idleLook + time.Second)
		cancel()
		<-ended
		if got := w.states(t); got != "dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}

// A shutdown in the middle of a plan leaves it running; it is gone on with by whoever comes next.
func TestAShutdownLeavesThePlanToItsSuccessor(t *testing.T) {
	t.Parallel()
	in(t, []*agent{{delivery: "sent", obeys: true, after: 5 * time.Second}}, func(t *testing.T, w *world) {
		ctx, cancel := context.WithCancel(t.Context())
		w.want(t, "int-1", decision())
		ended := make(chan error)
		go func() { ended <- New(w.config).Run(ctx) }()
		time.Sleep(time.Second)
		cancel()
		begun := time.Now()
		if err := <-ended; err != nil || time.Since(begun) > time.Second {
			t.Errorf("ended with %v after %s", err, time.Since(begun))
		}
		if got := w.states(t); got != "dispatched" {
			t.Errorf("told %s", got)
		}
		w.respond(t)
		if got, orders := w.states(t), w.sent(); got != "dispatched sealed" || len(orders) != 1 {
			t.Errorf("told %s, orders %q", got, orders)
		}
	})
}

func TestAnAuthorityComesFromAnArmedDecisionOnly(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*escalation.Decision){
		"":             func(*escalation.Decision) {},
		"no decision":  func(d *escalation.Decision) { *d = escalation.Decision{} },
		"held":         func(d *escalation.Decision) { d.Held = []escalation.Held{{Guard: "halt"}} },
		"lowered":      func(d *escalation.Decision) { d.Action = escalation.Notify },
		"raised":       func(d *escalation.Decision) { d.Wanted = escalation.Watch },
		"only told":    func(d *escalation.Decision) { d.Action, d.Wanted = escalation.Notify, escalation.Notify },
		"another kind": func(d *escalation.Decision) { d.Action, d.Wanted = escalation.Revoke, escalation.Revoke },
	} {
		d := decision()
		change(&d)
		if _, err := Authorise(Intent{Action: escalation.Seal}, Trigger{Decision: d}, Target{}); (err == nil) != (name == "") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// vault-seal refuses what is older than what it has had, so the next plan has to be newer whatever became of the store.
func TestAfterTheStoreWasLostOrAnOldCopyPutBackTheClusterIsStillSealed(t *testing.T) {
	t.Parallel()
	for name, restore := range map[string]func(t *testing.T, w *world, dir string){
		"lost, or another manager goes on": func(*testing.T, *world, string) {},
		"an old copy": func(t *testing.T, w *world, dir string) {
			db, err := sql.Open("sqlite", w.path)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			if _, err := db.ExecContext(t.Context(), "VACUUM INTO ?", filepath.Join(dir, "state.db")); err != nil {
				t.Fatal(err)
			}
			if err := os.Chmod(filepath.Join(dir, "state.db"), 0o600); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "other")
			if err := os.Mkdir(dir, 0o700); err != nil {
				t.Fatal(err)
			}
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				w.config.Site.Budgets = sealsPerDay(9)
				sealAgain := func(id string) {
					t.Helper()
					time.Sleep(time.Second)
					w.change(func() { w.nodes["vault-1"].sealed = false }) // by the key holders
					w.want(t, id, decision())
					w.respond(t)
					if !w.nodes["vault-1"].sealed {
						t.Errorf("the %s plan does not seal: %+v", id, w.last(t))
					}
				}
				sealAgain("first")
				restore(t, w, dir)
				sealAgain("second")
				other, err := sqlite.Open(t.Context(), dir)
				if err != nil {
					t.Fatal(err)
				}
				defer other.Close()
				w.store, w.config.Store = other, other
				sealAgain("third")
			})
		})
	}
}
