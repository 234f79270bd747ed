package responder_test

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	. "custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

func byAlice(action escalation.Action) Command {
	return Command{By: "alice", Why: "the token is on a paste site", Cluster: "prod", Action: action}
}

// order has a person order something.
func (w *world) order(t *testing.T, c Command) {
	t.Helper()
	intent, err := NewCommanded(c, Trigger{}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if err := w.store.Commit(t.Context(), store.Commit{At: time.Now(), Intents: []Intent{intent}}); err != nil {
		t.Fatal(err)
	}
}

// What rules may do is no matter to a person: not whether they are armed, how often they have sealed, or how old an
// alert is. The halt file and observe_only are.
func TestAPersonsOrderIsCarriedOutUnlessEverythingIsStopped(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		state escalation.State
		told  string
	}{
		"nothing is armed":  {escalation.State{}, "dispatched sealed dispatched sealed"},
		"the halt file":     {escalation.State{Halted: true}, "held held"},
		"observe_only":      {escalation.State{ObserveOnly: true}, "held held"},
		"nobody knows that": {escalation.State{HaltUnknown: "permission denied"}, "held held"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys(), obeys()}, func(t *testing.T, w *world) {
				w.config.Site.Budgets, w.state = nil, c.state
				w.order(t, byAlice(escalation.Seal))
				w.respond(t)
				w.order(t, byAlice(escalation.Seal))
				w.respond(t)
				if got := w.states(t); got != c.told {
					t.Errorf("told %s", got)
				}
				if last := w.last(t); !strings.Contains(last.sentence, "alice") || !strings.Contains(last.sentence, byAlice(0).Why) {
					t.Errorf("%+v", last)
				}
			})
		})
	}
}

// A seal by hand takes nothing off the budget: the next attack is acted on.
func TestAPersonsSealLeavesTheBudgetToTheRules(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.order(t, byAlice(escalation.Seal))
		w.respond(t)
		w.change(func() { w.nodes["vault-1"].sealed = false })
		w.want(t, "int-1", decision())
		w.respond(t)
		if got := w.states(t); got != "dispatched sealed dispatched sealed" {
			t.Errorf("told %s", got)
		}
	})
}

func TestAnOrderWithoutANameOrAReasonIsDropped(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*Command){
		"nobody":    func(c *Command) { c.By = "" },
		"no reason": func(c *Command) { c.Why = "" },
		"no act":    func(c *Command) { c.Action = escalation.Notify },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				c := byAlice(escalation.Seal)
				change(&c)
				w.order(t, c)
				w.respond(t)
				if got := w.states(t); got != "held" || len(w.sent()) != 0 {
					t.Errorf("told %s, orders %q", got, w.sent())
				}
			})
		})
	}
}

func TestARollCallNamesWhoIsMuteAndLeavesNoEvent(t *testing.T) {
	t.Parallel()
	in(t, []*agent{says(alert.ReportDrill), says(alert.ReportDrill), says(alert.ReportDrill)}, func(t *testing.T, w *world) {
		w.order(t, byAlice(escalation.Drill))
		w.respond(t)
		drill, _, err := w.store.LastDrill(t.Context(), "prod")
		if err != nil {
			t.Fatal(err)
		}
		w.agents["002"], w.agents["003"] = sentInVain(), notActive()
		_, end := w.run(t)
		defer end()
		if mute, err := w.responder.RollCall(t.Context(), drill); err != nil || strings.Join(mute, " ") != "vault-2" || w.states(t) != "drilled" {
			t.Errorf("mute %q, events %s, %v", mute, w.states(t), err)
		}
		w.change(func() { w.state.Halted = true })
		if _, err := w.responder.RollCall(t.Context(), drill); err != nil || len(w.sent()) != 2 {
			t.Errorf("halted: orders %q, %v", w.sent(), err)
		}
	})
}
