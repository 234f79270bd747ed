package health

import (
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/daemon/canary"
)

func TestTheFirstDeadLink(t *testing.T) {
	t.Parallel()
	lost, back := canary.Leg{Tried: true, Lost: now}, canary.Leg{Tried: true}
	for want, c := range map[string]struct {
		trip   canary.Trip
		others []Found
	}{
		"the audit device":           {canary.Trip{Dead: "the audit device"}, []Found{{Code: AnalysisdAway}}},
		"the agent: it is stopped":   {others: []Found{{Code: JSONAlertsOff}, {Code: AgentAway, Of: "prod/vault-1", Text: "it is stopped"}}},
		"the manager":                {trip: canary.Trip{Event: lost}},
		"the ruleset":                {canary.Trip{Event: lost}, []Found{{Code: RulesMissing}}},
		"alerts.json":                {others: []Found{{Code: SourceUnreadable, Of: "alerts"}}},
		"between Vault's audit file": {canary.Trip{Event: back}, []Found{{Code: AgentAway, Of: "test/vault-1"}, {Code: SourceUnreadable, Of: "journal"}}},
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
	faults := FaultsOf(now, []Found{
		{Code: SilentLog, Of: "prod", Text: "nothing comes"},
		{Code: IntegratordDown, Since: old, Text: "it has ended\n> 1 | password: HIDDEN"},
		{Code: HookSilent, Since: old}, // follows from it
		{Code: ArchivesOn, Since: old}, // a note
		{Code: Halted, Since: old},     // has an event of its own
		{Code: VaultClock},             // may pass
	})
	events := well().Events(faults)
	if len(events) != 2 || events[0].WazuhLevel() != 12 || events[0].Cluster != "prod" || events[1].Fault.Code != string(IntegratordDown) {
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
