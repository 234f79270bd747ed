package responder_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
	"custom-vault/test/golden"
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
		time.Sleep(idleLook + time.Second)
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

// The configuration is read anew while a plan runs whose agent is told again every two seconds. Under the new one no
// order leaves, and the event says why.
func TestAPlanThatAReloadInterruptsObeysTheNewConfiguration(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*world){
		"observe":         func(w *world) { w.state.Armed = nil },
		"observe only":    func(w *world) { w.state.ObserveOnly = true },
		"no API":          func(w *world) { w.config.Site.NoCarrier = true },
		"no such cluster": func(w *world) { w.config.Site.Targets = nil },
		"agent moved":     func(w *world) { w.state.Cluster = "" },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), notActive()}, func(t *testing.T, w *world) {
				w.want(t, "int-1", decision())
				_, end := w.run(t)
				time.Sleep(time.Second)
				end()
				before := len(w.sent())
				change(w)
				_, end = w.run(t)
				time.Sleep(30 * time.Second)
				end()
				if got := w.sent(); len(got) != before {
					t.Errorf("orders %q, %d of them before", got, before)
				}
				last := w.last(t)
				if last.state != "partly" || !strings.Contains(last.sentence, "vault-2: ") {
					t.Errorf("%+v", last)
				}
				golden.Check(t, "", last.detail)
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
		nodes := w.config.Site.Targets[0].Nodes
		w.nodes["vault-4"], w.agents["004"] = &node{cluster: "prod", agent: "004"}, obeys()
		w.nodes["vault-2"].agent, w.agents["005"] = "005", obeys()
		w.config.Site.Targets = []Target{{Name: "prod", Nodes: []TargetNode{nodes[0], {Name: "vault-2", Agent: "005"}, {Name: "vault-4", Agent: "004"}}}}
		w.respond(t)
		if got := w.sent(); !slices.Equal(got, []string{"001,002,003", "004,005"}) {
			t.Errorf("orders %q", got)
		}
		last := w.last(t)
		if last.state != "sealed" || !strings.HasPrefix(last.nodes, "vault-1: sealed; vault-2: sealed; vault-4: sealed; vault-3: ") {
			t.Errorf("%+v", last)
		}
		golden.Check(t, "", last.nodes)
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
				if took := time.Since(begun); took > 2*time.Second {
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
