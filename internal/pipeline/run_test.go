package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// script is a Source that yields its batches and then waits, or fails. Run calls only Next.
type script struct {
	source.Source
	batches []source.Batch
	err     error
}

func (s *script) Next(ctx context.Context) (source.Batch, error) {
	if len(s.batches) > 0 {
		batch := s.batches[0]
		s.batches = s.batches[1:]
		return batch, nil
	}
	if s.err != nil {
		return source.Batch{}, s.err
	}
	<-ctx.Done()
	return source.Batch{}, ctx.Err()
}

func scriptOf(name string, batches ...[]string) *script {
	s := new(script)
	for i, texts := range batches {
		s.batches = append(s.batches, batchOf(name, fmt.Sprint(name, i+1), texts...))
	}
	if len(batches) > 0 {
		s.batches[len(batches)-1].Until = recordedAt
	}
	return s
}

// running is Run in a goroutine of its own.
func running(t *testing.T, w *world, sources ...source.Source) (stop func(), ended chan error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended = make(chan error, 1)
	go func() { ended <- w.Run(ctx, sources...) }()
	return cancel, ended
}

// patience bounds what a test waits for, by the clock of synctest.
const patience = 10 * time.Minute

func await[T any](t *testing.T, c <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-c:
		return v
	case <-time.After(patience):
		t.Fatalf("%s not within %s", what, patience)
		panic("unreachable")
	}
}

func TestRunHandlesAllSourcesAndEndsAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		lines, read := bobsLines(t), make(chan string, 2)
		w.deps.OnRead = func(source string, _ time.Time) { read <- source }
		alerts, journal := scriptOf("alerts", lines[:9], lines[9:]), scriptOf("journal", lines)
		stop, ended := running(t, w, alerts, journal)
		await(t, read, "the end of one source")
		await(t, read, "the end of the other")
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
		if got := w.intents(t); len(got) != 1 {
			t.Errorf("intents %v", got)
		}
	})
}

func TestRunEndsWhenASourceFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		broken := scriptOf("alerts", []string{lineOf("1", "100611", 3, "bob")})
		broken.err = errors.New("the file system is gone")
		_, ended := running(t, w, broken, scriptOf("journal"))
		if err := await(t, ended, "the end of Run"); !errors.Is(err, broken.err) {
			t.Errorf("error %v", err)
		}
	})
}

func TestRunEndsWhileAStoreKeepsFailing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.store.commits = 1 << 30
		tried := make(chan struct{}, 1)
		w.Pipeline.deps.Store = signalling{w.store, tried}
		stop, ended := running(t, w, scriptOf("alerts", []string{lineOf("1", "100617", 14, "bob")}))
		await(t, tried, "a commit")
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
		if got := len(w.outbox(t)) + len(w.intents(t)); got != 0 {
			t.Errorf("%d things were kept", got)
		}
		if mark, ok, err := w.store.Bookmark(t.Context(), "alerts"); ok || err != nil {
			t.Errorf("the bookmark moved: %q, %v", mark, err)
		}
	})
}

// Who waits for an event to come back may only believe that it did not once its line would have been handled.
func TestLinesAreReadWhenTheyAreKept(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var told []time.Time
	w.deps.OnRead = func(source string, until time.Time) {
		if source != "alerts" {
			t.Errorf("told of %s", source)
		}
		told = append(told, until)
	}
	w.store.commits = 1
	j := w.jobOf("1", lineOf("1", "100611", 3, "bob"))
	j.until = recordedAt
	if err := w.process(t.Context(), j); err == nil || len(told) != 0 {
		t.Fatalf("told %v before the batch was kept, %v", told, err)
	}
	later := recordedAt.Add(time.Second)
	for _, j := range []*job{j, w.newJob(source.Batch{Source: "alerts", Cursor: "2"}), w.newJob(source.Batch{Source: "alerts", Until: later})} {
		if err := w.process(t.Context(), j); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(told, []time.Time{recordedAt, later}) {
		t.Errorf("told %v", told)
	}
}

// distant is a Vault that does not answer as long as somebody waits.
type distant struct {
	vault
	acting atomic.Int64 // questions about alerts that a rule could act on; these it answers
}

func (d *distant) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	if purpose.Rule != "" {
		d.acting.Add(1)
		return d.vault.Ask(ctx, cluster, a, purpose)
	}
	<-ctx.Done()
	who, _ := d.FromCache(cluster, a, false)
	who.Confidence, who.Why = identity.Unconfirmed, identity.ReasonTimeout
	return who
}

func distantWorld(t *testing.T) (*world, *distant) {
	t.Helper()
	w := newWorld(t, func(cfg *config.Config) { cfg.Lookup.Timeout = time.Hour })
	d := new(distant)
	w.deps.Resolver = d
	return w, d
}

// Vault does not answer about somebody whose alert only informs. The alert behind it, on which a rule acts, is decided
// on at once, and with the best identity.
func TestNothingThatOnlyInformsHoldsUpAnAct(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, way := range []string{"by the same way", "by the other way"} {
			w, vault := distantWorld(t)
			decided := make(chan struct{}, 10)
			w.deps.Committed = func(_, intents int) {
				if intents > 0 {
					decided <- struct{}{}
				}
			}
			alerts := scriptOf("alerts", []string{lineOf("1", "100611", 9, "eve")}, []string{lineOf("2", "100611", 9, "eve")}, []string{lineOf("3", "100617", 14, "bob")})
			sources := []source.Source{alerts}
			if way == "by the other way" {
				journal := scriptOf("journal", []string{lineOf("3", "100617", 14, "bob")})
				alerts.batches = alerts.batches[:2]
				sources = append(sources, journal)
			}
			stop, ended := running(t, w, sources...)
			await(t, decided, "a decision to act")
			stop()
			if err := await(t, ended, "the end of Run"); err != nil {
				t.Error(err)
			}
			if intents := w.intents(t); len(intents) != 1 || !strings.Contains(intents[0].Detail, "userpass-bob") || vault.acting.Load() == 0 {
				t.Errorf("%s: intents %+v", way, intents)
			}
			w.store.Close()
		}
	})
}

// What waits behind a full batch is not known: any of it could matter.
func TestAFloodDoesNotWaitForVault(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := distantWorld(t)
		decided := make(chan struct{}, 10)
		w.deps.Committed = func(_, intents int) {
			if intents > 0 {
				decided <- struct{}{}
			}
		}
		var batches [][]string
		for i := range 5 {
			var lines []string
			for n := range source.MaxLines {
				lines = append(lines, lineOf(fmt.Sprintf("%d-%d", i, n), "100611", 3, fmt.Sprintf("eve-%d", n)))
			}
			batches = append(batches, lines)
		}
		stop, ended := running(t, w, scriptOf("alerts", append(batches, []string{lineOf("last", "100617", 14, "bob")})...))
		await(t, decided, "a decision to act")
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
	})
}

// Whatever the line has not taken is kept together, and its bookmark is that of the last.
func TestWhatWaitsIsOneBatch(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var held *job
	for i, texts := range [][]string{{lineOf("1", "100611", 3, "a")}, {lineOf("2", "100617", 14, "b"), "{"}, {lineOf("3", "100611", 3, "c")}} {
		next := w.jobOf(fmt.Sprint(i), texts...)
		next.gaps = make([]source.Gap, i)
		held = held.join(next)
	}
	held = held.join(w.newJob(source.Batch{Source: "alerts", Until: recordedAt}))
	if held.cursor != "2" || len(held.parsed) != 3 || held.lines != 4 || !held.acting || len(held.gaps) != 3 || !held.until.Equal(recordedAt) {
		t.Errorf("%+v", held)
	}
	if err := w.process(t.Context(), held); err != nil || len(held.result.Decided) != 3 {
		t.Errorf("%d decided, %v", len(held.result.Decided), err)
	}
}

// Our own events are known before the line takes them: nothing is looked up for them, in the store or in Vault.
func TestEchoesAreKnownWhereLinesAreRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	told := new(witness)
	w.report = told.report
	j := w.jobOf("b", echoOf("e1"), lineOf("1", "100611", 3, "bob"), echoOf("e2"))
	if len(j.echoes) != 2 || len(j.parsed) != 1 || told.times["seen"] != 2 {
		t.Errorf("%d echoes, %d others, told %v", len(j.echoes), len(j.parsed), told.times)
	}
	if err := w.process(t.Context(), j); err != nil || !slices.Equal(j.commit.Seen, []string{"e1", "e2"}) {
		t.Errorf("kept as seen: %v, %v", j.commit.Seen, err)
	}
}
