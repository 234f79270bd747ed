package storetest

import (
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// What a responder does with a store, for tests that have none.

// NextIntent is the gravest intent to do something at a cluster that waits; ok is false where there is none.
func NextIntent(t testing.TB, s *store.Store, cluster string, action escalation.Action) (next response.Intent, ok bool) {
	t.Helper()
	all, err := s.WaitingIntents(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if i := slices.IndexFunc(all, func(n response.Intent) bool { return n.Cluster == cluster && n.Action == action }); i >= 0 {
		return all[i], true
	}
	return next, false
}

// DropIntent ends an intent without a plan.
func DropIntent(t testing.TB, s *store.Store, id string) {
	t.Helper()
	save(t, s, response.Change{At: now, Dropped: []response.Dropped{{Intent: id, Reason: "test"}}})
}

// SavePlan keeps a plan. Without a state it runs. One that has closed something has had its effect at its end.
func SavePlan(t testing.TB, s *store.Store, plan response.Plan, events ...event.Message) {
	t.Helper()
	switch plan.State {
	case "":
		plan.State = response.PlanRunning
	case response.PlanClosed, response.PlanPartly:
		plan.Effect = plan.Ended
	}
	save(t, s, response.Change{At: plan.Started, Plans: []response.Plan{plan}, Events: events})
}

// RunningPlans are the plans that have not ended.
func RunningPlans(t testing.TB, s *store.Store) []response.Plan {
	t.Helper()
	return slices.DeleteFunc(goals(t, s, now).Plans, func(p response.Plan) bool { return p.State != response.PlanRunning })
}

func goals(t testing.TB, s *store.Store, since time.Time) response.Restored {
	t.Helper()
	all, err := s.Goals(t.Context(), since)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func save(t testing.TB, s *store.Store, c response.Change) {
	t.Helper()
	if err := s.SaveGoals(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}
