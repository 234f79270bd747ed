package replay

import (
	"context"
	"encoding/json"
	"slices"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store"
	"custom-vault/internal/vaultlookup"
)

// keptRows is a store.
type keptRows map[alert.Key]store.Alert

func (k keptRows) Kept(context.Context, []alert.Key) (map[alert.Key]store.Alert, error) {
	return k, nil
}

// What the daemon knew then counts: Vault was away, and nobody would have been revoked. What it did itself is left out.
func TestWhoActedIsWhomTheDaemonKnew(t *testing.T) {
	t.Parallel()
	rows := make(keptRows)
	for i, line := range stolen(t) {
		a, err := alert.Parse([]byte(line))
		must(t, err)
		who, err := json.Marshal(vaultlookup.FromRecord(a))
		must(t, err)
		rows[a.Key] = store.Alert{Key: a.Key, Outcome: "decided", Identity: string(who)}
		if i == 0 {
			rows[a.Key] = store.Alert{Key: a.Key, Outcome: "own"}
		}
	}
	report := try(t, Trial{Config: config.Default(), Rules: []*escalation.RuleSet{defaultRules(t)}, Kept: rows}, stolen(t))
	revoked := func(o Outcome) bool { return o.Action == escalation.Revoke }
	unsure := func(o Outcome) bool { return revoked(o) && o.Guards[0].Guard == "unsure" }
	if got := report.Results[0]; report.Alerts != 300 || report.Known != 300 || slices.ContainsFunc(got.Done, revoked) || !slices.ContainsFunc(got.Held, unsure) {
		t.Errorf("%d alerts, %d known: %+v", report.Alerts, report.Known, got)
	}
}
