package canary

import (
	"testing"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/test/golden"
)

func TestTheFirstDeadLink(t *testing.T) {
	t.Parallel()
	lost, back := Leg{Tried: true, Lost: time.Now()}, Leg{Tried: true}
	for name, c := range map[string]struct {
		trip   Trip
		others []catalog.Finding
	}{
		"the audit device":           {Trip{Dead: "the audit device"}, []catalog.Finding{{Code: catalog.AnalysisdAway}}},
		"the agent: it is stopped":   {others: []catalog.Finding{{Code: catalog.JSONAlertsOff}, {Code: catalog.AgentAway, Of: "prod/vault-1", Text: "it is stopped"}}},
		"the manager":                {trip: Trip{Event: lost}},
		"the ruleset":                {Trip{Event: lost}, []catalog.Finding{{Code: catalog.RulesMissing}}},
		"alerts.json":                {others: []catalog.Finding{{Code: catalog.SourceUnreadable, Of: "alerts"}}},
		"between Vault's audit file": {Trip{Event: back}, []catalog.Finding{{Code: catalog.AgentAway, Of: "test/vault-1"}, {Code: catalog.SourceUnreadable, Of: "journal"}}},
	} {
		c.trip.Request = lost
		r := &catalog.Report{Found: c.others}
		c.trip.Report(r, "prod")
		found := r.Found[len(c.others):]
		if len(found) != 1 || found[0].Code != catalog.SilentLog {
			t.Fatalf("%s: %+v", name, found)
		}
		golden.Check(t, name, golden.MaskTimes(found[0].Text))
	}
}
