package publish

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/event"
)

// receiver is a Bundler that tells of up to together events in one message, and answers as say does.
type receiver struct {
	*wire
	together  int
	notBefore time.Time
	say       func(n int, ids []string) error // n counts the attempts; nil: it takes everything
	tries     int
	messages  [][]string
}

func (r *receiver) Bundle(rows []event.Row) []Bundle {
	var bundles []Bundle
	for part := range slices.Chunk(rows, max(1, r.together)) {
		bundles = append(bundles, Bundle{Rows: part, NotBefore: r.notBefore, Send: func(context.Context) error {
			r.tries++
			if r.say != nil {
				if err := r.say(r.tries, idsOf(part)); err != nil {
					return err
				}
			}
			r.messages = append(r.messages, idsOf(part))
			return nil
		}})
	}
	return bundles
}

// telling runs a publisher for a receiver until the time is over.
func telling(t *testing.T, cfg Config, m *memory, r *receiver, during time.Duration) {
	t.Helper()
	p, err := NewAcknowledged(cfg, m, r)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), during)
	defer cancel()
	if err := p.Run(ctx); err != nil {
		t.Error(err)
	}
}

func TestWhatIsAcknowledgedNeedsNoEcho(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r, counters := newMemory(t), &receiver{wire: new(wire), together: 2}, newCounters()
		ids := m.add(3)
		telling(t, Config{Report: counters.report}, m, r, time.Second)
		if want := [][]string{ids[:2], ids[2:]}; !slices.EqualFunc(r.messages, want, slices.Equal) {
			t.Errorf("sent %q, want %q", r.messages, want)
		}
		wantStates(t, m, map[string]int{"seen": 3})
		if c := counters.counts(); c.Sent != 3 || m.writesSoFar() != 1 {
			t.Errorf("%d writes, counts %+v", m.writesSoFar(), c)
		}
	})
}

// A crash is the same: the outbox does not know that the events have arrived.
func TestWhatTheOutboxDoesNotKnowAsArrivedIsSentAgainAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r := newMemory(t), &receiver{wire: new(wire)}
		ids := m.add(2)
		m.fails["MarkArrived"] = 1
		telling(t, Config{}, m, r, time.Second)
		if got := slices.Concat(r.messages...); !slices.Equal(got, slices.Concat(ids, ids)) {
			t.Errorf("sent %q", got)
		}
		wantStates(t, m, map[string]int{"seen": 2})
	})
}

func TestAReceiverThatIsAwayGetsEverythingLaterInOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r, counters := newMemory(t), &receiver{wire: new(wire)}, newCounters()
		ids := m.add(3)
		r.say = func(n int, _ []string) error {
			if n > 1 && n < 5 {
				return errAway
			}
			return nil
		}
		telling(t, Config{Report: counters.report}, m, r, time.Minute)
		if got := slices.Concat(r.messages...); !slices.Equal(got, ids) {
			t.Errorf("sent %q", got)
		}
		if c := counters.counts(); c.Refusals != 3 || c.Away != nil {
			t.Errorf("counts %+v", c)
		}
	})
}

func TestWhatOnlyOneMessageMeetsDelaysNoOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r, counters := newMemory(t), &receiver{wire: new(wire)}, newCounters()
		ids := m.add(4)
		r.say = func(_ int, about []string) error {
			switch about[0] {
			case ids[0]:
				return &AsideError{errors.New("500")}
			case ids[1]:
				return &event.LossError{Loss: event.LossRefused, Err: errors.New("400")}
			}
			return nil
		}
		telling(t, Config{Most: 10, GiveUpAfter: time.Hour, Report: counters.report}, m, r, 2*time.Hour)
		if got := slices.Concat(r.messages...); !slices.Equal(got, ids[2:]) {
			t.Errorf("sent %q", got)
		}
		wantStates(t, m, map[string]int{"seen": 2, "fault": 2})
		if c := counters.counts(); c.Refusals < 2 || c.Faults[event.LossRefused] != 1 {
			t.Errorf("counts %+v", c)
		}
	})
}

func TestADeadReceiverCostsNoMoreThanItsQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r := newMemory(t), &receiver{wire: &wire{refuse: errAway, away: true}}
		m.add(30)
		cfg := Config{Most: 10, GiveUpAfter: time.Hour}
		telling(t, cfg, m, r, time.Minute)
		wantStates(t, m, map[string]int{"pending": 10, "fault": 20})
		telling(t, cfg, m, r, 2*time.Hour)
		wantStates(t, m, map[string]int{"fault": 30})
		if r.tries != 0 {
			t.Errorf("%d events were sent, though the receiver was not ready", r.tries)
		}
	})
}

// A pace of one message a minute is no reason to restart the daemon.
func TestWhoWaitsForHisPaceShowsThatHeGoesOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r := newMemory(t), &receiver{wire: new(wire)}
		ids := m.add(3)
		last, longest := time.Now(), time.Duration(0)
		telling(t, Config{PerSecond: 1.0 / 60, Burst: 1, Report: func(any) {
			longest, last = max(longest, time.Since(last)), time.Now()
		}}, m, r, 5*time.Minute)
		if got := slices.Concat(r.messages...); !slices.Equal(got, ids) || longest > beatEvery {
			t.Errorf("sent %q, silent for %s", got, longest)
		}
	})
}

func TestGatheredEventsKeepNoOthersOutOfTheBatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r := newMemory(t), &receiver{wire: new(wire), together: 10, notBefore: time.Now().Add(time.Hour)}
		m.add(13)
		telling(t, Config{Batch: 10}, m, r, time.Minute)
		wantStates(t, m, map[string]int{"seen": 10, "pending": 3})
	})
}

func TestAReceiverThatFailsAtEverythingChangesNoOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r, mended := newMemory(t), &receiver{wire: new(wire)}, time.Now().Add(5*time.Minute)
		ids := m.add(12)
		r.say = func(int, []string) error {
			if time.Now().Before(mended) {
				return &AsideError{errors.New("500")}
			}
			return nil
		}
		telling(t, Config{}, m, r, 5*time.Minute+10*time.Second)
		if got := slices.Concat(r.messages...); !slices.Equal(got, ids) {
			t.Errorf("sent %q, want %q", got, ids)
		}
	})
}

func TestAHeldBundleLeavesAtItsTimeAndNotAtTheNextPoll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, r := newMemory(t), &receiver{wire: new(wire), together: 10, notBefore: time.Now().Add(5 * time.Second)}
		m.add(3)
		var sent time.Time
		r.say = func(int, []string) error {
			sent = time.Now()
			return nil
		}
		telling(t, Config{Poll: time.Hour}, m, r, time.Minute)
		if !sent.Equal(r.notBefore) || len(r.messages) != 1 {
			t.Errorf("%d messages, at %s; want one at %s", len(r.messages), sent, r.notBefore)
		}
	})
}
