package responder_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
)

func TestNoOrderLeavesOnceTheLeaseIsOver(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		over := errors.New("another manager may have taken over")
		w.config.Fence = time.Now().Add(time.Hour).UnixMilli()
		w.config.MayAct = func() (err error) { w.change(func() { err = over }); return err }
		w.want(t, "int-1", decision())
		_, end := w.run(t)
		defer end()
		if time.Sleep(10 * time.Second); len(w.sent()) > 0 {
			t.Fatalf("orders %q", w.sent())
		}
		w.change(func() { over = nil })
		time.Sleep(10 * time.Second)
		w.change(func() {
			if fence := w.agents["001"].last.Fence; fence <= w.config.Fence {
				t.Errorf("the order has the fencing number %d, and the lease %d", fence, w.config.Fence)
			}
		})
	})
}

func TestTheLeaderAdoptsOnceWhatAPersonDidWithoutTheStore(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		failing := w.failsAt(1, false)
		w.config.Spool = filepath.Join(filepath.Dir(w.path), "spool")
		alone, end := w.run(t)
		intent, err := NewCommanded(byAlice(escalation.Seal), Trigger{Plan: "plan-1"}, time.Now())
		err = errors.Join(err, alone.Order(t.Context(), intent))
		time.Sleep(time.Second)
		end()
		spool, unread := os.ReadFile(w.config.Spool)
		if err := errors.Join(err, unread); err != nil {
			t.Fatal(err)
		}
		failing.recover()
		w.config.Spool = ""
		leader, end := w.run(t)
		defer end()
		for range 2 {
			if err := leader.Adopt(t.Context(), spool, w.store.Issued); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		if s, _, err := w.store.Ordered(t.Context(), "plan-1"); err != nil || s.State != PlanClosed || w.states(t) != "dispatched sealed" || len(w.sent()) != 1 {
			t.Errorf("stored: %+v, %v; told %s; orders %q", s, err, w.states(t), w.sent())
		}
		if err := leader.Adopt(t.Context(), []byte(`{"v":2}`), w.store.Issued); !errors.Is(err, ErrSpool) {
			t.Errorf("a newer spool: %v", err)
		}
	})
}
