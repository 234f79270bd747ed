package publish

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"custom-vault/internal/domain/event"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var errAway = errors.New("nobody is there")

// wire is a Sender that notes what is sent and when, and refuses as told.
type wire struct {
	mu      sync.Mutex
	sent    []string
	at      []time.Time
	refuse  error // what Send says; nil: it takes everything
	away    bool  // Ready says the same
	after   int   // how many events are taken before refuse counts
	onSend  func(n int)
	readies int
}

func (w *wire) Ready() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readies++
	if w.away && w.after == 0 {
		return w.refuse
	}
	return nil
}

// Encode takes every event as it is, but one that names its fault.
func (w *wire) Encode(ev []byte) ([]byte, *event.LossError) {
	if fault, never := strings.CutPrefix(string(ev), "never: "); never {
		return nil, &event.LossError{Loss: event.Loss(fault), Err: errors.New("as the test wants it")}
	}
	return ev, nil
}

func (w *wire) Send(_ context.Context, message []byte) error {
	w.mu.Lock()
	if w.refuse != nil && w.after == 0 {
		defer w.mu.Unlock()
		return w.refuse
	}
	w.after = max(0, w.after-1)
	w.sent, w.at = append(w.sent, string(message)), append(w.at, time.Now())
	n, onSend := len(w.sent), w.onSend
	w.mu.Unlock()
	if onSend != nil {
		onSend(n)
	}
	return nil
}

func (w *wire) Close() error { return nil }

func (w *wire) set(refuse error, away bool, after int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refuse, w.away, w.after = refuse, away, after
}

func (w *wire) times() []time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.at)
}

func (w *wire) tries() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.readies
}

func (w *wire) all() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.sent)
}

// running starts a Publisher and returns how to end it and wait for its end.
func running(t *testing.T, cfg Config, rows Outbox, sender Sender) (*Publisher, func()) {
	t.Helper()
	p, err := New(cfg, rows, sender)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()
	return p, func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
	}
}

func bodies(ids []string) []string {
	var list []string
	for _, id := range ids {
		list = append(list, bodyOf(id))
	}
	return list
}

func wantStates(t *testing.T, m *memory, want map[string]int) {
	t.Helper()
	if got := m.states(); !maps.Equal(got, want) {
		t.Errorf("states %v, want %v", got, want)
	}
}

func TestEverythingIsSentOnceInOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w, counters := newMemory(t), &wire{}, newCounters()
		ids := m.add(173)
		_, stop := running(t, Config{Report: counters.report}, m, w)
		time.Sleep(time.Second)
		stop()
		if got := w.all(); !slices.Equal(got, bodies(ids)) {
			t.Errorf("%d datagrams for %d events, or in another order", len(got), len(ids))
		}
		wantStates(t, m, map[string]int{"sent": 173})
		if c := counters.counts(); c.Sent != 173 || c.Again != 0 || c.Away != nil || c.LastSent.IsZero() {
			t.Errorf("counts %+v", c)
		}
		if n := m.writesSoFar(); n != 4 { // batches of 50
			t.Errorf("%d transactions", n)
		}
	})
}

func TestARowIsMarkedBeforeItsDatagramLeaves(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		ids := m.add(60)
		w.onSend = func(n int) {
			m.edit(ids[n-1], func(r *memoryRow) {
				if r.state != "sent" || r.Attempts != 1 || r.due.Sub(r.sent) != DefaultSeenWithin {
					t.Errorf("datagram %d left while its row is %s, due again %s later", n, r.state, r.due.Sub(r.sent))
				}
			})
		}
		_, stop := running(t, Config{}, m, w)
		time.Sleep(time.Second)
		stop()
		wantStates(t, m, map[string]int{"sent": 60})
	})
}

func TestThePaceIsKept(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		m.add(5000)
		_, stop := running(t, Config{PerSecond: 1000}, m, w)
		time.Sleep(6 * time.Second)
		stop()
		at := w.times()
		if len(at) != 5000 {
			t.Fatalf("%d datagrams", len(at))
		}
		if d := at[4999].Sub(at[0]); d < 4990*time.Millisecond || d > 5001*time.Millisecond {
			t.Errorf("5000 datagrams at 1000/s took %s", d)
		}
		for _, span := range []int{11, 51, 1001} {
			for i := span - 1; i < len(at); i++ {
				// span datagrams are at least span-burst intervals apart.
				if d := at[i].Sub(at[i-span+1]); d < time.Duration(span-burst)*time.Millisecond {
					t.Fatalf("datagrams %d to %d within %s", i-span+1, i, d)
				}
			}
		}
	})
}

func TestWakeIsHeardAtOnceAndPollAfterAWhile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		p, stop := running(t, Config{Poll: 3 * time.Second}, m, w)
		defer stop()
		synctest.Wait()
		start := time.Now()
		m.add(1)
		p.Wake()
		p.Wake()
		synctest.Wait()
		if len(w.all()) != 1 || time.Since(start) != 0 {
			t.Errorf("%d datagrams after %s", len(w.all()), time.Since(start))
		}
		m.add(1) // and nobody calls Wake
		time.Sleep(3*time.Second + time.Millisecond)
		synctest.Wait()
		if len(w.all()) != 2 {
			t.Errorf("%d datagrams after a poll", len(w.all()))
		}
	})
}

func TestWhatIsNotSeenIsSentAgainAndThenGivenUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w, counters := newMemory(t), &wire{}, newCounters()
		ids := m.add(2)
		_, stop := running(t, Config{Report: counters.report}, m, w)
		defer stop()
		time.Sleep(59 * time.Second)
		if n := len(w.all()); n != 2 {
			t.Fatalf("%d datagrams in the first 59 s", n)
		}
		m.see(ids[0])
		time.Sleep(6 * time.Minute)
		want := append(bodies(ids), slices.Repeat([]string{bodyOf(ids[1])}, 4)...)
		if got := w.all(); !slices.Equal(got, want) {
			t.Errorf("sent %q, want %q", got, want)
		}
		at := w.times()
		for i := 3; i < len(at); i++ {
			if d := at[i].Sub(at[i-1]); d < DefaultSeenWithin || d > DefaultSeenWithin+2*DefaultPoll {
				t.Errorf("datagram %d came %s after the one before", i, d)
			}
		}
		wantStates(t, m, map[string]int{"seen": 1, "fault": 1})
		if c := counters.counts(); c.Sent != 6 || c.Again != 4 || c.Faults[event.LossUnseen] != 1 {
			t.Errorf("counts %+v", c)
		}
	})
}

// While the daemon is behind, the echo may be among the lines that it has not read.
func TestNothingIsSentAgainWhileAlertsAreUnread(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		ids := m.add(3)
		begun := time.Now()
		var mu sync.Mutex
		until := time.Time{}
		read := func(to time.Time) {
			mu.Lock()
			defer mu.Unlock()
			until = to
		}
		_, stop := running(t, Config{MaxSends: 2, ReadUntil: func() time.Time { mu.Lock(); defer mu.Unlock(); return until }}, m, w)
		defer stop()
		time.Sleep(time.Hour)
		m.see(ids[0])
		read(begun.Add(DefaultSeenWithin - time.Second)) // it has read on, and is still behind
		time.Sleep(time.Hour)
		if got := w.all(); !slices.Equal(got, bodies(ids)) {
			t.Fatalf("sent %q while lines were unread", got)
		}
		read(begun.Add(DefaultSeenWithin + time.Second))
		time.Sleep(time.Minute)
		if got := w.all(); !slices.Equal(got, bodies(append(ids, ids[1:]...))) {
			t.Errorf("sent %q once all was read", got)
		}
		time.Sleep(longestBehind - time.Hour)
		wantStates(t, m, map[string]int{"seen": 1, "sent": 2})
		time.Sleep(2 * time.Hour)
		wantStates(t, m, map[string]int{"seen": 1, "fault": 2}) // alerts.json is not read any more, for a day
	})
}

func TestARowInDoubtAfterACrashWaitsForItsEcho(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		ids := m.add(2)
		// What a crash between MarkSent and the datagrams, or right behind them, leaves.
		if err := m.MarkSent(t.Context(), ids, time.Now(), time.Now().Add(DefaultSeenWithin)); err != nil {
			t.Fatal(err)
		}
		_, stop := running(t, Config{}, m, w)
		defer stop()
		time.Sleep(30 * time.Second)
		m.see(ids[0]) // this one had left
		time.Sleep(29 * time.Second)
		if n := len(w.all()); n != 0 {
			t.Errorf("%d datagrams while in doubt", n)
		}
		time.Sleep(3 * time.Second)
		if got := w.all(); !slices.Equal(got, bodies(ids[1:])) {
			t.Errorf("sent %q, want only %s", got, ids[1])
		}
	})
}

func TestWhileTheDestinationIsAwayNothingIsLostReorderedOrWritten(t *testing.T) {
	t.Parallel()
	for name, away := range map[string]bool{"nobody listens": true, "its queue is full": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m, w, counters := newMemory(t), &wire{}, newCounters()
				ids := m.add(120)
				w.set(errAway, away, 70) // goes away in the middle of the second batch
				p, stop := running(t, Config{Report: counters.report}, m, w)
				defer stop()
				time.Sleep(time.Second)
				if n := len(w.all()); n != 70 {
					t.Fatalf("%d datagrams before it went away", n)
				}
				wantStates(t, m, map[string]int{"sent": 70, "pending": 50})
				if c := counters.counts(); !errors.Is(c.Away, errAway) || c.Refusals == 0 {
					t.Errorf("counts %+v", c)
				}
				writes := m.writesSoFar()
				before := w.tries()
				for range 600 {
					p.Wake()
					time.Sleep(100 * time.Millisecond)
				}
				tries := w.tries() - before
				if tries < 11 || tries > 14 { // one each 5 s
					t.Errorf("%d tries in a minute", tries)
				}
				if away && m.writesSoFar() != writes {
					t.Errorf("the outbox was written %d times meanwhile", m.writesSoFar()-writes)
				}
				for _, id := range ids[:70] {
					m.see(id)
				}
				w.set(nil, false, 0)
				time.Sleep(6 * time.Second)
				if got := w.all(); !slices.Equal(got, bodies(ids)) {
					t.Errorf("%d datagrams for %d events, or in another order", len(got), len(ids))
				}
				for _, id := range ids {
					m.edit(id, func(r *memoryRow) {
						if r.Attempts != 1 {
							t.Errorf("%s counts %d attempts", id, r.Attempts)
						}
					})
				}
				if c := counters.counts(); c.Away != nil {
					t.Errorf("still away: %+v", c)
				}
			})
		})
	}
}

func TestRowsThatCanNeverBeSentAreFaultsAndHoldNobodyUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w, counters := newMemory(t), &wire{}, newCounters()
		ids := m.add(6)
		m.edit(ids[0], func(r *memoryRow) { r.Body = []byte("never: not-json") })
		m.edit(ids[1], func(r *memoryRow) { r.Body = []byte("never: too-long") })
		m.edit(ids[3], func(r *memoryRow) { r.Body = []byte("never: bad-agent-id") })
		m.edit(ids[4], func(r *memoryRow) { r.Attempts = DefaultMaxSends })
		_, stop := running(t, Config{Report: counters.report}, m, w)
		time.Sleep(time.Second)
		stop()
		if got, want := w.all(), bodies([]string{ids[2], ids[5]}); !slices.Equal(got, want) {
			t.Errorf("sent %q, want %q", got, want)
		}
		for i, want := range map[int]event.Loss{0: event.LossBody, 1: event.LossTooLong, 2: "", 3: event.LossAgent, 4: event.LossUnseen, 5: ""} {
			if got := m.rows[i].fault; got != want {
				t.Errorf("row %d: fault %q, want %q", i, got, want)
			}
		}
		if c := counters.counts(); c.Faults[event.LossBody] != 1 || c.Faults[event.LossTooLong] != 1 || c.Faults[event.LossAgent] != 1 || c.Faults[event.LossUnseen] != 1 {
			t.Errorf("counts %+v", c)
		}
	})
}

func TestAnEventThatOnlySendRefusesForGoodIsAFault(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		m.add(3)
		w.set(&event.LossError{Loss: event.LossTooLong, Err: errAway}, false, 2)
		_, stop := running(t, Config{}, m, w)
		time.Sleep(time.Second)
		stop()
		wantStates(t, m, map[string]int{"sent": 2, "fault": 1})
	})
}

func TestFailuresOfTheOutboxAreTriedAgain(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"Due", "MarkSent", "MarkLost"} {
		t.Run(method, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m, w, counters := newMemory(t), &wire{}, newCounters()
				ids := m.add(3)
				m.edit(ids[0], func(r *memoryRow) { r.Body = []byte("never: not-json") })
				m.fails[method] = 3
				_, stop := running(t, Config{Report: counters.report}, m, w)
				time.Sleep(5 * time.Second)
				stop()
				if got := w.all(); !slices.Equal(got, bodies(ids[1:])) {
					t.Errorf("sent %q", got)
				}
				if c := counters.counts(); c.OutboxFailures != 3 || c.Away != nil {
					t.Errorf("counts %+v", c)
				}
			})
		})
	}
}

func TestWhatCannotBeMarkedUnsentIsSentLater(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w, counters := newMemory(t), &wire{}, newCounters()
		ids := m.add(2)
		w.set(errAway, false, 1)
		m.fails["MarkUnsent"] = 1
		_, stop := running(t, Config{Report: counters.report}, m, w)
		defer stop()
		time.Sleep(10 * time.Second)
		w.set(nil, false, 0)
		m.see(ids[0])
		time.Sleep(time.Minute)
		if got := w.all(); !slices.Equal(got, bodies(ids)) {
			t.Errorf("sent %q", got)
		}
		if c := counters.counts(); c.OutboxFailures != 1 {
			t.Errorf("counts %+v", c)
		}
	})
}

func TestStoppingFinishesTheDatagramInHandAndGivesTheRestBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, w := newMemory(t), &wire{}
		ids := m.add(40)
		ctx, cancel := context.WithCancel(t.Context())
		w.onSend = func(n int) {
			if n == 15 {
				cancel() // while the fifteenth is in hand
			}
		}
		p, err := New(Config{}, m, w)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.Run(ctx); err != nil {
			t.Errorf("Run: %v", err)
		}
		if got := w.all(); !slices.Equal(got, bodies(ids[:15])) {
			t.Errorf("%d datagrams", len(got))
		}
		wantStates(t, m, map[string]int{"sent": 15, "pending": 25})
	})
}

func TestConfigIsChecked(t *testing.T) {
	t.Parallel()
	for i, cfg := range []Config{{PerSecond: -1}, {SeenWithin: -1}, {MaxSends: -1}, {Batch: -1}, {Poll: -1}} {
		if _, err := New(cfg, newMemory(t), &wire{}); err == nil {
			t.Errorf("configuration %d was accepted", i)
		}
	}
}
