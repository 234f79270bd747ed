package pipeline

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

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

func TestTheNextBatchWaitsForAnIntent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.store.commits = 1
	if w.process(t.Context(), w.jobOf("1", readsAt("1", "bob", 39))) == nil {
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
	if err := w.process(ctx, w.jobOf("1", readsAt("1", "bob", 39))); err != nil || len(w.intents(t)) != 1 {
		t.Errorf("the intent is lost: %v", err)
	}
}

func TestAReloadOnAFullDiskLosesNoDecision(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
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
		w.processWithRetry(ctx, w.jobOf("theft", theft))
		if err := w.Run(ctx); err != nil { // which only ends
			t.Fatal(err)
		}
		if New(w.cfg, w.deps).TakeOver(t.Context()) == nil {
			t.Error("the next pipeline begins while the disk is full")
		}
		var stored []string
		w.deps.Store = gated{w.store, func(c store.Commit) error { stored = append(stored, c.Bookmarks["alerts"]); return nil }}
		w.Pipeline = New(w.cfg, w.deps)
		if err := w.TakeOver(t.Context()); err != nil || !slices.Equal(stored, []string{"theft"}) {
			t.Errorf("stored %q: %v", stored, err)
		}
		w.handle(t, theft) // the journal has it, too
		if n := len(w.intentsTo(t, escalation.Revoke)); n != 1 {
			t.Errorf("%d revocations, want 1", n)
		}
	})
}

// A later cursor would skip the alerts of the commit that has failed.
func TestNoCursorPassesACommitThatFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		var tried []string
		w.deps.Store = gated{w.store, func(c store.Commit) error { tried = append(tried, c.Bookmarks["alerts"]); return errFault }}
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		s := scriptOf("alerts", []string{lineOf("1", "100611", 3, "bob")}, []string{lineOf("2", "100611", 3, "bob")})
		if err := w.Run(ctx, slow{s}); err != nil || len(tried) < 2 || slices.Contains(tried[:len(tried)-1], "alerts2") {
			t.Errorf("tried %q: %v", tried, err)
		}
		if len(w.unstored) == 0 || w.unstored[0].Bookmarks["alerts"] != "alerts1" {
			t.Errorf("%d commits are left for the next pipeline, and the failed one is not the first", len(w.unstored))
		}
	})
}
