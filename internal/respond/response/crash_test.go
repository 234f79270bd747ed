package response_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	. "custom-vault/internal/respond/response"
)

// errCrash is where a process ended.
var errCrash = errors.New("the process ends here")

// mortal is a ledger whose process ends at a call: before it was done, or after.
type mortal struct {
	Store
	dies  int // at which call
	after bool

	mu    sync.Mutex
	calls int
}

func (m *mortal) call(f func() error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calls++
	switch {
	case m.calls > m.dies, m.calls == m.dies && !m.after:
		return errCrash
	}
	err := f()
	if m.calls == m.dies {
		return errCrash
	}
	return err
}

func (m *mortal) recover() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dies = 1 << 30
}

func (m *mortal) Lanes(ctx context.Context) (lanes []Lane, err error) {
	err = m.call(func() (err error) { lanes, err = m.Store.Lanes(ctx); return })
	return
}

func (m *mortal) NextIntent(ctx context.Context, lane Lane) (n Intent, ok bool, err error) {
	err = m.call(func() (err error) { n, ok, err = m.Store.NextIntent(ctx, lane); return })
	return
}

func (m *mortal) DropIntent(ctx context.Context, id, reason string, at time.Time, events ...event.Message) error {
	return m.call(func() error { return m.Store.DropIntent(ctx, id, reason, at, events...) })
}

func (m *mortal) BeginPlan(ctx context.Context, plan Plan, budget escalation.Budget, events ...event.Message) (refusal string, err error) {
	err = m.call(func() (err error) { refusal, err = m.Store.BeginPlan(ctx, plan, budget, events...); return })
	return
}

func (m *mortal) SavePlan(ctx context.Context, plan Plan, at time.Time, events ...event.Message) error {
	return m.call(func() error { return m.Store.SavePlan(ctx, plan, at, events...) })
}

func (m *mortal) NextFence(ctx context.Context, now time.Time) (fence int64, err error) {
	err = m.call(func() (err error) { fence, err = m.Store.NextFence(ctx, now); return })
	return
}

func (m *mortal) ClosedPlans(ctx context.Context, since time.Time) (plans []Plan, err error) {
	err = m.call(func() (err error) { plans, err = m.Store.ClosedPlans(ctx, since); return })
	return
}

func (m *mortal) Reopen(ctx context.Context, plan string, at time.Time, entry ledger.Entry, again []Intent, events ...event.Message) error {
	return m.call(func() error { return m.Store.Reopen(ctx, plan, at, entry, again, events...) })
}

func (m *mortal) RunningPlans(ctx context.Context, lane Lane) (plans []Plan, err error) {
	err = m.call(func() (err error) { plans, err = m.Store.RunningPlans(ctx, lane); return })
	return
}

// crash runs a responder that dies right after the call of the ledger behind so many.
func (w *world) crash(t *testing.T, calls int) {
	t.Helper()
	w.die(t, calls+1, true)
}

// die reports whether the responder lived long enough to die.
func (w *world) die(t *testing.T, dies int, after bool) bool {
	t.Helper()
	cfg := w.config
	cfg.Store = &mortal{Store: w.store, dies: dies, after: after}
	r := New(cfg)
	for {
		worked, err := step(t.Context(), r)
		switch {
		case errors.Is(err, errCrash):
			return true
		case err != nil:
			t.Fatal(err)
		case !worked:
			return false
		}
	}
}

// Wherever the process ends, before or after any call of the ledger, its successor carries the intents through: none
// gets a second plan, none is lost, and each outcome is told once.
func TestACrashAtAnyPointNeitherDoublesNorLosesAPlan(t *testing.T) {
	t.Parallel()
	for _, after := range []bool{false, true} {
		died := true
		for dies := 1; died; dies++ {
			name := fmt.Sprintf("call %d, done %t", dies, after)
			in(t, []*agent{obeys(), {delivery: "sent", obeys: true, from: 2}}, func(t *testing.T, w *world) {
				w.config.Budgets = sealsPerDay(1)
				w.want(t, "int-1", decision())
				w.want(t, "int-2", decision()) // finds the budget used up
				died = w.die(t, dies, after)
				w.respond(t)
				if got := w.states(t); got != "dispatched sealed held" {
					t.Errorf("%s: told %s", name, got)
				}
				if orders := strings.Split(strings.Join(w.sent(), ","), ","); len(orders) < 3 || len(orders) > 5 {
					t.Errorf("%s: orders %q", name, orders)
				}
				for _, n := range w.nodes {
					if !n.sealed {
						t.Errorf("%s: a node serves", name)
					}
				}
			})
			if dies > 50 {
				t.Fatal("it never lives to the end")
			}
		}
	}
}

// The ledger may fail for a while; what was begun is gone on with when it is back.
func TestAFaultOfTheLedgerIsWaitedFor(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.want(t, "int-1", decision())
		ctx, cancel := context.WithCancel(t.Context())
		cfg := w.config
		failing := &mortal{Store: w.store, dies: 3, after: true} // BeginPlan is done, and reported as failed
		cfg.Store = failing
		ended := make(chan error)
		go func() { ended <- New(cfg).Run(ctx) }()
		time.Sleep(IdleLook / 2)
		failing.recover()
		time.Sleep(IdleLook)
		cancel()
		<-ended
		if got := w.states(t); got != "dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}
