package response_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	. "custom-vault/internal/respond/response"
)

// run runs a responder until it is called to end.
func (w *world) run(t *testing.T) (r *Responder, end func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	r, ended := New(w.config), make(chan error)
	w.responder = r
	go func() { ended <- r.Run(ctx) }()
	return r, func() {
		t.Helper()
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

// One cluster's node and agent hang for as long as its plan may take. The other cluster is sealed at once.
func TestClustersAreSealedSideBySide(t *testing.T) {
	t.Parallel()
	in(t, []*agent{{hangs: true}}, func(t *testing.T, w *world) {
		w.nodes["vault-1"].hangs = true
		w.add("staging", "other", 2, obeys())
		w.want(t, "int-1", decision())
		_, end := w.run(t)
		time.Sleep(time.Second)
		w.wantOf(t, "staging", "002", "int-2", decision())
		time.Sleep(IdleLook + time.Second)
		if got := w.states(t); got != "dispatched dispatched sealed stuck" || !w.nodes["other-1"].sealed {
			t.Errorf("told %s", got)
		}
		time.Sleep(time.Minute)
		if got := w.states(t); got != "dispatched dispatched sealed stuck partly" {
			t.Errorf("told %s", got)
		}
		end()
	})
}

// A runner that hangs in the store does not go on; the others do.
func TestARunnerThatHangsShows(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.add("staging", "other", 2, sentInVain())
		w.want(t, "int-1", decision())
		w.wantOf(t, "staging", "002", "int-2", decision())
		release := make(chan struct{})
		w.config.Store = hanging{w.store, release}
		r, end := w.run(t)
		time.Sleep(50 * time.Second)
		now, progress := time.Now(), r.Progress()
		if at := progress["prod"]; now.Sub(at) < 49*time.Second {
			t.Errorf("the one that hangs went on at %s", at)
		}
		for _, cluster := range []string{"", "staging"} {
			if at, ok := progress[cluster]; !ok || now.Sub(at) > 10*time.Second {
				t.Errorf("runner %q last went on at %s", cluster, at)
			}
		}
		close(release)
		time.Sleep(time.Minute)
		if progress := r.Progress(); len(progress) != 1 {
			t.Errorf("without anything to do there are runners: %v", progress)
		}
		end()
	})
}

// hanging is a ledger that hangs when prod's plan is begun.
type hanging struct {
	Store
	release chan struct{}
}

func (h hanging) BeginPlan(ctx context.Context, plan Plan, budget escalation.Budget, events ...event.Message) (string, error) {
	if plan.Cluster == "prod" {
		<-h.release
	}
	return h.Store.BeginPlan(ctx, plan, budget, events...)
}

// The configuration is read anew while a plan runs whose agent is told again every two seconds. Under the new one no
// order leaves, and the event says why.
func TestAPlanThatAReloadInterruptsObeysTheNewConfiguration(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*world)
		says   string
	}{
		"observe":         {func(w *world) { w.state.Armed = nil }, "seal is not armed"},
		"observe only":    {func(w *world) { w.state.ObserveOnly = true }, "decide.observe_only is set"},
		"no budget":       {func(w *world) { w.state.SealBudget = -1 }, "no further seal of this cluster within 24 hours"},
		"no API":          {func(w *world) { w.config.Carrier = nil }, "no wazuh.api is configured"},
		"no such cluster": {func(w *world) { w.config.Targets = nil }, "the cluster is no longer in the configuration"},
		"agent moved":     {func(w *world) { w.state.Cluster = "" }, "is in no configured cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), notActive()}, func(t *testing.T, w *world) {
				w.want(t, "int-1", decision())
				_, end := w.run(t)
				time.Sleep(time.Second)
				w.change(func() { w.state.SealBudget = 0 }) // its own part is taken
				end()
				before := len(w.sent())
				c.change(w)
				_, end = w.run(t)
				time.Sleep(30 * time.Second)
				end()
				if got := w.sent(); len(got) != before {
					t.Errorf("orders %q, %d of them before", got, before)
				}
				if last := w.last(t); last.state != "partly" || !strings.Contains(last.detail, c.says) || !strings.Contains(last.sentence, "Seal by hand: vault-2") {
					t.Errorf("%+v", last)
				}
			})
		})
	}
}

// Under the new configuration the plan goes on for the nodes that the cluster has now.
func TestAnInterruptedPlanGoesOnForTheNodesOfNow(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys(), notActive(), notActive()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		_, end := w.run(t)
		time.Sleep(time.Second)
		end()
		nodes := w.config.Targets[0].Nodes
		w.nodes["vault-4"], w.agents["004"] = &node{cluster: "prod", agent: "004"}, obeys()
		w.nodes["vault-2"].agent, w.agents["005"] = "005", obeys()
		w.config.Targets = []Target{{Name: "prod", Nodes: []TargetNode{nodes[0], {"vault-2", "005"}, {"vault-4", "004"}}}}
		w.respond(t)
		if got := w.sent(); !slices.Equal(got, []string{"001,002,003", "004,005"}) {
			t.Errorf("orders %q", got)
		}
		want := "vault-1: sealed; vault-2: sealed; vault-4: sealed; vault-3: no longer in the configuration"
		if last := w.last(t); last.state != "sealed" || last.nodes != want {
			t.Errorf("%+v", last)
		}
	})
}

// An order that is on its way when the daemon ends is answered, or counts as one that may have arrived. Either way its
// successor does not send it at once again.
func TestAnOrderOnItsWayIsNotRepeatedAfterARestart(t *testing.T) {
	t.Parallel()
	for _, takes := range []time.Duration{time.Second, time.Hour} {
		t.Run(takes.String(), func(t *testing.T) {
			t.Parallel()
			slow := &agent{delivery: "sent", obeys: true, after: 5 * time.Second, takes: takes}
			in(t, []*agent{slow}, func(t *testing.T, w *world) {
				if takes > time.Minute {
					time.AfterFunc(8*time.Second, func() { w.seal("001") }) // it had arrived
				}
				w.want(t, "int-1", decision())
				_, end := w.run(t)
				time.Sleep(500 * time.Millisecond)
				begun := time.Now()
				end()
				if took := time.Since(begun); took > LeaveTime {
					t.Errorf("it took %s to end", took)
				}
				w.respond(t)
				if last := w.last(t); last.state != "sealed" || len(w.asked) != 1 {
					t.Errorf("%d orders, told %+v", len(w.asked), last)
				}
			})
		})
	}
}

func TestAStoreThatCannotBeReadIsWaitedFor(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		failing := &mortal{Store: w.store}
		w.config.Store = failing
		_, end := w.run(t)
		synctest.Wait()
		failing.recover()
		time.Sleep(IdleLook + time.Second)
		end()
		if got := w.states(t); got != "dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}
