package storetest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

func testFaultsAreReplacedAsAWhole(t *testing.T, open Open) {
	s := open(t)
	away := store.Fault{Code: "vault-unreachable", Of: "prod", Text: "away", Since: now}
	for _, want := range [][]store.Fault{{{Code: "halted", Text: "halted", Since: now}, away}, {away}, nil} {
		if err := s.KeepFaults(t.Context(), want); err != nil {
			t.Fatal(err)
		}
		got, err := s.Faults(t.Context())
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%s%v", diff, err)
		}
	}
}

// What the daemon has told is known as long as its row is there, also once the event was seen and its body is gone.
func testTheLastOfEachKindIsKnown(t *testing.T, open Open) {
	s := open(t)
	for i, e := range []event.Message{
		{Destination: event.Analysisd, EventID: "1", Kind: "intruder", Cluster: "prod"}, {Destination: event.Analysisd, EventID: "2", Kind: "intruder", Cluster: "prod"}, {Destination: event.Analysisd, EventID: "3", Kind: "intruder", Cluster: "staging"},
		{Destination: event.Analysisd, EventID: "4", Kind: "gap"}, {Destination: event.Analysisd, EventID: "5"},
	} {
		e.Body = []byte("{}")
		if err := s.Commit(t.Context(), store.Commit{At: now.Add(time.Duration(i) * time.Hour), Events: []event.Message{e}}); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Outbox(event.Analysisd).MarkSent(t.Context(), []string{"2"}, now, now); err != nil {
		t.Fatal(err)
	}
	if err := s.Commit(t.Context(), store.Commit{At: now, Seen: []string{"2"}}); err != nil {
		t.Fatal(err)
	}
	got, err := s.LastEvents(t.Context(), now.Add(time.Hour))
	want := []store.LastEvent{
		{Kind: "gap", At: now.Add(3 * time.Hour)}, {Kind: "intruder", Cluster: "prod", At: now.Add(time.Hour)},
		{Kind: "intruder", Cluster: "staging", At: now.Add(2 * time.Hour)},
	}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%s%v", diff, err)
	}
}

func testTheLastPlanOfEachClusterIsKnown(t *testing.T, open Open) {
	s := open(t)
	for i, c := range []struct{ id, cluster, state string }{
		{"plan-1", "prod", "closed"}, {"plan-2", "prod", response.PlanFailed}, {"plan-3", "staging", "closed"}, {"plan-4", "staging", response.PlanRunning},
	} {
		plan := planOf(keepIntent(t, s, "int-"+c.id, c.cluster, 14, now), c.id)
		begin(t, s, plan)
		if c.state == response.PlanRunning {
			continue
		}
		plan.State, plan.Ended = c.state, now.Add(time.Duration(i)*time.Minute)
		SavePlan(t, s.Store, plan)
	}
	for _, at := range []time.Time{now.Add(time.Hour), now.Add(2 * time.Hour)} { // the first time counts
		if err := s.Reopened(t.Context(), "plan-3", at); err != nil {
			t.Fatal(err)
		}
	}
	plans, err := s.LastPlans(t.Context(), escalation.Seal)
	if err != nil || len(plans) != 2 {
		t.Fatalf("%+v, %v", plans, err)
	}
	if p := plans[0]; p.ID != "plan-2" || p.State != response.PlanFailed || !p.Ended.Equal(now.Add(time.Minute)) || !p.Reopened.IsZero() {
		t.Errorf("%+v", p)
	}
	if p := plans[1]; p.ID != "plan-3" || !p.Reopened.Equal(now.Add(time.Hour)) {
		t.Errorf("%+v", p)
	}
}
