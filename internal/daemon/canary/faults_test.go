package canary

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/catalog"
)

func TestTheFirstDeadLink(t *testing.T) {
	t.Parallel()
	lost, back := Leg{Tried: true, Lost: time.Now()}, Leg{Tried: true}
	for want, c := range map[string]struct {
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
		if found := r.Found[len(c.others):]; len(found) != 1 || !strings.Contains(found[0].Text, "The first dead link is "+want) {
			t.Errorf("%s: %+v", want, found)
		}
	}
}
