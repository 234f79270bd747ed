package response_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	. "custom-vault/internal/respond/response"
)

// overtaken is a store of a worker that another one overtakes right before it begins its plan.
type overtaken struct {
	Store
	by func()
}

func (o overtaken) BeginPlan(ctx context.Context, plan Plan, budget escalation.Budget, events ...event.Message) (string, error) {
	o.by()
	return o.Store.BeginPlan(ctx, plan, budget, events...)
}

// Two workers have asked the guards, and both were told that a seal is left. Only one of them gets it.
func TestTwoWorkersDoNotUseOneBudgetTwice(t *testing.T) {
	t.Parallel()
	for name, budget := range map[string]escalation.Budget{"of the hour": {Hour: 1, Day: 9}, "of the day": {Hour: 9, Day: 1}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				w.config.Budgets = map[escalation.Action]escalation.Budget{escalation.Seal: budget}
				w.want(t, "int-1", decision())
				slow := w.config
				slow.Store = overtaken{w.store, func() {
					graver := decision()
					graver.Severity++
					w.want(t, "int-2", graver)
					if err := New(w.config).Work(t.Context(), SealsOf("prod")); err == nil {
						t.Error("the other worker has taken both intents")
					}
				}}
				w.config.Store = onlyFirst{w.store, new(bool)}
				if err := New(slow).Work(t.Context(), SealsOf("prod")); err != nil {
					t.Fatal(err)
				}
				if got := w.states(t); got != "dispatched sealed held" || w.last(t).detail != RefusedBudget {
					t.Errorf("told %s: %+v", got, w.last(t))
				}
				if got := w.sent(); len(got) != 1 {
					t.Errorf("orders %q", got)
				}
			})
		})
	}
}

// onlyFirst is a store of a worker that ends when it asks for a second intent.
type onlyFirst struct {
	Store
	asked *bool
}

func (o onlyFirst) NextIntent(ctx context.Context, lane Lane) (Intent, bool, error) {
	if *o.asked {
		return Intent{}, false, errCrash
	}
	*o.asked = true
	return o.Store.NextIntent(ctx, lane)
}

// Somebody else was faster, and every node is sealed before any order has left: nothing was used up, so the next attack
// is acted on. Whoever goes on after a crash must not take his own seal for somebody else's.
func TestAPlanThatFoundEverythingSealedGivesItsBudgetBack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		dies   int  // at which call of the store; 0: never
		after  bool // it was done
		sealed bool // by somebody else, before the plan or while the daemon is gone
		second string
	}{
		"sealed before":                             {sealed: true, second: "sealed"},
		"sealed by us":                              {second: "held"},
		"sealed by others after a crash":            {dies: 4, after: true, sealed: true, second: "sealed"},
		"sealed by us, with a crash in between":     {dies: 6, second: "held"},
		"sealed by us, with a crash at the receipt": {dies: 6, after: true, second: "held"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{obeys()}, func(t *testing.T, w *world) {
				w.want(t, "int-1", decision())
				if c.dies > 0 && !w.die(t, c.dies, c.after) {
					t.Fatal("it lives")
				}
				if c.sealed {
					w.seal("001")
				}
				time.Sleep(time.Second)
				w.respond(t)
				if first := w.last(t); first.state != "sealed" || strings.Contains(first.sentence, "Somebody else sealed it") != c.sealed {
					t.Errorf("%+v", first)
				}
				w.change(func() { w.nodes["vault-1"].sealed = false })
				w.want(t, "int-2", decision())
				w.respond(t)
				if got := w.last(t); got.state != c.second {
					t.Errorf("the second attack: %+v", got)
				}
			})
		})
	}
}
