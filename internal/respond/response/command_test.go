package response_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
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
				w.config.Budgets, w.state = nil, c.state
				w.order(t, byAlice(escalation.Seal))
				w.respond(t)
				w.order(t, byAlice(escalation.Seal))
				w.respond(t)
				if got := w.states(t); got != c.told {
					t.Errorf("told %s", got)
				}
				if last := w.last(t); !strings.Contains(last.sentence, "because alice has ordered it: the token is on a paste site") {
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
		"not built": func(c *Command) { c.Action = escalation.Revoke },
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

// steps is an act that is done after so many steps.
type steps struct {
	left  int
	takes time.Duration
	seen  []Progress
}

func (s *steps) Step(ctx context.Context, task Task) (Progress, error) {
	time.Sleep(s.takes)
	s.seen = append(s.seen, task.Before)
	s.left--
	thing := Thing{Name: "token bob", Tried: true}
	if s.left <= 0 {
		thing.Proved = time.Now()
	}
	return Progress{Things: []Thing{thing}}, ctx.Err()
}

func TestAnActGoesOnUntilItIsProved(t *testing.T) {
	t.Parallel()
	for left, want := range map[int]string{1: "dispatched proved", 3: "dispatched proved", 1000: "dispatched partly"} {
		in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
			act, began := &steps{left: left}, time.Now()
			w.config.Acts = map[escalation.Action]Act{escalation.Revoke: act}
			w.order(t, byAlice(escalation.Revoke))
			w.respond(t)
			if got := w.states(t); got != want || len(w.sent()) != 0 {
				t.Errorf("%d steps: told %s, orders %q", left, got, w.sent())
			}
			if plans, err := w.store.Revocations(t.Context(), began); err != nil || len(plans) != 1 {
				t.Errorf("%d steps: plans that have ended: %+v, %v", left, plans, err)
			}
			if left == 3 && (len(act.seen) != 3 || len(act.seen[0].Things) != 0 || len(act.seen[2].Things) != 1) {
				t.Errorf("steps saw %+v", act.seen)
			}
		})
	}
}

// A rule asked for a seal, and a guard holds it back. Another rule asked to revoke the token, and that is done.
func TestTheLowerActIsDoneWhereTheHigherOneIsHeldBack(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.config.Acts = map[escalation.Action]Act{escalation.Revoke: &steps{left: 1}}
		w.config.Budgets = map[escalation.Action]escalation.Budget{escalation.Revoke: {Hour: 1, Day: 1}}
		w.state.Armed = map[escalation.Action]struct{}{escalation.Revoke: {}}
		d := decision()
		d.Action, d.By, d.Held = escalation.Revoke, "stolen-token", []escalation.Held{{Guard: "corroboration", Reason: "one sign is not enough"}}
		w.want(t, "int-1", d)
		w.respond(t)
		if got := w.states(t); got != "dispatched proved" || !strings.Contains(w.last(t).sentence, "rule stolen-token") {
			t.Errorf("told %s: %s", got, w.last(t).sentence)
		}
	})
}

// A token that cannot be revoked keeps no seal waiting.
func TestASealDoesNotWaitForOtherResponses(t *testing.T) {
	t.Parallel()
	in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
		w.config.Acts = map[escalation.Action]Act{escalation.Revoke: &steps{left: 1000, takes: 5 * time.Second}}
		_, end := w.run(t)
		w.order(t, byAlice(escalation.Revoke))
		time.Sleep(IdleLook + time.Second)
		w.want(t, "int-1", decision())
		time.Sleep(IdleLook + time.Second)
		synctest.Wait()
		if got := w.states(t); got != "dispatched dispatched sealed" {
			t.Errorf("told %s", got)
		}
		end()
	})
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
		if mute, err := w.responder.RollCall(t.Context(), drill); err != nil || strings.Join(mute, " ") != "vault-2" || w.states(t) != "drilled" {
			t.Errorf("mute %q, events %s, %v", mute, w.states(t), err)
		}
		w.state.Halted = true
		if _, err := w.responder.RollCall(t.Context(), drill); err != nil || len(w.sent()) != 2 {
			t.Errorf("halted: orders %q, %v", w.sent(), err)
		}
	})
}
