package pipeline

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/store"
)

var maxLate, maxLeft = pending.Identity.Limit(), pending.Response.Limit()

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
	if len(w.pending.List(pending.Proof)) != 0 {
		t.Errorf("%d wait that are too old to act on", len(w.pending.List(pending.Proof)))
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
		w.clock.pass(pending.FlushUngrouped)
	}
	w.handle(t)
	if n := w.waits(t); n != maxLate {
		t.Errorf("%d are kept, at most %d may wait", n, maxLate)
	}
	w.restart(t)
	if n := len(w.pending.List(pending.Identity)); n != maxLate {
		t.Errorf("%d wait after the restart", n)
	}
}

func TestATokenKeepsItsMakersProtectionOverARestart(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t, func(c *config.Config) { c.Declared.Protected = []declared.Who{"11111111-2222-3333-4444-555555555555"} })
	rules, err := escalation.Compile("test", []escalation.Rule{
		{Name: "known", When: `rule.id == "100611" and actor.rung == "accessor"`, Action: escalation.Seal, Alone: true},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.deps.Rules = rules
	w.windows.Add(observe.Doing{
		Cluster: "prod", Subject: "entity:" + string(w.cfg.Declared.Protected[0]), Accepted: w.accepted(recordedAt),
		Record: &alert.Record{
			Type: "response", Time: recordedAt.Add(-time.Minute), RequestID: "r", Operation: "update", Path: "auth/token/create",
			Response: alert.Response{AuthAccessor: "child"},
		},
	})
	if first := w.handle(t, readAt("1", "child", 39)).Decided[0]; !first.Input.Declared.Protected || w.waits(t) != 1 {
		t.Fatalf("%+v, %d wait", first.Input.Declared, w.waits(t))
	}
	w.restart(t)
	r.away.Store(false)
	var again escalation.Decision
	w.deps.OnDecided = func(d *Decided) { again = d.Decision }
	w.again(t, true)
	if held := again.HeldOn(escalation.Seal); len(w.intents(t)) != 0 || len(held) != 1 || held[0].Guard != "protected" {
		t.Errorf("%+v", again)
	}
}

// 0.1.0 wrote the file, about the same lines as the tests above have.
func TestWaitsOfTheLastReleaseGoOn(t *testing.T) {
	t.Parallel()
	var stored map[string]struct {
		Key, Awaits string
		Since       time.Time
		Detail      json.RawMessage
	}
	if text, err := os.ReadFile("testdata/waits-0.1.0.json"); err != nil || json.Unmarshal(text, &stored) != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		next func(*world)
		want escalation.Action
	}{
		"identity":   {func(w *world) { w.again(t, true) }, escalation.Revoke},
		"proof":      {func(w *world) { w.handle(t, apart(20, time.Second).arrive(20)[:19]...) }, escalation.Seal},
		"seal":       {func(w *world) { w.decideLeft(t.Context()) }, escalation.Seal},
		"revocation": {func(w *world) { w.handle(t, readsAt("1", "bob", 39)); w.decideLeft(t.Context()) }, escalation.Revoke},
	} {
		w, old := newWorld(t), stored[name]
		if c.want == escalation.Revoke {
			w = newWorld(t, revokesReaders(t, config.ModeArmed))
		}
		wait := store.Wait{Awaits: old.Awaits, Since: old.Since, Detail: string(old.Detail)}
		hex.Decode(wait.Key[:], []byte(old.Key))
		if err := w.store.Commit(t.Context(), store.Commit{Waits: []store.Wait{wait}}); err != nil {
			t.Fatal(err)
		}
		w.restart(t)
		w.deps.Tuned = func(string) bool { return true }
		c.next(w)
		if n := len(w.intentsTo(t, c.want)); n != 1 || w.waits(t) != 0 {
			t.Errorf("%s: %d intents, %d still wait", name, n, w.waits(t))
		}
	}
}
