package health

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

type fullStore struct {
	memoryStore
	full atomic.Bool
}

func (s *fullStore) KeepFaults(context.Context, []store.Fault) error {
	if s.full.Load() {
		return errors.New("database or disk is full")
	}
	return nil
}

// No alert comes, so only the monitor's own writes can find out.
func TestWazuhHearsOfAStoreThatCannotBeWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		kept, sent := new(fullStore), make(chan event.Event, 100)
		var away atomic.Bool
		m, scope := NewMonitor(t.Context(), kept, quiet()), scopeOf(func(*catalog.Report) {})
		scope.Publish = func(context.Context, event.Event) error { return errors.New("database or disk is full") }
		m.sendDirect = func(_ context.Context, _ config.Wazuh, e event.Event) error {
			if away.Load() {
				return errors.New("analysisd does not listen")
			}
			sent <- e
			return nil
		}
		m.Use(scope)
		go m.Run(t.Context())
		ids := make(map[string]bool)
		after := func(d time.Duration, over ...bool) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			var got []bool
			for len(sent) > 0 {
				e := <-sent
				if got = append(got, e.Fault.Over); e.Kind != event.KindFault || e.Fault.Code != string(catalog.StoreFailing) || ids[e.ID] {
					t.Errorf("%+v", e)
				}
				ids[e.ID] = true
			}
			if !slices.Equal(got, over) {
				t.Errorf("events that say over: %v, want %v", got, over)
			}
		}
		after(time.Hour)
		kept.full.Store(true)
		away.Store(true)
		after(2 * time.Minute)
		if got := codesOf(m.Current(t.Context())); !slices.Equal(got, []catalog.Code{catalog.StoreFailing}) {
			t.Errorf("status has %v", got)
		}
		away.Store(false)
		after(RefreshEvery, false)
		after(2*remindEvery+time.Minute, false, false)
		kept.full.Store(false)
		after(time.Minute, true)
		after(2 * remindEvery)
	})
}
