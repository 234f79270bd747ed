package event

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/budget"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// OverBudget is what the budget of notifications has held back.
type OverBudget struct {
	Level     int      `json:"level,omitempty" doc:"that the event would have had"`
	Incidents []string `json:"incidents,omitempty" doc:"of a digest: \"incident: actor (rule)\""`
}

// graveLevel is the level from which no budget holds an event back, and no routine lowers it.
const graveLevel = 14

// Calls reports whether an event has a level at which people are called.
func (e Event) Calls() bool { return e.WazuhLevel() >= mailLevel }

// Budgeted reports whether the event about a decision is a call that the budget of notifications may hold back.
func (e Event) Budgeted(d escalation.Decision) bool {
	return e.Calls() && e.Level < graveLevel && d.Wanted <= escalation.Notify
}

// HeldBack is the event at the highest level that calls nobody.
func (e Event) HeldBack() Event {
	e.OverBudget, e.Level = &OverBudget{Level: e.Level}, mailLevel-1
	return e
}

// Digest makes the one call that names several of a cluster which the budget has held back. It is of their kind and
// level, so that it passes each filter that one of them would have passed.
func Digest(calls []budget.Call) Event {
	calls = slices.SortedStableFunc(slices.Values(calls), func(a, b budget.Call) int { return b.Level - a.Level })
	first, notify := calls[0], escalation.Notify.String()
	e := Event{
		V: Version, Kind: KindEnriched, ID: IDOf(KindEnriched, "digest", first.Event), Cluster: first.Cluster, Level: first.Level,
		Decision: &Decision{Action: notify, Wanted: notify, Rule: "over-budget", Severity: first.Level}, OverBudget: new(OverBudget),
	}
	for _, c := range calls {
		e.OverBudget.Incidents = append(e.OverBudget.Incidents,
			fmt.Sprintf("%s: %s (%s)", cmp.Or(c.Incident, "no incident"), display.Word(c.Name, maxName), display.Word(c.Finding, maxName)))
	}
	const shown = 4
	a := account{
		did:    fmt.Sprintf("The notification budget held back the first page for %s", display.Count(len(calls), "incident")),
		extent: strings.Join(e.OverBudget.Incidents[:min(shown, len(calls))], "; "),
		why:    "an attacker may raise many alerts to hide one",
		next:   advise("Review each of them on the Wazuh manager", "enrich incident list"),
	}
	if len(calls) > shown {
		a.extent += fmt.Sprintf("; and %d more", len(calls)-shown)
	}
	e.describe(a)
	return e
}
