package pipeline

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/digest"
)

const digestEvents = `decision.rule=="daily-digest"`

// watchesEverything has only a rule of the name that the digest gathers.
func watchesEverything(t *testing.T) func(*config.Config) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "rules.yml")
	const text = `rules: [{name: unusual-activity, when: 'rule.id == "100612"', severity: 6, action: watch, cooldown: 10m}]`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(c *config.Config) { c.Decide.Rules = config.RuleSets{file} }
}

// crashAndRestore is a crash, after which the digests and the coverage are restored, too.
func (w *world) crashAndRestore(t *testing.T) {
	t.Helper()
	w.crash(t)
	digests, err := w.store.Memories(t.Context(), MemoryOfDigests, time.UnixMilli(1))
	if err != nil || w.RestoreDigests(digests) != nil {
		t.Fatal("the digests are not restored", err)
	}
	meters, err := w.store.Memories(t.Context(), MemoryOfCoverage, time.UnixMilli(1))
	if err != nil || w.RestoreCoverage(meters) != nil {
		t.Fatal("the coverage is not restored", err)
	}
}

func TestTheDailyDigestLeavesOnceAcrossRestarts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, watchesEverything(t))
	w.raise(t, 3, raised{rule: "100612", level: 3, accessor: "first"})
	w.crashAndRestore(t)
	w.raise(t, 1, raised{rule: "100612", level: 3, accessor: "second"})
	w.after(t, time.Minute)
	if early := w.where(t, digestEvents); len(early) > 0 {
		t.Fatalf("before the day is over: %v", early)
	}
	for range 3 { // the later days are empty
		w.crashAndRestore(t)
		w.after(t, 24*time.Hour)
	}
	events := w.where(t, digestEvents)
	if len(events) != 1 || events[0].Get("digest.incidents.#").Int() != 2 || events[0].Get("level").Int() != 5 {
		t.Fatalf("%v", events)
	}
	for _, day := range w.digests {
		if len(day.Entries) > 0 {
			t.Errorf("it waits again: %+v", day)
		}
	}
	t.Log(events[0].Get("sentence"))
}

func TestTheDailyDigestIsBounded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, watchesEverything(t))
	for i := range digest.MaxEntries + 2 {
		w.raise(t, 1, raised{rule: "100612", level: 3, accessor: fmt.Sprint("token", i)})
	}
	w.after(t, 24*time.Hour)
	events := w.where(t, digestEvents)
	if len(events) != 1 || events[0].Get("digest.incidents.#").Int() != digest.MaxEntries || events[0].Get("digest.omitted").Int() != 2 {
		t.Errorf("%v", events)
	}
}

func TestCoverageSurvivesARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cluster := w.cfg.Clusters[0].Name
	w.raise(t, 30, raised{rule: "100612", level: 3, accessor: "first"}) // responses without their requests
	w.after(t, keepEvery)
	w.crashAndRestore(t)
	if lacks := w.Lacks(cluster, coverage.Site{}, nil); !coverage.Has(lacks, coverage.Records) {
		t.Errorf("%+v", lacks)
	}
}
