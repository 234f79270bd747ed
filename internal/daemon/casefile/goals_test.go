package casefile

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/sqlite"
)

// That build had plans, and no ledger.
func TestASealFromBeforeTheLedgerIsTold(t *testing.T) {
	t.Parallel()
	file, err := os.Open("../../store/testdata/commit-9a2badf.db.gz")
	must(t, err)
	defer file.Close()
	unzip, err := gzip.NewReader(file)
	must(t, err)
	database, err := io.ReadAll(unzip)
	must(t, err)
	dir := folder(t)
	must(t, os.WriteFile(filepath.Join(dir, "state.db"), database, 0o600))
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	must(t, s.Close())
	for id, want := range map[string][]incidentview.Effect{
		"inc-e4bbe3c7ebc3": {incidentview.EffectActive},
		"inc-063ab98919d7": {incidentview.EffectRunning},
		"inc-701636ab3c7d": nil,
	} {
		n, err := Read(t.Context(), look(t, dir), id, now)
		must(t, err)
		var effects []incidentview.Effect
		for _, r := range n.View.Responses {
			effects = append(effects, r.Effect)
		}
		if len(n.Done) != 1 || !slices.Equal(effects, want) {
			t.Errorf("%s: %+v, %+v", id, n.Done, n.View.Responses)
		}
	}
}

// The decision left the seal to people. What became of it stands in the plan.
func TestAnApprovedSealIsToldAsItsPlanStands(t *testing.T) {
	t.Parallel()
	alerts := asked("192.0.2.1", "read secret/data/a", "update sys/seal")
	alerts[0].Subject, alerts[1].Subject = "entity:thief", "accessor:sealer"
	alerts[0].decision = escalation.Decision{
		Action: escalation.Notify, Wanted: escalation.Seal, Asks: escalation.Seal, Rule: "r",
		Held: []escalation.Held{{Guard: "mode", Reason: "ask"}},
	}
	m := material{row: incident.Incident{ID: "inc-1", Cluster: "prod", Subject: "entity:thief"}, alerts: alerts}
	m.row.Highest, m.row.Severity = escalation.Seal, incident.Critical
	if n := gather(m, now); len(n.Why.Held) != 1 || n.Why.State != "" {
		t.Errorf("without a plan: %+v", n.Why)
	}
	for state, want := range map[string]State{response.PlanClosed: Contained, response.PlanRunning: Responding, response.PlanFailed: Open} {
		plan := response.Plan{ID: "plan-1", Cluster: "prod", Action: escalation.Seal, State: state, Started: now, Detail: "{}"}
		m.goals = goalsOf([]response.Plan{plan}, nil)
		n := gather(m, now)
		offersSeal := slices.ContainsFunc(n.View.Next, func(s event.Step) bool {
			return s.Action == event.StepApprove ||
				s.Action == event.StepSeal
		})
		if n.Why.State != state || n.Requests.All != 1 || stateOf(n.View.Header) != want || offersSeal {
			t.Errorf("%s: %+v, %d requests, %+v", state, n.Why, n.Requests.All, n.View)
		}
	}
}
