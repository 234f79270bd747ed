package casefile

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/golden"
)

var november = time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)

// after is a time of 10 November, so long after the request.
func after(passed time.Duration) time.Time { return november.AddDate(0, 0, 9).Add(passed) }

func TestHowLongEachStepTook(t *testing.T) {
	t.Parallel()
	const s, m, h = time.Second, time.Minute, time.Hour
	request := after(0)
	asks := ledger.Entry{Kind: ledger.Asked, Act: "a", At: after(5 * s), Happened: request}
	yes := ledger.Entry{Kind: ledger.Answered, Act: "a", At: after(65 * s), Outcome: "approved", Ends: true}
	decides := ledger.Entry{Kind: ledger.Decided, Act: "p", At: after(66 * s), Happened: request}
	plans := ledger.Entry{Kind: ledger.Planned, Act: "p", At: after(67 * s)}
	seals := ledger.Entry{Kind: ledger.Proved, Act: "p", At: after(76 * s), Ends: true}
	closes := func(at time.Duration, verdict string) ledger.Entry {
		return ledger.Entry{Kind: ledger.Closed, At: after(at), Outcome: verdict}
	}
	for _, c := range []struct {
		name, want, response, verdict string
		entries                       []ledger.Entry
	}{
		{"nothing is kept of its alerts", "unknown unknown - - -", NoResponse, "open", nil},
		{"people approve the seal", "unknown 5s 1m 10s -", ActProved, "open", []ledger.Entry{asks, yes, decides, plans, seals}},
		{"one of two people has answered", "unknown 5s - - -", HeldBack, "open", []ledger.Entry{asks, {Kind: ledger.Answered, Act: "a", At: after(m), Outcome: "waiting"}}},
		{"nobody answers in time", "unknown 5s - - -", HeldBack, "open", []ledger.Entry{asks, {Kind: ledger.Answered, Act: "a", At: after(h), Outcome: "lapsed", Ends: true}}},
		{"the seal is not proved", "unknown 1m - unknown -", ActTaken, "open", []ledger.Entry{decides, plans, {Kind: ledger.Unproved, Act: "p", At: after(h), Ends: true}}},
		{"a guard holds the seal back", "unknown 2s - - -", HeldBack, "open", []ledger.Entry{{Kind: ledger.Decided, ID: "held 1", Outcome: "held", At: after(2 * s), Happened: request}}},
		{"people are told to revoke", "unknown 2s - - -", LeftToPeople, "open", []ledger.Entry{{Kind: ledger.Decided, ID: "held 1", Outcome: "told", At: after(2 * s), Happened: request}}},
		{"Vault's clock is ahead", "unknown unknown - - -", HeldBack, "open", []ledger.Entry{{Kind: ledger.Decided, At: after(0), Happened: after(s)}}},
		{"somebody corrects the verdict", "unknown unknown - - 2h0m", NoResponse, "benign", []ledger.Entry{closes(2*h, "false"), closes(3*h, "benign")}},
	} {
		month := monthOf(november, []past{{Incident: incident.Incident{ID: "inc-1", Opened: request, Highest: escalation.Notify}, entries: c.entries}})
		n := month.Incidents[0]
		if got := timesOf(n); got != c.want || n.Response != c.response || n.Verdict != c.verdict || month.Responses[c.response] != 1 || month.Verdicts[c.verdict] != 1 {
			t.Errorf("%s: %s, %s, %s; want %s, %s, %s", c.name, got, n.Response, n.Verdict, c.want, c.response, c.verdict)
		}
	}
}

// What is not known counts neither as fast nor as slow.
func TestTheTimesOfAMonth(t *testing.T) {
	t.Parallel()
	all := []Handled{{Times: map[string]*Span{ToClose: nil}}, {Times: map[string]*Span{}}}
	if got := paceOf(ToClose, all); got != (Pace{Step: ToClose, Taken: 1}) {
		t.Error(got)
	}
	for i := range 40 {
		span := Span(time.Duration(40-i) * time.Second)
		all = append(all, Handled{Times: map[string]*Span{ToClose: &span}})
	}
	p := paceOf(ToClose, all)
	if text, err := json.Marshal(p); err != nil || string(text) != `{"step":"closed","taken":41,"known":40,"median_s":20.5,"p95_s":38,"worst_s":40}` {
		t.Errorf("%s, %v", text, err)
	}
	if text, err := json.Marshal(paceOf(ToSeal, all)); err != nil || string(text) != `{"step":"sealed","taken":0,"known":0,"median_s":null,"p95_s":null,"worst_s":null}` {
		t.Errorf("%s, %v", text, err)
	}
}

// An incident counts in the month of its first alert, whenever it ended or was closed.
func TestWhichIncidentsBelongToAMonth(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	end := november.AddDate(0, 1, 0)
	var rows []incident.Incident
	for id, opened := range map[string]time.Time{"inc-october": november.Add(-time.Millisecond), "inc-first": november, "inc-last": end.Add(-time.Millisecond), "inc-december": end} {
		rows = append(rows, incident.Incident{ID: id, Subject: id, Opened: opened, Last: opened.Add(time.Minute), Alerts: 1, Highest: escalation.Notify})
	}
	rows = append(rows, incident.Incident{ID: "inc-lesser", Subject: "x", Opened: november, Last: november, Alerts: 1, Highest: escalation.Watch})
	must(t, s.Commit(t.Context(), store.Commit{At: end, Incidents: rows, Entries: []ledger.Entry{
		{Kind: ledger.Closed, At: after(0), Incident: "inc-october", Outcome: "true"},
		{Kind: ledger.Closed, At: end.Add(time.Hour), Incident: "inc-forgotten", Outcome: "false", Happened: end.Add(-time.Hour)},
	}}))
	must(t, s.Close())
	month, err := ReadMonth(t.Context(), look(t, dir), november)
	must(t, err)
	var ids []string
	for _, n := range month.Incidents {
		ids = append(ids, n.ID)
	}
	if got := strings.Join(ids, " "); got != "inc-first inc-forgotten inc-last" || month.Lesser != 1 || month.Verdicts["false"] != 1 || month.Verdicts["true"] != 0 {
		t.Errorf("%s, %d left out, %v", got, month.Lesser, month.Verdicts)
	}
	if got := month.Incidents[1].Times[ToClose]; got == nil || *got != Span(2*time.Hour) {
		t.Errorf("the forgotten one was closed after %v", got)
	}
	golden.Check(t, "notes", month.Notes...)
}

// The first alert says when Vault had the request. When it is deleted, nobody knows.
func TestTheFirstAlertOfAnIncident(t *testing.T) {
	t.Parallel()
	dir, from := kept(t, stolen(t))
	fast := func(s *Span) bool { return s != nil && *s < Span(time.Second) }
	october := november.AddDate(0, -1, 0)
	month, err := ReadMonth(t.Context(), from, october)
	must(t, err)
	for _, n := range month.Incidents {
		if !fast(n.Times[ToDetect]) || !fast(n.Times[ToDecide]) { // Wazuh's times have no microseconds, and Vault's do
			t.Errorf("%s: %v", n.ID, n.Times)
		}
	}
	if len(month.Incidents) == 0 {
		t.Error("the story has no incident")
	}
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	for rows := store.PruneRows; rows == store.PruneRows; {
		rows, err = s.Prune(t.Context(), "alerts", now)
		must(t, err)
	}
	must(t, s.Close())
	month, err = ReadMonth(t.Context(), look(t, dir), october)
	must(t, err)
	for _, n := range month.Incidents {
		if n.Times[ToDetect] != nil || !fast(n.Times[ToDecide]) { // the ledger has the decision
			t.Errorf("%s without its alerts: %v", n.ID, n.Times)
		}
	}
}

// timesOf lists how long each step took; "-": it was not taken.
func timesOf(n Handled) string {
	var times []string
	for _, step := range steps {
		switch span, taken := n.Times[step]; {
		case !taken:
			times = append(times, "-")
		case span == nil:
			times = append(times, "unknown")
		default:
			times = append(times, display.Age(time.Duration(*span)))
		}
	}
	return strings.Join(times, " ")
}
