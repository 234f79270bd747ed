package scan

import (
	"fmt"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/pipeline"
)

func TestAnIncidentHasItsViewWithTheSecretsReadInIt(t *testing.T) {
	t.Parallel()
	var l log
	l.request("eve", "delete", "sys/audit/file", true, "admin")
	for i := range 3 {
		l.request("eve", "read", fmt.Sprint("secret/data/", i), true, "admin")
		l.request("app", "read", fmt.Sprint("secret/data/app", i), true, "app")
	}
	report, _, err := run(t, text(l.lines))
	must(t, err)
	n := report.Incidents[0]
	if n.View.ID != n.ID || n.View.Type != incident.AuditTampering || n.View.Totals.SecretsRead != 3 || n.Incomplete || report.Thefts != 0 {
		t.Errorf("%+v", n)
	}
}

func TestEvidenceIsBoundedAndSaysWhenItIsIncomplete(t *testing.T) {
	t.Parallel()
	incomplete := false
	e := &evidence{dossiers: make(map[string]*dossier), onView: func(_ string, _ incidentview.View, cut bool) { incomplete = cut }}
	d := new(pipeline.Decided)
	d.Alert = &alert.Alert{Timestamp: noon, Record: new(alert.Record)}
	d.Seen.Subject = "entity:eve"
	for range 2 * maxRecent {
		e.add(d, true)
	}
	d.Incident = &incident.Incident{ID: "inc-1", Opened: noon, Last: noon, Grave: noon, Highest: escalation.Notify}
	for range maxOrdinary {
		e.add(d, true)
	}
	if len(e.recent) != maxRecent || e.held != maxOrdinary || !e.dossiers["inc-1"].alerts[0].before {
		t.Errorf("%d recent, %d held", len(e.recent), e.held)
	}
	e.sweep(noon.Add(incident.Lifetime))
	if !incomplete || e.held != 0 {
		t.Errorf("incomplete: %t, %d held", incomplete, e.held)
	}
}
