package responder_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	. "custom-vault/internal/respond/responder"
	. "custom-vault/internal/respond/response"
)

// sluggish is a store whose writes succeed after ten seconds.
type sluggish struct{ Store }

func (s sluggish) SaveGoals(ctx context.Context, c Change) error {
	time.Sleep(10 * time.Second)
	return s.Store.SaveGoals(ctx, c)
}

func TestAManualSealIsJournalledBeforeItIsSentWhileTheStoreIsSlow(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		spool := filepath.Join(filepath.Dir(w.path), "spool")
		w.config.Store, w.config.Spool = sluggish{w.store}, spool
		r, end := w.run(t)
		defer end()
		intent, err := NewCommanded(byAlice(escalation.Seal), Trigger{Plan: "plan-1"}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = r.Order(t.Context(), intent) }()
		time.Sleep(time.Second) // less than Order waits, so only the order's own task can have written the file
		if text, err := os.ReadFile(spool); len(w.sent()) != 1 || !strings.Contains(string(text), "sent plan-1") {
			t.Errorf("orders %q, and the spool file has %q, %v", w.sent(), text, err)
		}
		time.Sleep(2 * time.Second)
		if s, _, err := r.Standing(t.Context(), "plan-1"); err != nil || s.Ending != Met || !s.Unstored {
			t.Errorf("%+v, %v", s, err)
		}
		time.Sleep(8 * time.Second)
		if _, err := os.Stat(spool); err != nil {
			t.Errorf("the store has only the first step, and the file is gone: %v", err)
		}
		time.Sleep(time.Minute)
		if _, err := os.Stat(spool); err == nil || w.states(t) != "dispatched sealed" {
			t.Errorf("the file is still there, or the events are %s", w.states(t))
		}
	})
}
