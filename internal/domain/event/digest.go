package event

import (
	"cmp"
	"fmt"
	"strings"

	"custom-vault/internal/domain/digest"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// DailyDigest is a day's activity that was only watched.
type DailyDigest struct {
	Date      string   `json:"date" doc:"in UTC"`
	Incidents []string `json:"incidents" doc:"\"incident: actor (finding)\""`
	Omitted   int      `json:"omitted,omitempty" doc:"further matches, beyond the first 50"`
}

const (
	dailyLevel = 5
	dailyShown = 10 // entries in the sentence
)

// Daily makes the digest of a cluster's day.
func Daily(cluster string, day *digest.Day) Event {
	watch := escalation.Watch.String()
	e := Event{
		V: Version, Kind: KindEnriched, ID: IDOf(KindEnriched, "daily-digest", cluster, day.First), Cluster: cluster, Level: dailyLevel,
		Decision: &Decision{Action: watch, Wanted: watch, Rule: "daily-digest", Severity: dailyLevel},
		Digest:   &DailyDigest{Date: day.Date, Omitted: day.Omitted},
	}
	for _, entry := range day.Entries {
		name, finding := display.Word(entry.Name, maxName), display.Word(entry.Finding, maxName)
		e.Digest.Incidents = append(e.Digest.Incidents, fmt.Sprintf("%s: %s (%s)", cmp.Or(entry.Incident, "no incident"), name, finding))
	}
	total := len(day.Entries) + day.Omitted
	shown := min(dailyShown, len(day.Entries))
	a := account{
		did:    fmt.Sprintf("Daily digest for %s: %s that did not page", day.Date, display.Count(total, "finding")),
		extent: strings.Join(e.Digest.Incidents[:shown], "; "),
		why:    "first-time work is usually harmless, but an attack can start the same way",
		next:   advise("Check on the Wazuh manager that each was expected", "enrich incident list"),
	}
	if total > shown {
		a.extent += fmt.Sprintf("; and %d more", total-shown)
	}
	e.describe(a)
	return e
}
