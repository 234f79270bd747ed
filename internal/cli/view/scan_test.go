package view

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incidentview"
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
		Incidents: []scan.Incident{{ID: "inc-1", Action: escalation.Revoke, From: at, View: incidentview.View{
			Header: incidentview.Header{Title: lie}, Summary: lie, Evidence: []incidentview.Evidence{{Text: lie}},
			Origins: []incidentview.Origin{{Address: lie, Client: lie}}, Secrets: []incidentview.Secret{{Path: lie}},
			FirstResponse: &incidentview.FirstResponse{Text: lie}, Next: []event.Step{{Text: lie, Note: lie, Commands: []string{lie}}},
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
	if page := string(html); strings.Contains(page, "<script") || strings.Count(page, "<svg") != 1 {
		t.Error(page)
	}
}

func TestTheChartsAxisHasRoundCountsThatReachTheBusiestPeriod(t *testing.T) {
	t.Parallel()
	for requests, top := range map[int]string{0: "1", 3: "3", 41: "60", 1234: "1,500"} {
		s := Scan{scan.Report{Overview: scan.Overview{Step: 3600, Activity: []scan.Period{{Requests: requests}}}}}
		c := s.activityChart()
		if last := c.Counts[len(c.Counts)-1]; last.Text != top || last.Y != plotTop || len(c.Times) != 1 {
			t.Errorf("%d requests: %+v", requests, c)
		}
	}
}
