package storetest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
)

func testWhatWasMadeWithATokenIsFound(t *testing.T, open Open) {
	s := open(t)
	made := []response.Offspring{
		{Cluster: "prod", Parent: "a", Child: "b", At: now}, {Cluster: "prod", Parent: "b", Child: "c", At: now.Add(time.Second)},
		{Cluster: "prod", Parent: "b", Child: "database/creds/x/1", Lease: true, At: now.Add(2 * time.Second)},
	}
	elsewhere := response.Offspring{Cluster: "staging", Parent: "a", Child: "d", At: now}
	for range 2 { // a line that comes twice
		if err := s.Commit(t.Context(), store.Commit{At: now, Offspring: append(made, elsewhere)}); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		of   []string
		want []response.Offspring
	}{{nil, nil}, {[]string{"z"}, nil}, {[]string{"a"}, made[:1]}, {[]string{"b", "a"}, made}} {
		got, err := s.OffspringOf(t.Context(), "prod", c.of...)
		if diff := cmp.Diff(c.want, got); err != nil || diff != "" {
			t.Errorf("of %q: %v, -want +got:\n%s", c.of, err, diff)
		}
	}
}

// What has to be enabled again is known to the next process.
func testWhoIsDisabledIsKeptUntilThatEnds(t *testing.T, open Open) {
	s := open(t)
	late := revoke.Disabled{Plan: "plan-2", Cluster: "prod", Entity: "e-2", Until: now.Add(2 * time.Hour), Changed: "x"}
	soon := revoke.Disabled{Plan: "plan-1", Cluster: "prod", Entity: "e-1", Name: "bob", Until: now.Add(time.Hour)}
	for _, d := range []revoke.Disabled{late, soon} {
		if err := s.KeepDisabled(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = s.Reopen(t)
	wants := func(plan string, want ...revoke.Disabled) {
		t.Helper()
		if got, err := s.Disabled(t.Context(), plan); err != nil || cmp.Diff(want, got) != "" {
			t.Errorf("%+v, %v", got, err)
		}
	}
	wants("", soon, late)
	soon.Ended, soon.How = now, "enabled"
	if err := s.EndDisabled(t.Context(), soon, now, ledger.Entry{Kind: ledger.Proved, At: now, Text: "enabled"}); err != nil {
		t.Fatal(err)
	}
	wants("", late)
	wants("plan-1", soon, late)
}

func testRevocationsAreKnownToTheNextProcess(t *testing.T, open Open) {
	s := open(t)
	for i, action := range []escalation.Action{escalation.Revoke, escalation.Disable} {
		id := action.String()
		plan := response.Plan{ID: "plan-" + id, Intent: "int-" + id, Cluster: "prod", Action: action, Started: now, Deadline: now, Detail: "{}"}
		if err := s.Commit(t.Context(), store.Commit{At: now, Intents: []response.Intent{{ID: plan.Intent, Cluster: "prod", Action: action, Created: now, Detail: "{}"}}}); err != nil {
			t.Fatal(err)
		}
		if refusal, err := s.BeginPlan(t.Context(), plan.Summed(), escalation.Budget{Hour: 1, Day: 1}); err != nil || refusal != "" {
			t.Fatal(i, refusal, err)
		}
		plan.State, plan.Ended = response.PlanClosed, now
		if err := s.SavePlan(t.Context(), plan.Summed(), now); err != nil {
			t.Fatal(err)
		}
	}
	for since, want := range map[time.Time]int{now: 1, now.Add(time.Second): 0} {
		if plans, err := s.Revocations(t.Context(), since); err != nil || len(plans) != want || want == 1 && plans[0].ID != "plan-revoke" {
			t.Errorf("since %s: %+v, %v", since, plans, err)
		}
	}
}
