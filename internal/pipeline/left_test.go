package pipeline

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/storetest"
)

// readsAt are ten reads by an accessor at a second of the minute in which lineOf's are.
func readsAt(name, accessor string, second int) string {
	return strings.ReplaceAll(lineOf(name, "100617", 14, accessor), "14:39:39Z", fmt.Sprintf("14:39:%02dZ", second))
}

// beginPlan takes the next intent, as the responder does.
func (w *world) beginPlan(t *testing.T) response.Plan {
	t.Helper()
	intent, ok := storetest.NextIntent(t, w.store.Store, "prod", escalation.Seal)
	if !ok {
		t.Fatalf("the intent is missing or wrong: %+v", intent)
	}
	plan := response.Plan{
		ID: "plan-" + intent.ID, Intent: intent.ID, Cluster: "prod", Action: intent.Action, State: response.PlanRunning,
		Started: w.clock.now(), Deadline: w.clock.now().Add(time.Minute), Detail: "{}",
	}
	storetest.SavePlan(t, w.store.Store, plan)
	return plan
}

func (w *world) endPlan(t *testing.T, plan response.Plan, state string, at time.Time) {
	t.Helper()
	plan.State, plan.Ended = state, at
	storetest.SavePlan(t, w.store.Store, plan)
}

// Vault was sealed and unsealed, and is robbed again, while the plan still counts as running. Or the plan seals
// nothing.
func TestAnAlertThatWasLeftToAResponseIsNotLost(t *testing.T) {
	t.Parallel()
	sealed := time.Date(2026, 11, 24, 14, 39, 41, 0, time.UTC)
	for name, c := range map[string]struct {
		state string
		read  int // the second of the later reads
		seals int
	}{
		"sealed before it":      {response.PlanClosed, 44, 1},
		"sealed after it":       {response.PlanClosed, 40, 0},
		"sealed in part":        {response.PlanPartly, 40, 1},
		"failed":                {response.PlanFailed, 40, 1},
		"held back before that": {"", 40, 1},
	} {
		for _, restarted := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", restarted ", restarted), func(t *testing.T) {
				t.Parallel()
				w := newWorld(t, func(cfg *config.Config) {
					if cfg.Decide.SealsPerDay = 10; c.state == response.PlanFailed {
						cfg.Decide.SealsPerDay = 1 // which is given back
					}
				})
				w.handle(t, readsAt("1", "bob", 39))
				var plan response.Plan
				if c.state != "" {
					plan = w.beginPlan(t)
				}
				again := w.handle(t, readsAt("2", "bob", c.read)).Decided[0]
				if again.Decision.Held[0].Guard != "plan-running" || w.waits(t) != 1 {
					t.Fatalf("%+v, %d wait", again.Decision, w.waits(t))
				}
				if restarted {
					w.restart(t)
				}
				w.decideLeft(t.Context())
				if w.waits(t) != 1 {
					t.Fatal("it was decided again while the response was under way")
				}
				if c.state == "" {
					w.intents(t) // and drops them
				} else {
					w.endPlan(t, plan, c.state, sealed)
				}
				events := len(w.outbox(t))
				w.decideLeft(t.Context())
				w.decideLeft(t.Context())
				if n := len(w.intents(t)); n != c.seals || w.waits(t) != 0 || len(w.pending.List(pending.Response)) != 0 {
					t.Errorf("%d more seals, want %d; %d wait", n, c.seals, w.waits(t))
				}
				if n := len(w.outbox(t)) - events; n != c.seals {
					t.Errorf("%d more events, want %d", n, c.seals)
				}
				body := w.outbox(t)[event.IDOf(event.KindEnriched, again.Alert.Key.String(), "uncovered")]
				if got := gjson.Get(body, "custom_vault.decision.action").String(); c.seals > 0 && got != "seal" {
					t.Errorf("the event says %q", got)
				}
			})
		}
	}
}

// Whoever was robbed by many at once is sealed but once more, and a store that fails loses nothing.
func TestOneSealFollowsForAllThatWereLeft(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.handle(t, readsAt("1", "bob", 39))
	plan := w.beginPlan(t)
	var lines []string
	for i := range 2 * maxLeft {
		lines = append(lines, readsAt(fmt.Sprint("a", i), fmt.Sprint("thief-", i), 43), readsAt(fmt.Sprint("b", i), fmt.Sprint("thief-", i), 42))
	}
	w.handle(t, lines...)
	if n := w.waits(t); n != maxLeft || len(w.pending.List(pending.Response)) != maxLeft {
		t.Errorf("%d and %d wait, at most %d may", n, len(w.pending.List(pending.Response)), maxLeft)
	}
	w.endPlan(t, plan, response.PlanFailed, w.clock.now())
	w.store.mu.Lock()
	w.store.commits = 1
	w.store.mu.Unlock()
	w.decideLeft(t.Context())
	if n := len(w.intents(t)); n != 1 || len(w.pending.List(pending.Response)) != maxLeft-1 {
		t.Errorf("%d seals at once, %d wait on", n, len(w.pending.List(pending.Response)))
	}
}

// The line looks by itself, though nothing comes.
func TestTheLineLooksWhetherAResponseHasEnded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.handle(t, readsAt("1", "bob", 39))
		plan := w.beginPlan(t)
		w.handle(t, readsAt("2", "bob", 44))
		w.endPlan(t, plan, response.PlanFailed, w.clock.now())
		acted := make(chan int, 10)
		w.deps.Committed = func(_, intents int) { acted <- intents }
		stop, ended := running(t, w, scriptOf("alerts"))
		for await(t, acted, "a response") == 0 {
			continue
		}
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
	})
}

// A daemon that never lived for a second did not seal.
func TestWaitingAlertsAreDecidedAsSoonAsTheDaemonHasCaughtUp(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.handle(t, readsAt("1", "bob", 39))
		plan := w.beginPlan(t)
		w.handle(t, readsAt("2", "bob", 44))
		w.endPlan(t, plan, response.PlanFailed, w.clock.now())
		w.restart(t)
		acted := make(chan int, 10)
		w.deps.Committed = func(_, intents int) { acted <- intents }
		began := time.Now()
		stop, ended := running(t, w, scriptOf("alerts", nil))
		for await(t, acted, "a response") == 0 {
			continue
		}
		if waited := time.Since(began); waited >= pollEvery {
			t.Errorf("the response waited %s", waited)
		}
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
	})
}

// Who it was is found out while the alert's own response is under way.
func TestAnAlertIsNotLeftToItsOwnResponse(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t)
	w.handle(t, readsAt("1", "bob", 39))
	w.beginPlan(t)
	r.away.Store(false)
	w.again(t, true)
	if len(w.pending.List(pending.Response)) != 0 || w.waits(t) != 0 {
		t.Errorf("%d wait for the response, %d in all", len(w.pending.List(pending.Response)), w.waits(t))
	}
}
