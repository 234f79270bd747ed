package storetest

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

func testGuardsSeeEachChangeOfPlansAndSilencesAtOnce(t *testing.T, open Open) {
	s := open(t)
	check := func(when string, at time.Time, waiting bool, used, silences int) {
		t.Helper()
		state, err := s.PlanState(t.Context(), "prod", escalation.Seal, at)
		if err != nil || state.Waiting != waiting || state.Used != used {
			t.Errorf("%s: %+v, %v", when, state, err)
		}
		if all, err := s.Silences(t.Context(), at); err != nil || len(all) != silences {
			t.Errorf("%s: %+v, %v", when, all, err)
		}
	}
	check("at first", now, false, 0, 0)
	intent := keepIntent(t, s, "i", "prod", 14, now)
	check("with an intent", now, true, 0, 0)
	begin(t, s, planOf(intent, "p"))
	check("with its plan", now, false, 0, 0)
	end(t, s, planOf(intent, "p"), response.PlanClosed)
	check("with its effect", now, false, 1, 0)
	if err := s.AddSilence(t.Context(), escalation.Silence{ID: "s", Begin: now, Until: now.Add(time.Hour)}, ledger.Entry{Kind: ledger.Silenced, At: now}); err != nil {
		t.Fatal(err)
	}
	check("with a silence", now, false, 1, 1)
	check("an hour later", now.Add(time.Hour), false, 0, 0)
	check("the clock is set back", now, false, 1, 1)
}

func keepIntent(t testing.TB, s DB, id, cluster string, severity int, at time.Time) response.Intent {
	t.Helper()
	n := response.Intent{ID: id, Cluster: cluster, Action: escalation.Seal, Severity: severity, Created: at, Detail: `{"of":"` + id + `"}`}
	if err := s.Commit(t.Context(), store.Commit{At: at, Intents: []response.Intent{n}}); err != nil {
		t.Fatal(err)
	}
	return n
}

func planOf(intent response.Intent, id string) response.Plan {
	return response.Plan{
		ID: id, Intent: intent.ID, Cluster: intent.Cluster, Action: intent.Action, State: response.PlanRunning,
		Started: now, Deadline: now.Add(time.Minute), Detail: "{}",
	}
}

func eventOf(id string) event.Message {
	return event.Message{Destination: event.Analysisd, EventID: "event-" + id, Body: []byte("{}")}
}

func begin(t *testing.T, s DB, plan response.Plan) {
	t.Helper()
	SavePlan(t, s.Store, plan, eventOf(plan.ID))
}

func end(t *testing.T, s DB, plan response.Plan, state string) {
	t.Helper()
	plan.State, plan.Ended = state, now
	SavePlan(t, s.Store, plan, eventOf(plan.ID+"-"+state))
}

func testTheGravestIntentComesFirstAmongEqualsTheOldest(t *testing.T, open Open) {
	s := open(t)
	late := keepIntent(t, s, "late", "prod", 14, now.Add(time.Second))
	mild := keepIntent(t, s, "mild", "prod", 9, now.Add(-time.Hour))
	early := keepIntent(t, s, "early", "prod", 14, now)
	keepIntent(t, s, "dropped", "staging", 15, now)
	DropIntent(t, s.Store, "dropped")
	got, err := s.WaitingIntents(t.Context())
	if diff := cmp.Diff([]response.Intent{early, late, mild}, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func stateOfPlans(t *testing.T, s DB, cluster string) store.PlanState {
	t.Helper()
	state, err := s.PlanState(t.Context(), cluster, escalation.Seal, now.Add(-time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func testABegunPlanTakesItsIntentAndTellsIt(t *testing.T, open Open) {
	s := open(t)
	plan := planOf(keepIntent(t, s, "int", "prod", 14, now), "plan")
	if got := stateOfPlans(t, s, "prod"); got != (store.PlanState{Waiting: true}) {
		t.Errorf("an intent waits: %+v", got)
	}
	begin(t, s, plan)
	if _, ok := NextIntent(t, s.Store, "prod", escalation.Seal); ok {
		t.Error("the intent still waits")
	}
	if got := DueIDs(t, s, now, 10); got != "event-plan" {
		t.Errorf("events: %s", got)
	}
	if got := stateOfPlans(t, s, "prod"); got != (store.PlanState{Running: true, Began: now}) {
		t.Errorf("it runs: %+v", got)
	}
	end(t, s, plan, "closed")
	if got := stateOfPlans(t, s, "prod"); got != (store.PlanState{Used: 1, Closed: now, Began: now}) {
		t.Errorf("it ended: %+v", got)
	}
	if got := stateOfPlans(t, s, "staging"); got != (store.PlanState{}) {
		t.Errorf("another cluster: %+v", got)
	}
}

// Orders may have left. If no node was seen to close, there was no outage: the next alert must not be refused for it.
func testAPlanWithoutAnEffectTakesNothingOffTheBudget(t *testing.T, open Open) {
	s := open(t)
	plan := planOf(keepIntent(t, s, "int-1", "prod", 14, now), "plan-1")
	plan.State, plan.Ended = response.PlanPartly, now
	save(t, s.Store, response.Change{At: now, Plans: []response.Plan{plan}})
	if got := stateOfPlans(t, s, "prod"); got != (store.PlanState{Began: now}) {
		t.Errorf("%+v", got)
	}
}

func testAnIntentNeverGetsASecondPlan(t *testing.T, open Open) {
	s := open(t)
	intent := keepIntent(t, s, "int", "prod", 14, now)
	var saving sync.WaitGroup
	for i := range 16 {
		saving.Go(func() {
			_ = s.SaveGoals(t.Context(), response.Change{At: now, Plans: []response.Plan{planOf(intent, fmt.Sprint("plan-", i))}})
		})
	}
	saving.Wait()
	if plans := RunningPlans(t, s.Store); len(plans) != 1 {
		t.Errorf("running: %v", plans)
	}
}

func testGoalsAreThereAfterAReopening(t *testing.T, open Open) {
	s := open(t)
	old := now.Add(-48 * time.Hour)
	plan := func(id, state string, started, ended time.Time) response.Plan {
		return response.Plan{ID: id, Intent: "int-" + id, Action: escalation.Seal, State: state, Started: started, Deadline: now, Ended: ended}
	}
	want := response.Restored{
		Plans: []response.Plan{plan("running", response.PlanRunning, old, time.Time{}), plan("released", response.PlanClosed, now, now)},
		Holds: []response.Hold{{Plan: "for-good", Entity: "e-1"}, {Plan: "ended", Entity: "e-2", Until: now, Ended: now, How: "enabled"}},
		Fence: 9_000,
	}
	change := response.Change{
		At: now, Fence: want.Fence, Entries: []ledger.Entry{{Kind: ledger.Released, ID: "released released", At: now}},
		Plans: append([]response.Plan{plan("old", response.PlanClosed, old, old)}, want.Plans...),
		Holds: append([]response.Hold{{Plan: "old", Ended: old}}, want.Holds...),
	}
	save(t, s.Store, change)
	save(t, s.Store, change) // its end may not have been known
	save(t, s.Store, response.Change{At: now, Plans: []response.Plan{plan("released", response.PlanRunning, now, time.Time{})}})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	want.Plans[1].Released = true
	if diff := cmp.Diff(want, goals(t, s.Reopen(t).Store, now)); diff != "" {
		t.Error(diff)
	}
}

func testSilencesAreBoundedAndEndByThemselves(t *testing.T, open Open) {
	s := open(t)
	add := func(id string, at time.Time) error {
		return s.AddSilence(t.Context(), escalation.Silence{ID: id, Begin: at, Until: at.Add(time.Hour)}, ledger.Entry{Kind: ledger.Silenced, At: at, Text: id})
	}
	count := func(at time.Time) int {
		all, err := s.Silences(t.Context(), at)
		if err != nil {
			t.Fatal(err)
		}
		return len(all)
	}
	for i := range escalation.MaxSilences {
		if err := add(fmt.Sprint(i), now); err != nil {
			t.Fatal(err)
		}
	}
	if err := add("more", now); !errors.Is(err, store.ErrSilences) {
		t.Errorf("one too many: %v", err)
	}
	end := func(id string) error {
		return s.EndSilence(t.Context(), id, ledger.Entry{Kind: ledger.Silenced, At: now, Text: "ended"})
	}
	if err := end("7"); err != nil || count(now) != escalation.MaxSilences-1 {
		t.Errorf("%d are left: %v", count(now), err)
	}
	if err := end("7"); !errors.Is(err, store.ErrNoSilence) {
		t.Errorf("ended twice: %v", err)
	}
	later := now.Add(time.Hour)
	if n := count(later); n != 0 {
		t.Errorf("%d go on when they are over", n)
	}
	if err := add("later", later); err != nil || count(now) != 1 {
		t.Errorf("%d are kept: %v", count(now), err)
	}
}
