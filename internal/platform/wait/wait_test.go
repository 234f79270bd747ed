package wait

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestAWaitEndsWithItsTimeOrItsContext(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if !For(ctx, 2*time.Second) || time.Since(began) != 2*time.Second {
			t.Errorf("the time was over after %v", time.Since(began))
		}
		if For(ctx, time.Hour) || time.Since(began) != 3*time.Second {
			t.Errorf("the context ended, and that was seen after %v", time.Since(began))
		}
		if For(ctx, 0) {
			t.Error("a context that has ended lets nobody go on")
		}
	})
}

func TestASignalIsKeptForWhoIsBusyAndGivenOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		s := NewSignal()
		for range 3 {
			s.Give()
		}
		if !s.Within(t.Context(), time.Second) || time.Since(began) != 0 {
			t.Error("the signal that came before was lost")
		}
		if s.Within(t.Context(), time.Second) || time.Since(began) != time.Second {
			t.Error("three signals were more than one")
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if s.Within(ended, time.Hour) || time.Since(began) != time.Second {
			t.Error("who has to end waits")
		}
	})
}

func TestWorkGoesOnAfterItsTimeAndAtASignal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		s := NewSignal()
		ctx, cancel := context.WithCancel(t.Context())
		var at []time.Duration
		time.AfterFunc(15*time.Second, s.Give)
		s.Work(ctx, func(context.Context) time.Duration {
			at = append(at, time.Since(began))
			if len(at) == 4 {
				cancel()
			}
			return 10 * time.Second
		})
		if want := []time.Duration{0, 10 * time.Second, 15 * time.Second, 25 * time.Second}; !slices.Equal(at, want) {
			t.Errorf("steps at %v, want %v", at, want)
		}
	})
}

var errAway = errors.New("away")

func TestTriesAreSpacedApartUntilOneSucceeds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		var at, waits []time.Duration
		err := Pace{time.Second, 5 * time.Second}.Retry(t.Context(), func() error {
			if at = append(at, time.Since(began)); len(at) < 6 {
				return errAway
			}
			return nil
		}, func(err error, again time.Duration) {
			if !errors.Is(err, errAway) {
				t.Errorf("told of %v", err)
			}
			waits = append(waits, again/time.Second)
		})
		if err != nil || time.Since(began) != 17*time.Second || !slices.Equal(waits, []time.Duration{1, 2, 4, 5, 5}) {
			t.Errorf("%v after %v, with waits of %d seconds", err, time.Since(began), waits)
		}
	})
}

// Whoever has to end must know whether the last try was done: it is done again after the restart if it was not.
func TestWhatARetryIsWorthWhenItsContextEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for name, c := range map[string]struct{ said, want error }{"done": {nil, nil}, "not done": {errAway, errAway}} {
			ctx, cancel := context.WithCancel(t.Context())
			err := Pace{time.Second, time.Second}.Retry(ctx, func() error { cancel(); return c.said },
				func(error, time.Duration) { t.Errorf("%s: told of another try, and there is none", name) })
			if !errors.Is(err, c.want) {
				t.Errorf("%s: %v", name, err)
			}
			if err := (Pace{time.Second, time.Second}).Retry(ctx, func() error { t.Error("tried although it has to end"); return nil }, nil); !errors.Is(err, context.Canceled) {
				t.Errorf("%s: after the end %v", name, err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
		defer cancel()
		began := time.Now()
		err := Pace{time.Second, time.Minute}.Retry(ctx, func() error { return errAway }, func(error, time.Duration) {})
		if !errors.Is(err, errAway) || time.Since(began) != 1500*time.Millisecond {
			t.Errorf("%v after %v: a wait outlasts its context", err, time.Since(began))
		}
	})
}
