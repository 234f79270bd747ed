package pipeline

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
)

// However the same lines are split into batches, however often each comes, by whichever way, and however often a commit
// fails in between: the events and intents that they lead to are the same.
func TestAnySplitOfTheSameLinesLeadsToTheSame(t *testing.T) {
	t.Parallel()
	lines := append(bobsLines(t)[8:], lineOf("a", "100618", 14, "eve"), lineOf("b", "100611", 3, "eve"), lineOf("c", "100611", 9, "mallory"))
	many := func(cfg *config.Config) { cfg.Decide.SealsPerDay = 10 }
	atOnce := newWorld(t, many)
	atOnce.handle(t, lines...)
	wantEvents, wantIntents := atOnce.ids(t)
	if len(wantEvents) < 3 || len(wantIntents) != 1 {
		t.Fatalf("the lines lead to %d events and %d intents", len(wantEvents), len(wantIntents))
	}
	rapid.Check(t, func(r *rapid.T) {
		w := newWorld(t, many)
		for next := 0; next < len(lines); {
			w.store.commits = rapid.IntRange(0, 2).Draw(r, "failures")
			// Up to seven lines more, behind some that came before.
			from := rapid.IntRange(0, next).Draw(r, "from")
			next = rapid.IntRange(next+1, min(next+7, len(lines))).Draw(r, "to")
			w.insistOn(t, batchOf("alerts", "b", lines[from:next]...))
		}
		events, intents := w.ids(t)
		if diff := cmp.Diff(wantEvents, events); diff != "" {
			r.Fatal(diff)
		}
		if diff := cmp.Diff(wantIntents, intents); diff != "" {
			r.Fatal(diff)
		}
	})
}

// The same alerts lead to the same decisions, however many processors there are and in whatever order Go goes through
// maps. (It is not parallel, since it changes the number of processors.)
func TestDecisionsDependOnNoOrderOfWork(t *testing.T) {
	lines := slices.Concat(bobsLines(t), apart(20, 2*time.Second).twice().arrive(10), elsewhere(burst()))
	for i := range 60 {
		lines = append(lines, strings.ReplaceAll(lineOf(fmt.Sprint("m", i), []string{"100611", "100617", "100760"}[i%3], 3+i%12, fmt.Sprint("mallory-", i%7)), "secret/data/x", fmt.Sprint("secret/data/", i)))
	}
	w := newWorld(t, func(cfg *config.Config) { cfg.Decide.Rules = config.RuleSets{"default", "article"} })
	decide := func(lines []string, processors int) (all []escalation.Decision) {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(processors))
		deps := w.deps
		deps.Memory, deps.Store = nil, Discard{}
		result, err := New(w.cfg, deps).Take(t.Context(), batchOf("alerts", "", lines...))
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range result.Decided {
			all = append(all, d.Decision)
		}
		return all
	}
	if all := decide(lines, 1); len(all) < 100 || !slices.ContainsFunc(all, func(d escalation.Decision) bool { return d.Action == escalation.Seal }) {
		t.Fatalf("%d decisions, none of them to seal", len(all))
	}
	rapid.Check(t, func(r *rapid.T) {
		some := rapid.Permutation(lines).Draw(r, "lines")[:rapid.IntRange(20, len(lines)).Draw(r, "how many")]
		if diff := cmp.Diff(decide(some, 1), decide(some, rapid.IntRange(1, 8).Draw(r, "processors"))); diff != "" {
			r.Fatalf("(-one processor +these):\n%s", diff)
		}
	})
}

func (w *world) ids(t testing.TB) (events, intents []string) {
	t.Helper()
	for _, intent := range w.intents(t) {
		intents = append(intents, intent.ID)
	}
	return slices.Sorted(maps.Keys(w.outbox(t))), intents
}
