package pipeline

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
)

// restart ends the process: what follows knows only what is in the store.
func (w *world) restart(t *testing.T) {
	t.Helper()
	kept, err := w.store.Waits(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	deps := w.deps
	deps.Memory = NewMemory()
	deps.Memory.Restore(kept)
	w.Pipeline = New(w.cfg, deps)
	w.restoreWaits()
}

func (w *world) waits(t *testing.T) int {
	t.Helper()
	kept, err := w.store.Waits(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return len(kept)
}

// Vault was away when ten reads were decided on. It is back after the daemon was restarted.
func TestABetterNameIsFoundAfterARestart(t *testing.T) {
	t.Parallel()
	for name, down := range map[string]time.Duration{"at once": time.Second, "after hours": 3 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := awayWorld(t)
			rules, err := escalation.Compile("test", []escalation.Rule{{Name: "known", When: `actor.rung == "accessor"`, Action: escalation.Seal, Alone: true}})
			if err != nil {
				t.Fatal(err)
			}
			w.deps.Rules = rules
			first := w.handle(t, lineOf("1", "100611", 12, "bob")).Decided[0]
			if first.Decision.Action == escalation.Seal || w.waits(t) != 1 {
				t.Fatalf("%+v, %d wait", first.Decision, w.waits(t))
			}
			w.clock.pass(down)
			w.restart(t)
			r.away.Store(false)
			w.again(t, true)
			if w.outbox(t)[event.IDOf(event.KindEnriched, first.Alert.Key.String(), "late")] == "" {
				t.Error("nothing was found out after the restart")
			}
			if n := len(w.intents(t)); n != 1 && down < time.Hour || n != 0 && down > time.Hour {
				t.Errorf("%d seals after %s", n, down)
			}
			w.handle(t)
			if n := w.waits(t); n != 0 {
				t.Errorf("%d still wait", n)
			}
		})
	}
}

// The rule counts twenty, and the first records come after the daemon was restarted.
func TestAClaimIsProvedAfterARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	lines := apart(20, time.Second).arrive(20)
	first := w.handle(t, lines[19]).Decided[0]
	if len(first.Decision.Held) != 1 || w.waits(t) != 1 {
		t.Fatalf("%+v, %d wait", first.Decision, w.waits(t))
	}
	w.restart(t)
	w.deps.Tuned = func(string) bool { return true }
	w.handle(t, lines[:19]...)
	if n := len(w.intents(t)); n != 1 || w.waits(t) != 0 {
		t.Errorf("%d seals, %d still wait", n, w.waits(t))
	}
	w.handle(t, slices.Concat(apart(20, time.Second).arrive(20)[19:])...) // known already
	w.clock.pass(2 * time.Hour)
	w.restart(t)
	if len(w.unproved) != 0 {
		t.Errorf("%d wait that are too old to act on", len(w.unproved))
	}
}

func TestTheStoreKeepsNoMoreThanMayWait(t *testing.T) {
	t.Parallel()
	w, _ := awayWorld(t)
	for i := range 3 {
		var lines []string
		for j := range maxLate/2 + 5 {
			lines = append(lines, lineOf(fmt.Sprint(i, "-", j), "100601", 3, "bob"))
		}
		w.handle(t, lines...)
		w.clock.pass(keepInforming)
	}
	w.handle(t)
	if n := w.waits(t); n != maxLate {
		t.Errorf("%d are kept, at most %d may wait", n, maxLate)
	}
	w.restart(t)
	if n := len(w.late.all()); n != maxLate {
		t.Errorf("%d wait after the restart", n)
	}
}
