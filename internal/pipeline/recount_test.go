package pipeline

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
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
