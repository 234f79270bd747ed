package responder_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
)

var errStore = errors.New("the disk is gone")

// mortal is a store that fails from a write on: before that is done, or after.
type mortal struct {
	Store
	dies, writes atomic.Int64
	after        bool
	unreadable   atomic.Bool
}

func (w *world) failsAt(write int64, after bool) *mortal {
	m := &mortal{Store: w.store, after: after}
	m.dies.Store(write)
	w.config.Store = m
	return m
}

func (m *mortal) recover() {
	m.dies.Store(1 << 30)
	m.unreadable.Store(false)
}

func (m *mortal) SaveGoals(ctx context.Context, c Change) error {
	n, dies := m.writes.Add(1), m.dies.Load()
	if n < dies {
		return m.Store.SaveGoals(ctx, c)
	}
	if n == dies && m.after {
		return errors.Join(m.Store.SaveGoals(ctx, c), errStore)
	}
	return errStore
}

func (m *mortal) Goals(ctx context.Context, since time.Time) (Restored, error) {
	if m.unreadable.Load() {
		return Restored{}, errStore
	}
	return m.Store.Goals(ctx, since)
}

// crash ends a responder when its goals have begun, before any order.
func (w *world) crash(t *testing.T) {
	t.Helper()
	w.change(func() { w.nodes["vault-1"].hangs = true })
	_, end := w.run(t)
	time.Sleep(time.Millisecond)
	end()
	w.nodes["vault-1"].hangs = false
}

// Wherever the process ends, its successor carries the intent through. It gets no second plan, its end is told once, and
// its seal costs the budget.
func TestACrashAtAnyWriteNeitherDoublesNorLosesAGoal(t *testing.T) {
	t.Parallel()
	for _, after := range []bool{false, true} {
		for dies, died := int64(1), true; died; dies++ {
			name := fmt.Sprintf("write %d, done %t", dies, after)
			in(t, []*agent{obeys(), {delivery: "sent", obeys: true, from: 2}}, func(t *testing.T, w *world) {
				w.want(t, "int-1", decision())
				failing := w.failsAt(dies, after)
				_, end := w.run(t)
				time.Sleep(2500 * time.Millisecond)
				end()
				died, w.config.Store = failing.writes.Load() >= dies, w.store
				w.respond(t)
				if !w.nodes["vault-1"].sealed || !w.nodes["vault-2"].sealed {
					t.Errorf("%s: a node serves", name)
				}
				w.want(t, "int-2", decision())
				w.respond(t)
				if got := w.states(t); got != "dispatched sealed held" {
					t.Errorf("%s: told %s", name, got)
				}
			})
		}
	}
}

func TestARuleWaitsForTheStore(t *testing.T) {
	t.Parallel()
	for _, unreadable := range []bool{false, true} {
		in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
			w.want(t, "int-1", decision())
			failing := w.failsAt(1, true) // the first write is done, and reported as failed
			failing.unreadable.Store(unreadable)
			_, end := w.run(t)
			time.Sleep(2 * time.Second)
			if len(w.sent()) != 0 {
				t.Errorf("orders %q have left that are not stored", w.sent())
			}
			failing.recover()
			time.Sleep(2 * idleLook)
			end()
			if got := w.states(t); got != "dispatched sealed" {
				t.Errorf("unreadable %t: told %s", unreadable, got)
			}
		})
	}
}

// It is written down when the store is back: after a reload from memory, and after a restart from the spool file.
func TestAPersonSealsWithoutTheStore(t *testing.T) {
	t.Parallel()
	for _, memory := range []*Memory{new(Memory), nil} {
		in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
			failing := w.failsAt(1, false)
			if w.config.Memory = memory; memory == nil {
				w.config.Spool = filepath.Join(filepath.Dir(w.path), "spool")
			}
			r, end := w.run(t)
			intent, err := NewCommanded(byAlice(escalation.Seal), Trigger{Plan: "plan-1"}, time.Now())
			if err := errors.Join(err, r.Order(t.Context(), intent)); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			if s, _, err := r.Standing(t.Context(), "plan-1"); err != nil || s.Ending != Met || !s.Unstored || w.states(t) != "" {
				t.Errorf("%+v, %v; told %s", s, err, w.states(t))
			}
			end()
			failing.recover()
			_, end = w.run(t)
			time.Sleep(2 * time.Second)
			end()
			if s, _, err := w.store.Ordered(t.Context(), "plan-1"); err != nil || s.State != PlanClosed || w.states(t) != "dispatched sealed" {
				t.Errorf("stored: %+v, %v; told %s", s, err, w.states(t))
			}
			if _, err := os.Stat(w.config.Spool); err == nil {
				t.Error("the spool file is still there")
			}
		})
	}
}

// Others may write the folder of the spool file.
func TestOnlyAPrivateSpoolFileOfAKnownVersionIsTakenUp(t *testing.T) {
	t.Parallel()
	const file = `{"v":%d,"change":{"At":"2000-01-01T00:00:00Z","Entries":[{"kind":"proved","at":"2000-01-01T00:00:00Z","text":"x"}]}}`
	for _, c := range []struct {
		version int
		mode    os.FileMode
		taken   bool
	}{{1, 0o600, true}, {2, 0o600, false}, {1, 0o660, false}} {
		in(t, nil, func(t *testing.T, w *world) {
			w.config.Spool = filepath.Join(filepath.Dir(w.path), "spool")
			if err := errors.Join(os.WriteFile(w.config.Spool, fmt.Appendf(nil, file, c.version), 0o600), os.Chmod(w.config.Spool, c.mode)); err != nil {
				t.Fatal(err)
			}
			w.respond(t)
			if _, taken, err := w.store.LastEntry(t.Context(), ledger.Proved); err != nil || taken != c.taken {
				t.Errorf("%+v: taken %t, %v", c, taken, err)
			}
		})
	}
}

func TestOnlyAnObservedSealCostsBudget(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first  *agent
		sealed bool // by somebody else, before
		second string
	}{
		"sealed before":        {obeys(), true, "sealed"},
		"ordered, and in vain": {sentInVain(), false, "sealed"},
		"sealed by us":         {obeys(), false, "held"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{c.first}, func(t *testing.T, w *world) {
				w.nodes["vault-1"].sealed = c.sealed
				w.want(t, "int-1", decision())
				w.respond(t)
				if first := w.last(t); strings.Contains(first.sentence, SealedElsewhere) != c.sealed {
					t.Errorf("%+v", first)
				}
				w.change(func() { w.nodes["vault-1"].sealed, w.agents["001"] = false, obeys() })
				w.want(t, "int-2", decision())
				w.respond(t)
				if got := w.last(t); got.state != c.second {
					t.Errorf("the second attack: %+v", got)
				}
			})
		})
	}
}

func TestASealOutlastsAnOutageOfTheAPIAsLongAsItsEvidenceCounts(t *testing.T) {
	t.Parallel()
	for outage, want := range map[time.Duration]string{75 * time.Second: "dispatched stuck sealed", 16 * time.Minute: "dispatched stuck failed"} {
		in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
			w.config.Site.StaleAfter, w.down = 15*time.Minute, errors.New("429")
			time.AfterFunc(outage, func() { w.change(func() { w.down = nil }) })
			w.want(t, "int-1", decision())
			began := time.Now()
			w.respond(t)
			if got, took := w.states(t), time.Since(began); got != want || took > min(outage, 15*time.Minute)+5*time.Second {
				t.Errorf("away for %s: told %s after %s", outage, got, took)
			}
		})
	}
}
