package pipeline

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
)

// readsUncounted are requests of one token for which analysisd raises 100611 only, as it does on a busy manager.
func readsUncounted(t *testing.T, w *world, n int, apart time.Duration) (last Decided) {
	t.Helper()
	for range n {
		line := doing{after: apart, who: "bob", what: detection{"100611", "x", 3, "read", "secret/data/x"}}.line(w)
		last = w.handle(t, line).Decided[0]
	}
	return last
}

func TestTheArticlesRuleFiresByTheDaemonsOwnCount(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reads, seals int
		apart        time.Duration
		tuned        bool
		jobs         []declared.Job
	}{
		"ten within a minute":             {reads: 10, apart: time.Second, seals: 1},
		"nine":                            {reads: 9, apart: time.Second},
		"too slowly":                      {reads: 30, apart: 8 * time.Second},
		"the operator has tuned the rule": {reads: 30, apart: time.Second, tuned: true},
		"a declared job":                  {reads: 30, apart: time.Second, jobs: []declared.Job{{Name: "sync", Entity: "e-bob"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(cfg *config.Config) { cfg.Declared.Jobs = c.jobs })
			w.deps.Resolver, w.deps.Tuned = new(staff), func(string) bool { return c.tuned }
			last := readsUncounted(t, w, c.reads, c.apart)
			if got := len(w.intents(t)); got != c.seals {
				t.Fatalf("%d seals: %+v", got, last.Decision)
			}
			if c.seals > 0 && (last.Alert.Rule.Shown() != "100611" || !strings.HasPrefix(last.Input.Evidence.String(), "custom-vault counted 10")) {
				t.Errorf("rule %s: %s", last.Alert.Rule.Shown(), last.Input.Evidence)
			}
		})
	}
}

func TestAnOfflinePipelineCountsAsTheDaemonDoes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Resolver = new(staff)
	w.deps.Offline = true
	if ninth := readsUncounted(t, w, 9, time.Second); ninth.Decision.Wanted == escalation.Seal {
		t.Errorf("nine reads: %+v", ninth.Decision)
	}
	if tenth := readsUncounted(t, w, 1, time.Second); tenth.Decision.Action != escalation.Seal || tenth.Event == nil {
		t.Errorf("ten reads: %+v, event %v", tenth.Decision, tenth.Event)
	}
}

func tenReads(w *world) (lines []string) {
	for range 10 {
		lines = append(lines, doing{after: time.Second, who: "bob", what: detection{"100611", "x", 3, "read", "secret/data/x"}}.line(w))
	}
	return lines
}

func TestTheDaemonsOwnCountTakesRecordsInAnyOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(10) {
		w := newWorld(t)
		w.deps.Resolver = new(staff)
		lines := tenReads(w)
		rand.New(rand.NewPCG(seed, 0)).Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
		for i, line := range lines {
			if w.handle(t, line); len(w.intents(t)) != i/9 {
				t.Fatalf("seed %d: %d seals after %d reads", seed, len(w.intents(t)), i+1)
			}
		}
	}
}

// The first leader takes a checkpoint after three reads, and dies after six.
func TestTheNextLeaderCountsOnFromTheCheckpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Resolver, w.deps.OnCheckpoint = new(staff), func(context.Context) {}
	lines := tenReads(w)
	w.handle(t, lines[:3]...)
	w.committedAt = "3"
	if w.storeCheckpoint(t.Context(), w.takeCheckpoint(nil)) != nil {
		t.Fatal("the checkpoint is not stored")
	}
	w.handle(t, lines[3:6]...)

	windows, err := w.store.Memories(t.Context(), MemoryOfWindows, time.Time{})
	if w.Memory = NewMemory(); err != nil || len(windows) != 1 || w.RestoreWindows(windows[0], w.clock.now()) != nil {
		t.Fatalf("%d windows: %v", len(windows), err)
	}
	w.Recounter()(batchOf("inbox", "6", append(lines[3:6:6], lines[5])...))
	if seen := w.handle(t, lines[6]).Decided[0].Seen; seen.Reads != 7 || seen.AtLeast {
		t.Errorf("%d reads, at least: %t", seen.Reads, seen.AtLeast)
	}
	if w.handle(t, lines[7:]...); len(w.intents(t)) != 1 {
		t.Errorf("%d seals after ten reads", len(w.intents(t)))
	}
	w.deps.Withheld = func() bool { return true }
	if !readsUncounted(t, w, 1, time.Second).Seen.AtLeast {
		t.Error("a manager is silent, and the count is exact")
	}
}

func TestCountsSayThatTheyAreIncompleteAfterALoss(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if seen := readsUncounted(t, w, 1, time.Second).Seen; seen.AtLeast {
		t.Fatal("before the loss")
	}
	w.trackBuffer(alert.Buffer{Agent: "001", At: w.clock.now(), Full: true})
	if seen := readsUncounted(t, w, 1, time.Second).Seen; !seen.AtLeast {
		t.Error("during the loss the count is exact")
	}
	if seen := readsUncounted(t, w, 1, 20*time.Minute).Seen; seen.AtLeast || !seen.Last1h.AtLeast {
		t.Errorf("twenty minutes later: %+v", seen)
	}
}

func TestTheDaemonsOwnCountSurvivesAFlood(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first, last   string // the operations of bob's first nine requests, and of his tenth
		flood         detection
		tokensInFlood int
	}{
		"deletions among reads of many tokens": {"delete", "delete", detection{"100611", "x", 3, "read", "secret/data/y"}, 270},
		"deletions among responses":            {"delete", "delete", detection{"100612", "x", 3, "read", "secret/data/y"}, 1},
		"lists and a read among encryptions":   {"list", "read", detection{"100611", "x", 3, "update", "transit/encrypt/y"}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.deps.Resolver = new(staff)
			request := func(operation string) string {
				return doing{after: 4 * time.Second, who: "bob", what: detection{"100611", "x", 3, operation, "secret/data/x"}}.line(w)
			}
			for i := range 9 {
				lines := []string{request(c.first)}
				for j := range 30 {
					other := doing{who: fmt.Sprint("service", (30*i+j)%c.tokensInFlood, "-"), what: c.flood}
					other.what.row = fmt.Sprint("x", j, "-")
					lines = append(lines, other.line(w))
				}
				w.handle(t, lines...)
			}
			if got := len(w.intents(t)); got != 0 {
				t.Fatalf("%d seals after nine requests", got)
			}
			if last := w.handle(t, request(c.last)).Decided[0]; len(w.intents(t)) != 1 {
				t.Errorf("no seal after ten requests: %+v", last.Decision)
			}
		})
	}
}
