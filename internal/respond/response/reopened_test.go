package response_test

import (
	"strings"
	"testing"
	"time"

	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Whoever has keys may unseal, and is told of. A key service that unseals at each start is no decision of anybody, so
// the cluster is sealed once more, whatever the budget is. A restart of the daemon changes nothing.
func TestANodeThatServesAgainIsToldAndSealedAgainOnlyAfterAKeyService(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*world)
		after  time.Duration
		told   string
		says   string
	}{
		"by its keys":              {nil, time.Minute, "dispatched sealed reopened", "does not seal it again"},
		"by a key service":         {func(w *world) { w.nodes["vault-1"].autoUnseal = true }, time.Minute, "dispatched sealed reopened dispatched sealed reopened", "for the second time"},
		"halted meanwhile":         {func(w *world) { w.nodes["vault-1"].autoUnseal, w.state.Halted = true, true }, time.Minute, "dispatched sealed reopened held", "the halt file exists"},
		"no longer armed":          {func(w *world) { w.nodes["vault-1"].autoUnseal, w.state.Armed = true, nil }, time.Minute, "dispatched sealed reopened held", "seal is no longer armed"},
		"more than 10 minutes ago": {nil, 11 * time.Minute, "dispatched sealed", "is sealed"},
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
					w.change(func() { w.nodes["vault-1"].sealed = false })
					_, end := w.run(t)
					time.Sleep(3 * IdleLook)
					end()
				}
				if got := w.states(t); got != c.told {
					t.Errorf("told %s", got)
				}
				if last := w.last(t); !strings.Contains(last.sentence, c.says) {
					t.Errorf("%+v", last)
				}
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
			node.sealed, node.autoUnseal = true, autoUnseal
			w.want(t, "int-1", decision())
			w.respond(t)
			time.Sleep(time.Second)
			node.sealed = false
			_, end := w.run(t)
			time.Sleep(3 * IdleLook)
			end()
			if got := w.states(t); got != want {
				t.Errorf("auto-unseal %t: told %s", autoUnseal, got)
			}
		})
	}
}

func TestAReleasedClusterIsNotSealedAgain(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		release := func(of string, refused bool) {
			t.Helper()
			r, err := New(w.config).Release(t.Context(), "prod", of, "alice")
			if err == nil {
				err = w.store.Commit(t.Context(), store.Commit{At: time.Now(), Entries: r.Entries, Events: r.Events})
			}
			if err != nil || r.Refused != refused {
				t.Fatalf("%s: %+v, %v", of, r, err)
			}
		}
		w.nodes["vault-1"].autoUnseal = true
		w.want(t, "int-1", decision())
		release("inc-1", true) // the seal is still to come
		w.respond(t)
		time.Sleep(time.Second)
		release("inc-2", true)
		release("inc-1", false)
		release("inc-1", false)
		w.change(func() { w.nodes["vault-1"].sealed = false })
		_, end := w.run(t)
		time.Sleep(3 * IdleLook)
		end()
		if got := w.states(t); got != "dispatched sealed released" {
			t.Errorf("told %s", got)
		}
	})
}
