package storetest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
	begin(t, s, planOf(intent, "p"), 1)
	check("with its plan", now, false, 1, 0)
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

func budget(max int) escalation.Budget {
	return escalation.Budget{Hour: max, Day: max}
}

func eventOf(id string) event.Message {
	return event.Message{Destination: event.Analysisd, EventID: "event-" + id, Body: []byte("{}")}
}

func begin(t *testing.T, s DB, plan response.Plan, max int) string {
	t.Helper()
	refusal, err := s.BeginPlan(t.Context(), plan, budget(max), eventOf(plan.ID))
	if err != nil {
		t.Fatal(err)
	}
	return refusal
}

func end(t *testing.T, s DB, plan response.Plan, state string) {
	t.Helper()
	plan.State, plan.Ended = state, now
	if err := s.SavePlan(t.Context(), plan, now, eventOf(plan.ID+"-"+state)); err != nil {
		t.Fatal(err)
	}
}

func testTheGravestIntentComesFirstAmongEqualsTheOldest(t *testing.T, open Open) {
	s := open(t)
	keepIntent(t, s, "late", "prod", 14, now.Add(time.Second))
	keepIntent(t, s, "mild", "prod", 9, now.Add(-time.Hour))
	early := keepIntent(t, s, "early", "prod", 14, now)
	keepIntent(t, s, "other", "staging", 15, now)
	var order []string
	for {
		intent, ok, err := s.NextIntent(t.Context(), response.SealsOf("prod"))
		if err != nil {
			t.Fatal(err)
		}
		if !ok {
			break
		}
		if len(order) == 0 {
			if diff := cmp.Diff(early, intent); diff != "" {
				t.Error(diff)
			}
		}
		order = append(order, intent.ID)
		if err := s.DropIntent(t.Context(), intent.ID, "test", now, eventOf(intent.ID)); err != nil {
			t.Fatal(err)
		}
	}
	if got := strings.Join(order, " "); got != "early late mild" {
		t.Errorf("order: %s", got)
	}
	if got := DueIDs(t, s, now, 10); got != "event-early event-late event-mild" {
		t.Errorf("events: %s", got)
	}
	if lanes, err := s.Lanes(t.Context()); err != nil || !slices.Equal(lanes, []response.Lane{response.SealsOf("staging")}) {
		t.Errorf("to serve: %v, %v", lanes, err)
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
	if refusal := begin(t, s, plan, 1); refusal != "" {
		t.Fatal(refusal)
	}
	if _, ok, err := s.NextIntent(t.Context(), response.SealsOf("prod")); ok || err != nil {
		t.Errorf("the intent still waits: %t, %v", ok, err)
	}
	if got := DueIDs(t, s, now, 10); got != "event-plan" {
		t.Errorf("events: %s", got)
	}
	if got := stateOfPlans(t, s, "prod"); got != (store.PlanState{Running: true, Used: 1, Began: now}) {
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

func testAPlanIsRefusedWhileOneRunsOrTheBudgetIsUsedUp(t *testing.T, open Open) {
	s := open(t)
	first := planOf(keepIntent(t, s, "int-1", "prod", 14, now), "plan-1")
	second := planOf(keepIntent(t, s, "int-2", "prod", 14, now), "plan-2")
	if refusal := begin(t, s, first, 1); refusal != "" {
		t.Fatal(refusal)
	}
	if refusal := begin(t, s, second, 9); refusal != response.RefusedRunning {
		t.Errorf("while one runs: %q", refusal)
	}
	end(t, s, first, "partly")
	if refusal := begin(t, s, second, 1); refusal != response.RefusedBudget {
		t.Errorf("with the budget used up: %q", refusal)
	}
	if got := DueIDs(t, s, now, 10); got != "event-plan-1 event-plan-1-partly" {
		t.Errorf("a refusal wrote something: %s", got)
	}
	later := second
	later.Started = now.Add(24*time.Hour + time.Millisecond)
	if refusal, err := s.BeginPlan(t.Context(), later, escalation.Budget{Hour: 1, Day: 1}); refusal != "" || err != nil {
		t.Errorf("a day later: %q, %v", refusal, err)
	}
}

// Where the API was away and nothing was sealed, there was no outage: the next alert must not be refused for it.
func testAFailedPlanTakesNothingOffTheBudget(t *testing.T, open Open) {
	s := open(t)
	first := planOf(keepIntent(t, s, "int-1", "prod", 14, now), "plan-1")
	begin(t, s, first, 1)
	end(t, s, first, response.PlanFailed)
	if got := stateOfPlans(t, s, "prod"); got != (store.PlanState{Began: now}) {
		t.Errorf("%+v", got)
	}
	if refusal := begin(t, s, planOf(keepIntent(t, s, "int-2", "prod", 14, now), "plan-2"), 1); refusal != "" {
		t.Error(refusal)
	}
}

func testAnIntentNeverGetsASecondPlan(t *testing.T, open Open) {
	s := open(t)
	intent := keepIntent(t, s, "int", "prod", 14, now)
	plan := planOf(intent, "plan-1")
	begin(t, s, plan, 9)
	end(t, s, plan, response.PlanFailed)
	dropped := keepIntent(t, s, "dropped", "prod", 14, now)
	if err := s.DropIntent(t.Context(), dropped.ID, "test", now); err != nil {
		t.Fatal(err)
	}
	for _, again := range []response.Plan{planOf(intent, "plan-2"), planOf(dropped, "plan-3"), planOf(response.Intent{ID: "none", Cluster: "prod"}, "plan-4")} {
		if _, err := s.BeginPlan(t.Context(), again, budget(9)); err == nil || !strings.Contains(err.Error(), "is not waiting") {
			t.Errorf("%s: %v", again.ID, err)
		}
	}
	if plans, err := s.RunningPlans(t.Context(), response.SealsOf("prod")); len(plans) != 0 || err != nil {
		t.Errorf("running: %v, %v", plans, err)
	}
}

func testOfManyAtOnceExactlyOnePlanBegins(t *testing.T, open Open) {
	s := open(t)
	const many = 16
	var intents []response.Intent
	for i := range many {
		intents = append(intents, keepIntent(t, s, fmt.Sprintf("int-%d", i), "prod", 14, now))
	}
	for round, want := range []string{response.RefusedRunning, response.RefusedBudget} {
		var wait sync.WaitGroup
		outcomes := make([]string, many)
		for i, intent := range intents {
			wait.Go(func() {
				refusal, err := s.BeginPlan(context.Background(), planOf(intent, fmt.Sprintf("plan-%d-%d", round, i)), budget(1))
				if outcomes[i] = refusal; err != nil {
					outcomes[i] = err.Error()
				}
			})
		}
		wait.Wait()
		plans, err := s.RunningPlans(t.Context(), response.SealsOf("prod"))
		if err != nil || len(plans) != 1-round {
			t.Fatalf("round %d: running %v, %v", round, plans, err)
		}
		var left []response.Intent
		for i, outcome := range outcomes {
			switch outcome {
			case "":
			case want:
				left = append(left, intents[i])
			default:
				if !strings.Contains(outcome, "is not waiting") {
					t.Errorf("round %d: %q", round, outcome)
				}
			}
		}
		if round == 0 {
			if len(left) != many-1 {
				t.Errorf("%d were refused", len(left))
			}
			end(t, s, plans[0], "closed")
		}
	}
}

func testRunningPlansAreThereAfterAReopening(t *testing.T, open Open) {
	s := open(t)
	want := planOf(keepIntent(t, s, "int", "prod", 14, now), "plan")
	begin(t, s, want, 1)
	want.Detail = `{"told":true}`
	if err := s.SavePlan(t.Context(), want, now); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = s.Reopen(t)
	plans, err := s.RunningPlans(t.Context(), response.SealsOf("prod"))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]response.Plan{want}, plans); diff != "" {
		t.Error(diff)
	}
	end(t, s, want, "closed")
	if err := s.SavePlan(t.Context(), want, now); err == nil {
		t.Error("a plan that had ended runs again")
	}
}

func testTheFencingNumberRisesOverRestartsAndWhenTheClockIsPutBack(t *testing.T, open Open) {
	s := open(t)
	var last int64
	for _, clock := range []int64{5_000, 5_000, 1_000, 9_000} {
		next, err := s.NextFence(t.Context(), time.UnixMilli(clock))
		if err != nil || next <= last || next < clock {
			t.Errorf("at %d after %d: %d, %v", clock, last, next, err)
		}
		last = next
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = s.Reopen(t)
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
