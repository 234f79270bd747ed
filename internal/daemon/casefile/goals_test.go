package casefile

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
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
	for id, want := range map[string]string{
		"inc-e4bbe3c7ebc3": "Vault confirms that it is done: vault-3: sealed",
		"inc-063ab98919d7": "has begun to seal",
		"inc-701636ab3c7d": "Nothing was stopped",
	} {
		n, err := Read(t.Context(), look(t, dir), id, now)
		must(t, err)
		if len(n.Done) != 1 || !strings.Contains(n.Done[0].Text, want) {
			t.Errorf("%s: %+v", id, n.Done)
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
	if n := gather(m, now); len(n.Why.Held) != 1 || n.Why.State != "" {
		t.Errorf("without a plan: %+v", n.Why)
	}
	for state, next := range map[string]string{
		response.PlanClosed: "sealed-by-us", response.PlanRunning: "seals Vault now", response.PlanFailed: "Not every node",
	} {
		m.goals = goalsOf([]response.Plan{{ID: "plan-1", Cluster: "prod", Action: escalation.Seal, State: state, Detail: "{}"}}, nil)
		n := gather(m, now)
		steps := fmt.Sprint(n.Next, n.Timeline)
		if n.Why.State != state || n.Requests.All != 1 || !strings.Contains(steps, next) ||
			strings.Contains(steps, "enrich approvals") || strings.Contains(steps, "not done") {
			t.Errorf("%s: %+v, %d requests, %s", state, n.Why, n.Requests.All, steps)
		}
	}
}
