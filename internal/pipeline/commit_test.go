package pipeline

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store"
)

// gated is a store that asks the test before each commit.
type gated struct {
	Store
	before func(store.Commit) error
}

func (g gated) Commit(ctx context.Context, c store.Commit) error {
	if err := g.before(c); err != nil {
		return err
	}
	return g.Store.Commit(ctx, c)
}

// backlogOf is a job with more lines behind it.
func (w *world) backlogOf(bookmark string, lines ...string) *job {
	j := w.newJob(Batch{Source: "alerts", Bookmark: bookmark, Lines: linesOf(lines...)})
	j.backlog = true
	return j
}

func ordinaryRead(n int) string { return lineOf(fmt.Sprint(n), "100611", 3, "bob") }

func TestAnAlertOfAPendingCommitIsNotDecidedTwice(t *testing.T) {
	t.Parallel()
	w, disk := newWorld(t), make(chan struct{})
	w.deps.Store = gated{w.store, func(store.Commit) error { <-disk; return nil }}
	for n := range maxPending {
		if err := w.process(t.Context(), w.backlogOf(fmt.Sprint(n), ordinaryRead(n))); err != nil {
			t.Fatal(err)
		}
	}
	next := w.backlogOf("next", ordinaryRead(0), ordinaryRead(maxPending-1), ordinaryRead(maxPending))
	err := w.prepare(t.Context(), next)
	close(disk)
	if err != nil || len(next.result.Decided) != 1 {
		t.Errorf("%d decisions, want 1: %v", len(next.result.Decided), err)
	}
	if err := w.pending.wait(0); err != nil {
		t.Error(err)
	}
	if mark, _, err := w.store.Bookmark(t.Context(), "alerts"); mark != fmt.Sprint(maxPending-1) {
		t.Errorf("the last bookmark is %q: %v", mark, err)
	}
}

func TestNoBookmarkPassesACommitThatFails(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var tries atomic.Int32
	w.deps.Store = gated{w.store, func(c store.Commit) error {
		if c.Bookmarks["alerts"] != "1" {
			return nil
		}
		if tries.Add(1) == 3 {
			stop()
		}
		return errFault
	}}
	if err := w.process(ctx, w.backlogOf("1", ordinaryRead(1))); err != nil {
		t.Fatal(err)
	}
	for n := 2; n <= maxPending+2; n++ {
		if err := w.process(t.Context(), w.backlogOf(fmt.Sprint(n), ordinaryRead(n))); (err == nil) != (n <= maxPending) {
			t.Errorf("batch %d: %v", n, err)
		}
	}
	if w.pending.wait(0) == nil {
		t.Error("the last pending commit is taken for stored")
	}
	if mark, ok, err := w.store.Bookmark(t.Context(), "alerts"); ok || err != nil {
		t.Errorf("the bookmark is %q: %v", mark, err)
	}
}

func TestTheNextBatchWaitsForAnIntent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.store.commits = 1
	if w.process(t.Context(), w.backlogOf("1", readsAt("1", "bob", 39))) == nil {
		t.Error("the pipeline goes on, and the intent is not in the store")
	}
}

// After a reload the memory knows the decision, and the alert would be decided differently the second time.
func TestADecisionIsStoredThoughThePipelineEnds(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	w.report = func(happened any) {
		if _, ok := happened.(*Decided); ok {
			stop()
		}
	}
	if err := w.process(ctx, w.backlogOf("1", readsAt("1", "bob", 39))); err != nil || len(w.intents(t)) != 1 {
		t.Errorf("the intent is lost: %v", err)
	}
}

func TestAReloadOnAFullDiskLosesNoDecision(t *testing.T) {
	t.Parallel()
	w := newWorld(t, revokesReaders(t, config.ModeArmed))
	ctx, reload := context.WithCancel(t.Context())
	defer reload()
	w.deps.Store = gated{w.store, func(store.Commit) error { return errFault }}
	w.report = func(happened any) {
		if d, ok := happened.(*Decided); ok && d.Decision.Carried() {
			reload()
		}
	}
	theft := readAt("2", "bob", 39)
	w.processWithRetry(ctx, w.backlogOf("pending"))
	w.processWithRetry(ctx, w.backlogOf("theft", theft))
	if err := w.Run(ctx); err != nil { // which only ends
		t.Fatal(err)
	}
	if New(w.cfg, w.deps).TakeOver(t.Context()) == nil {
		t.Error("the next pipeline begins while the disk is full")
	}
	var stored []string
	w.deps.Store = gated{w.store, func(c store.Commit) error { stored = append(stored, c.Bookmarks["alerts"]); return nil }}
	w.Pipeline = New(w.cfg, w.deps)
	if err := w.TakeOver(t.Context()); err != nil || !slices.Equal(stored, []string{"pending", "theft"}) {
		t.Errorf("stored %q: %v", stored, err)
	}
	w.handle(t, theft) // the journal has it, too
	if n := len(w.intentsTo(t, escalation.Revoke)); n != 1 {
		t.Errorf("%d revocations, want 1", n)
	}
}
