package responder_test

import (
	"testing"
	"time"

	. "custom-vault/internal/respond/response"

	"custom-vault/test/golden"
)

// Whoever has keys may unseal, and is told of. A key service that unseals at each start is no decision of anybody, so
// the cluster is sealed once more, whatever the budget is. A restart of the daemon changes nothing.
func TestANodeThatServesAgainIsToldAndSealedAgainOnlyAfterAKeyService(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*world)
		after  time.Duration
		told   string
	}{
		"by its keys":      {nil, time.Minute, "dispatched sealed reopened"},
		"by recovery keys": {func(w *world) { w.nodes["vault-1"].autoUnseal = true }, time.Minute, "dispatched sealed reopened"},
		"by a key service": {func(w *world) { w.nodes["vault-1"].autoUnseal = true }, time.Minute,
			"dispatched sealed reopened dispatched sealed reopened"},
		"halted meanwhile": {func(w *world) { w.nodes["vault-1"].autoUnseal, w.state.Halted = true, true }, time.Minute,
			"dispatched sealed reopened held"},
		"no longer armed": {func(w *world) { w.nodes["vault-1"].autoUnseal, w.state.Armed = true, nil }, time.Minute,
			"dispatched sealed reopened held"},
		"more than 10 minutes ago": {nil, 11 * time.Minute, "dispatched sealed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), obeys()}, func(t *testing.T, w *world) {
				w.want(t, "int-1", decision())
				w.respond(t)
				if c.change != nil {
					w.change(func() { c.change(w) })
				}
				time.Sleep(c.after)
				for range 3 { // it is unsealed, and the daemon restarted
					if w.nodes["vault-1"].sealed = false; name != "by recovery keys" {
						w.nodes["vault-1"].restarted = time.Now()
					}
					_, end := w.run(t)
					time.Sleep(3 * idleLook)
					end()
				}
				if got := w.states(t); got != c.told {
					t.Errorf("told %s", got)
				}
				golden.Check(t, "", w.last(t).sentence)
			})
		})
	}
}

// With auto-unseal a node is sealed for a moment at each start. A plan that meets it then sends no order.
func TestANodeThatWasOnlyStartingIsSealedWhenItServes(t *testing.T) {
	t.Parallel()
	for autoUnseal, want := range map[bool]string{true: "dispatched sealed reopened dispatched sealed", false: "dispatched sealed"} {
		in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
			node := w.nodes["vault-1"]
			node.sealed, node.autoUnseal, node.restarted = true, autoUnseal, time.Now()
			w.want(t, "int-1", decision())
			w.respond(t)
			time.Sleep(time.Second)
			node.sealed = false
			_, end := w.run(t)
			time.Sleep(3 * idleLook)
			end()
			if got := w.states(t); got != want {
				t.Errorf("auto-unseal %t: told %s", autoUnseal, got)
			}
		})
	}
}

func TestAReleasedClusterIsNotSealedAgain(t *testing.T) {
	t.Parallel()
	in(t, []*agent{{delivery: Sent, obeys: true, after: time.Second}}, func(t *testing.T, w *world) {
		node := w.nodes["vault-1"]
		node.autoUnseal = true
		w.want(t, "int-1", decision())
		r, end := w.run(t)
		release := func(of string, refused bool) {
			t.Helper()
			if why, err := r.Release(t.Context(), Released{Cluster: "prod", Of: of, By: "alice"}); err != nil || (why != "") != refused {
				t.Errorf("%s: %q, %v", of, why, err)
			}
		}
		release("inc-1", true) // the seal is still to come
		time.Sleep(2 * time.Second)
		release("inc-2", true)
		release("inc-1", false)
		release("inc-1", false)
		end()
		node.sealed, node.restarted = false, time.Now()
		_, end = w.run(t)
		time.Sleep(3 * idleLook)
		end()
		if got := w.states(t); got != "dispatched sealed released" {
			t.Errorf("told %s", got)
		}
	})
}
