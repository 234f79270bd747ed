package health

import (
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/domain/catalog"
)

func TestTheFirstDeadLink(t *testing.T) {
	t.Parallel()
	lost, back := canary.Leg{Tried: true, Lost: now}, canary.Leg{Tried: true}
	for want, c := range map[string]struct {
		trip   canary.Trip
		others []catalog.Finding
	}{
		"the audit device":           {canary.Trip{Dead: "the audit device"}, []catalog.Finding{{Code: catalog.AnalysisdAway}}},
		"the agent: it is stopped":   {others: []catalog.Finding{{Code: catalog.JSONAlertsOff}, {Code: catalog.AgentAway, Of: "prod/vault-1", Text: "it is stopped"}}},
		"the manager":                {trip: canary.Trip{Event: lost}},
		"the ruleset":                {canary.Trip{Event: lost}, []catalog.Finding{{Code: catalog.RulesMissing}}},
		"alerts.json":                {others: []catalog.Finding{{Code: catalog.SourceUnreadable, Of: "alerts"}}},
		"between Vault's audit file": {canary.Trip{Event: back}, []catalog.Finding{{Code: catalog.AgentAway, Of: "test/vault-1"}, {Code: catalog.SourceUnreadable, Of: "journal"}}},
	} {
		c.trip.Request = lost
		if found := AssessTrip("prod", c.trip, c.others); len(found) != 1 || !strings.Contains(found[0].Text, "The first dead link is "+want) {
			t.Errorf("%s: %+v", want, found)
		}
	}
}

func TestWhichFaultsAreEvents(t *testing.T) {
	t.Parallel()
	old := now.Add(-time.Hour)
	faults := FaultsOf(now, []catalog.Finding{
		{Code: catalog.SilentLog, Of: "prod", Text: "nothing comes"},
		{Code: catalog.IntegratordDown, Since: old, Text: "it has ended\n> 1 | password: HIDDEN"},
		{Code: catalog.HookSilent, Since: old}, // follows from it
		{Code: catalog.ArchivesOn, Since: old}, // a note
		{Code: catalog.Halted, Since: old},     // has an event of its own
		{Code: catalog.VaultClock},             // may pass
	})
	events := well().Events(faults)
	if len(events) != 2 || events[0].WazuhLevel() != 12 || events[0].Cluster != "prod" || events[1].Fault.Code != string(catalog.IntegratordDown) {
		t.Fatalf("%+v", events)
	}
	later := well()
	later.At = now.Add(time.Minute)
	for i, e := range events {
		f := faults[slices.IndexFunc(faults, func(f Fault) bool { return string(f.Code) == e.Fault.Code })]
		if !strings.Contains(e.Sentence, strings.Split(f.Text, "\n")[0]) || strings.Contains(e.Sentence, "HIDDEN") || e.Why != f.Why || e.Do != f.Do || e.Fault.Run != f.Run || later.Events(faults)[i].ID != e.ID {
			t.Errorf("the event %+v does not say what the fault says: %+v", e, f)
		}
	}
}
