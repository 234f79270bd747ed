package view

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/pipeline/scan"
)

func TestWhatALogSaysDoesNothingInAScan(t *testing.T) {
	t.Parallel()
	const lie = "\"><script>\x1b[2J\u202e\nLIE"
	at := time.Date(2026, time.November, 2, 12, 0, 0, 0, time.UTC)
	actors := []scan.Actor{{Name: lie, Kind: lie, Address: lie, Requests: 2, Refused: 1}}
	s := Scan{scan.Report{
		Rules: lie, Unreadable: 1, Faults: []replay.Fault{{File: lie, Text: lie}},
		Incidents: []scan.Incident{{ID: "inc-1", Action: escalation.Revoke, Actor: lie, From: at, Extent: lie + "2", Signals: []string{lie, lie}, Findings: []scan.Finding{
			{Rule: lie, RequestID: lie, Operation: lie, Path: lie, Address: lie, Reasons: []string{lie}},
		}}},
		Overview: scan.Overview{
			Kinds: []scan.Kind{{Kind: lie, Identities: 1}}, Root: actors, Busiest: actors, MostDenied: actors,
			Wide: []scan.Right{{Name: lie, Policy: lie}}, Step: 3600, Activity: []scan.Period{{From: at, Requests: 2, Refused: 1}},
		},
	}}
	var text strings.Builder
	html, err := s.Page(at)
	if err != nil || s.WriteText(&text) != nil {
		t.Fatal(err)
	}
	for _, out := range []string{text.String(), string(html)} {
		if strings.ContainsAny(out, "\x1b\u202e") || strings.Contains(out, "\nLIE") || !strings.Contains(out, "LIE") || !strings.Contains(out, "inc-1") {
			t.Error(out)
		}
	}
	if page := string(html); strings.Contains(page, "<script") || strings.Count(page, "<svg") != 4 {
		t.Error(page)
	}
}

func TestAnIncidentOfAScanIsToldInOrderAndEachSentenceOnce(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, time.November, 2, 23, 59, 0, 0, time.UTC)
	n := scannedOf(scan.Incident{From: at, Extent: "It read 60. New place", ExtentAt: at.Add(time.Hour), Findings: []scan.Finding{
		{Action: escalation.Revoke, Time: at.Add(time.Second), Reasons: []string{"It read 5. New place"}},
		{Action: escalation.Notify, Time: at, Reasons: []string{"New place"}},
	}})
	var got []string
	for _, step := range n.Steps {
		got = append(got, step.At+" "+step.Text)
	}
	want := "23:59:00 notify: New place|23:59:01 revoke: It read 5|00:59:00 on 2026-11-03: in all: It read 60"
	if strings.Join(got, "|") != want {
		t.Errorf("%q", got)
	}
}
