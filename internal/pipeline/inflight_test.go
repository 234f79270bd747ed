package pipeline

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/config"
	"custom-vault/internal/store"
)

// backlogOf is a source whose batches count as full, and have more behind them but for the last.
func backlogOf(batches ...[]string) *script {
	s := scriptOf("alerts", batches...)
	for i := range s.batches {
		s.batches[i].Lines = maxJoined
	}
	return s
}

// slowCommits makes each commit of alerts.json take a second, and fail where the test says so. It returns a log of decisions and of the
// cursors that were stored.
func slowCommits(w *world, fails func(cursor string) bool) (log chan string) {
	log = make(chan string, 1000)
	w.deps.OnDecided = func(d *Decided) { log <- d.Alert.ID }
	w.deps.Store = gated{w.store, func(c store.Commit) error {
		cursor := c.Bookmarks["alerts"]
		if cursor == "" {
			return nil
		}
		if time.Sleep(time.Second); fails(cursor) {
			return errFault
		}
		log <- cursor
		return nil
	}}
	return log
}

// runBacklog runs the pipeline for ten minutes, and closes the log.
func runBacklog(t *testing.T, w *world, log chan string, batches ...[]string) (happened []string) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), patience)
	defer stop()
	if err := w.Run(ctx, backlogOf(batches...)); err != nil {
		t.Fatal(err)
	}
	close(log)
	for entry := range log {
		happened = append(happened, entry)
	}
	return happened
}

func never(string) bool { return false }

func TestABacklogIsDecidedWhileTheBatchBeforeIsWritten(t *testing.T) {
	t.Parallel()
	for mode, want := range map[config.Mode][]string{
		config.ModeObserve: {"1.a", "1.b", "alerts1", "alerts2"},
		config.ModeArmed:   {"1.a", "alerts1", "1.b", "alerts2"}, // guards must find the intent
		config.ModeApprove: {"1.a", "alerts1", "1.b", "alerts2"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, revokesReaders(t, mode))
			got := runBacklog(t, w, slowCommits(w, never), []string{readAt("a", "bob", 39)}, []string{readAt("b", "ann", 39)})
			if !slices.Equal(got, want) {
				t.Errorf("%s: %q, want %q", mode, got, want)
			}
		})
	}
}

// Some lines come twice, in the same batch or a later one, and every third commit fails.
func TestABacklogLeadsToWhatOneBatchAfterTheOtherDoes(t *testing.T) {
	t.Parallel()
	for seed := range uint64(5) {
		synctest.Test(t, func(t *testing.T) {
			random, batches := rand.New(rand.NewPCG(seed, 0)), make([][]string, 8)
			for i := range 60 {
				n := i - random.IntN(10)
				batches[i/8] = append(batches[i/8], lineOf(fmt.Sprint(n), "100611", 3+n*n%5*2, fmt.Sprint("user", n*n%3)))
			}
			serial, overlapped := newWorld(t), newWorld(t)
			for _, batch := range batches {
				serial.handle(t, batch...)
			}
			runBacklog(t, overlapped, slowCommits(overlapped, func(string) bool { return random.IntN(3) == 0 }), batches...)
			subjects := []string{"accessor:user0", "accessor:user1"}
			want, err := serial.store.LastIncidents(t.Context(), "prod", subjects)
			if err != nil || len(want) != len(subjects) {
				t.Fatalf("incidents %v: %v", want, err)
			}
			got, err := overlapped.store.LastIncidents(t.Context(), "prod", subjects)
			if diff := cmp.Diff(want, got); err != nil || diff != "" {
				t.Errorf("seed %d: %s %v", seed, diff, err)
			}
		})
	}
}

func TestNoCursorPassesACommitInFlightThatFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.deps.OnRead = func(string, time.Time) { t.Error("the source counts as stored") }
		log := slowCommits(w, func(cursor string) bool { return cursor == "alerts1" })
		if got := runBacklog(t, w, log, []string{readAt("a", "bob", 39)}, []string{readAt("b", "bob", 39)}); !slices.Equal(got, []string{"1.a", "1.b"}) {
			t.Errorf("%q", got)
		}
		var stored []string
		w.committedAt = "before"
		w.deps.Store = gated{w.store, func(c store.Commit) error { stored = append(stored, c.Bookmarks["alerts"]); return nil }}
		if err := New(w.cfg, w.deps).TakeOver(t.Context()); err != nil || !slices.Equal(stored, []string{"alerts1", "alerts2"}) {
			t.Errorf("the next pipeline has stored %q: %v", stored, err)
		}
		if c := w.takeCheckpoint(nil); c != nil {
			t.Errorf("a takeover would count both again, from %v", c.commit.Bookmarks)
		}
	})
}

// A checkpoint has all that was counted, so its cursor must, too: a takeover counts again what lies behind it.
func TestACheckpointWaitsForTheCommitInFlight(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.deps.OnCheckpoint = func(context.Context) {}
		s := backlogOf([]string{readAt("a", "bob", 39)}, nil)
		s.batches = s.batches[:1]
		stop, ended := running(t, w, s)
		synctest.Wait()
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Fatal(err)
		}
		if cursor, _, err := w.store.Bookmark(t.Context(), CheckpointCursor); cursor != "alerts1" {
			t.Errorf("the checkpoint is at %q: %v", cursor, err)
		}
	})
}
