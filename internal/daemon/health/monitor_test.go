package health

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

type memoryStore struct{ faults []store.Fault }

func (s *memoryStore) Faults(context.Context) ([]store.Fault, error) { return s.faults, nil }

func (s *memoryStore) KeepFaults(_ context.Context, faults []store.Fault) error {
	s.faults = faults
	return nil
}

func quiet() *logrus.Logger { return &logrus.Logger{} }

func scopeOf(report func(*catalog.Report)) Scope {
	return Scope{Report: func(_ context.Context, r *catalog.Report) { report(r) }, Inspect: func(context.Context, time.Duration) {}}
}

func codesOf(faults []Fault) (codes []catalog.Code) {
	for _, f := range faults {
		codes = append(codes, f.Code)
	}
	return codes
}

func TestAStoredFaultStaysUntilItsComponentCanTell(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		since := time.Now().Add(-time.Hour)
		kept := &memoryStore{[]store.Fault{
			{Code: "vault-unreachable", Of: "prod", Since: since, Shown: true}, {Code: "hook-silent", Since: since, Shown: true},
			{Code: "worker-stuck", Of: "line", Since: since, Shown: true}, {Code: "of an older release"},
		}}
		m := NewMonitor(t.Context(), kept, quiet())
		if got := m.Current(t.Context()); len(got) != 3 {
			t.Errorf("before any component runs: %+v", got)
		}
		check := func(report func(*catalog.Report), waited time.Duration, want ...catalog.Code) {
			t.Helper()
			m.Use(scopeOf(report))
			began, got := time.Now(), m.Current(t.Context())
			if !slices.Equal(codesOf(got), want) || time.Since(began) != waited || len(kept.faults) != len(want) || want != nil && !got[0].Since.Equal(since) {
				t.Errorf("after %s: %+v, stored %+v, want %s", time.Since(began), got, kept.faults, want)
			}
		}
		hook := func(r *catalog.Report) { r.Undecided(catalog.Any, catalog.HookSilent) }
		check(func(r *catalog.Report) { hook(r); r.Checking("prod", catalog.VaultUnreachable) }, AnswerWithin, catalog.VaultUnreachable, catalog.HookSilent)
		check(func(r *catalog.Report) { // confirmed: nothing to wait for
			hook(r)
			r.Checking("prod", catalog.VaultUnreachable)
			r.Add(catalog.VaultUnreachable, "prod", "away")
		}, 0, catalog.VaultUnreachable, catalog.HookSilent)
		check(func(r *catalog.Report) { hook(r); r.Checking("test", catalog.VaultUnreachable) }, 0, catalog.HookSilent)
		check(func(r *catalog.Report) { r.Awaited = r.Now.Sub(r.Loaded) < time.Second }, time.Second)
	})
}

// Set is the one line that reports a fault; the catalog has all else.
func TestAFaultThatLastsIsPublishedOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, scope := NewMonitor(t.Context(), new(memoryStore), quiet()), scopeOf(func(*catalog.Report) {})
		var tries []event.Event
		scope.Publish = func(_ context.Context, e event.Event) error {
			if tries = append(tries, e); len(tries) == 1 {
				return errors.New("disk full")
			}
			return nil
		}
		m.Use(scope)
		m.Set(catalog.NotListening, "metrics", "the metrics does not answer", errors.New("the port is taken"))
		ctx, end := context.WithTimeout(t.Context(), time.Hour)
		defer end()
		m.Run(ctx)
		if len(tries) != 2 || tries[1].Fault.Code != "not-listening" || len(m.Faults()) != 1 {
			t.Errorf("events %+v, faults %+v", tries, m.Faults())
		}
		if m.Set(catalog.NotListening, "metrics", "", nil); len(m.Current(t.Context())) > 0 {
			t.Error("the fault does not end")
		}
	})
}

func TestOnlyAWorkerThatHangsStarvesTheWatchdog(t *testing.T) {
	t.Parallel()
	for _, hangs := range []string{"", "pipeline", "publisher", "responder"} {
		synctest.Test(t, func(t *testing.T) {
			var w Watchdog
			began := time.Now()
			w.Watch([]Worker{{Name: "pipeline", Within: time.Minute}, {Name: "publisher", Within: time.Minute}}, func() []Worker {
				return []Worker{{Name: "responder", Last: map[bool]time.Time{true: began, false: time.Now()}[hangs == "responder"], Within: time.Minute}}
			})
			ctx, end := context.WithTimeout(t.Context(), 2*time.Minute+time.Second)
			defer end()
			// A refresh that hangs all the while changes nothing.
			m := NewMonitor(ctx, new(memoryStore), quiet())
			m.Use(scopeOf(func(*catalog.Report) { <-ctx.Done() }))
			go m.Run(ctx)
			fed := 0
			w.Feed(ctx, 20*time.Second, func() error {
				fed++
				for _, name := range []string{"pipeline", "publisher"} {
					if name != hangs {
						w.Beat(name)
					}
				}
				return nil
			}, quiet())
			r := &catalog.Report{Now: time.Now()}
			if w.Report(r); hangs == "" && (fed != 6 || len(r.Found) > 0) || hangs != "" && (fed != 3 || !r.Has(catalog.WorkerStuck, hangs)) {
				t.Errorf("%q hangs: fed %d times, %+v", hangs, fed, r.Found)
			}
		})
	}
}
