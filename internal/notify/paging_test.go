package notify

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
)

func alertOf(id string, level int) event.Event {
	return event.Event{V: 1, Kind: event.KindEnriched, ID: id, Level: level, Incident: "inc-1", Sentence: "Vault allowed bob to read x."}
}

func responseOf(state string) event.Event {
	return event.Event{
		V: 1, Kind: event.KindResponse, ID: state, Incident: "inc-1", Sentence: "x.", Response: &event.Response{Action: "seal", State: state},
	}
}

func question(state string) event.Event {
	return event.Asked(event.Question{Approval: event.Approval{ID: "apr-1", State: state}, Incident: "inc-1", By: "alice", Until: at})
}

var closing = event.Event{V: 1, Kind: event.KindClosed, ID: "v", Incident: "inc-1", Sentence: "It is closed."}

// desk is a service as its documentation describes it, with a person who puts each call aside at once.
type desk struct {
	mu       sync.Mutex
	calls    int             // that have reached somebody who does not follow the incident
	open     map[string]bool // at a pager, by key
	severity int64           // at TheHive
	observed []string
	locked   bool // Slack's threads
}

func (d *desk) answer(kind string, r request) (status int, body string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	field := func(name string) gjson.Result { return gjson.Get(r.body, name) }
	call := func(reaches bool) {
		if reaches {
			d.calls++
		}
	}
	trigger := func(key string) { call(!d.open[key]); d.open[key] = true } // one that is open is only counted, or logged
	path := strings.Split(strings.Split(r.path, "?")[0], "/")
	switch last := path[len(path)-1]; {
	case kind == "slack" && d.locked && field("thread_ts").Exists():
		return 200, `{"ok":false,"error":"restricted_action_thread_locked"}`
	case kind == "slack":
		call(!field("thread_ts").Exists() || field("reply_broadcast").Bool())
		return 200, fmt.Sprintf(`{"ok":true,"ts":"1503435956.%06d"}`, d.calls)
	case kind == "mattermost":
		call(!field("root_id").Exists())
		return 201, fmt.Sprintf(`{"id":"post%d"}`, d.calls)
	case kind == "pagerduty" && field("event_action").Str == "trigger":
		trigger(field("dedup_key").Str)
	case kind == "pagerduty" && field("event_action").Str == "resolve":
		delete(d.open, field("dedup_key").Str)
	case kind == "jsm" && field("alias").Exists():
		trigger(field("alias").Str)
	case kind == "jsm" && last == "close":
		delete(d.open, path[len(path)-2])
	case kind == "thehive" && last == "alert":
		d.calls, d.severity = d.calls+1, field("severity").Int()
		for _, o := range field("observables").Array() {
			d.observed = append(d.observed, o.Get("dataType").Str+" "+o.Get("data").Str)
		}
		return 201, `{"_id":"~4"}`
	case kind == "thehive" && last == "observable":
		d.observed = append(d.observed, field("dataType").Str+" "+field("data").Str)
		return 201, `[{"_id":"~5"}]`
	case kind == "thehive" && r.method == http.MethodPatch && last == "~4":
		if call(field("status").Str == "New"); field("severity").Exists() {
			d.severity = field("severity").Int()
		}
		return 204, ""
	case kind == "thehive" && last != "comment":
		return 404, `{"type":"NotFound"}`
	}
	return 202, "{}"
}

func atDesk(t *testing.T, kind string) (*Destination, *desk) {
	there, s := &desk{open: make(map[string]bool)}, serve(t, nil)
	s.answer = func(w http.ResponseWriter, _ *http.Request) {
		got := s.requests()
		status, body := there.answer(kind, got[len(got)-1])
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
	d, _ := of(t, s, kind, "C1")
	return d, there
}

// after sends an event, and gives the desk as it then is.
func (d *desk) after(t *testing.T, to *Destination, e event.Event) (calls, open int) {
	t.Helper()
	if err := send(t, to, e); err != nil {
		t.Fatal(err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calls, len(d.open)
}

// history is an incident whose view a test changes.
type history struct{ view incidentview.View }

func (h *history) read(context.Context, string) (incidentview.View, error) { return h.view, nil }

func withID(e event.Event, id string) event.Event {
	e.ID = id
	return e
}

var acknowledging = event.Event{V: 1, Kind: event.KindAcknowledged, ID: "ack", Incident: "inc-1", Sentence: "x."}

func TestAnIncidentPagesOnceAndAgainOnlyForAReason(t *testing.T) {
	t.Parallel()
	const open, contained, closed = incident.StatusOpen, incident.StatusContained, incident.StatusClosed
	for _, kind := range []string{"slack", "mattermost", "pagerduty", "jsm", "thehive"} {
		d, there := atDesk(t, kind)
		h := &history{theftView()}
		d.site.View = h.read
		want := 0
		for _, step := range []struct {
			e        event.Event
			severity incident.Severity
			status   incident.Status
			pages    bool
		}{
			{alertOf("first", 12), incident.Medium, open, true},
			{alertOf("a higher level alone", 14), incident.Medium, open, false},
			{acknowledging, incident.Medium, incident.StatusAcknowledged, false},
			{alertOf("more severe", 12), incident.High, open, true},
			{alertOf("as severe", 15), incident.High, open, false},
			{question(event.ApprovalWaiting), incident.High, open, true},
			{question(event.ApprovalWaiting), incident.High, open, false}, // sent again after a crash
			{question(event.ApprovalLapsed), incident.High, open, false},
			{question(event.ApprovalApproved), incident.High, open, false},
			{responseOf("dispatched"), incident.High, open, false},
			{responseOf("failed"), incident.High, open, true},
			{responseOf("sealed"), incident.High, contained, false},
			{closing, incident.High, closed, false},
			{responseOf("enabled"), incident.High, closed, false},
			{alertOf("reopens", 12), incident.High, open, true},
			{withID(closing, "again"), incident.High, closed, false},
		} {
			if step.pages {
				want++
			}
			h.view.Severity, h.view.Status = step.severity, step.status
			pages, alerts := there.after(t, d, step.e)
			if pages != want {
				t.Fatalf("%s, after %s %s: %d pages, want %d", kind, step.e.Kind, step.e.ID, pages, want)
			}
			isPager := kind == "pagerduty" || kind == "jsm"
			if isPager && (alerts > 1 || there.open["inc-1"] == (step.status == closed)) {
				t.Fatalf("%s, after %s %s: open are %v", kind, step.e.Kind, step.e.ID, there.open)
			}
		}
		if kind == "thehive" && there.severity != 3 {
			t.Errorf("TheHive has severity %d", there.severity)
		}
	}
}

func TestTheReasonOfSeveralChangesInOneNotice(t *testing.T) {
	t.Parallel()
	alert, waiting := alertOf("e", 12), question(event.ApprovalWaiting)
	paged := thread{At: "inc-1", Severity: incident.Medium, Status: incident.StatusOpen}
	for name, c := range map[string]struct {
		events []event.Event
		before thread
		closed bool
		want   reason
	}{
		"a theft and its revocation":  {[]event.Event{alert, responseOf("dispatched"), responseOf("proved")}, thread{}, false, reasonFirst},
		"an approval among alerts":    {[]event.Event{alert, waiting, alert}, paged, false, reasonApproval},
		"an approval with its answer": {[]event.Event{waiting, question(event.ApprovalDenied)}, paged, false, reasonAcknowledged},
		"a failure after an ack":      {[]event.Event{acknowledging, responseOf("failed")}, paged, false, reasonFailure},
		"a failure that has passed": {[]event.Event{responseOf("stuck"), responseOf("sealed")},
			thread{At: "x", Severity: incident.High}, false, reasonUpdate},
		"a failure before the verdict": {[]event.Event{responseOf("failed"), closing}, paged, true, reasonClosed},
		"a failure after the verdict":  {[]event.Event{closing, responseOf("reopened")}, paged, true, reasonFailure},
		"an alert after an ack":        {[]event.Event{acknowledging, alert}, paged, false, reasonSeverity},
		"closed and reopened":          {[]event.Event{closing, alert}, paged, false, reasonReopened},
		"closed before the first page": {[]event.Event{alert, closing}, thread{}, true, reasonClosed},
	} {
		n, view := told(t, c.events...), theftView()
		if c.closed {
			view.Status = incident.StatusClosed
		}
		n.View = &view
		if got := n.reason(c.before); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// The view is read when the message is sent, so it can show an alert whose event is still to come.
func TestAnAcknowledgementDoesNotSwallowALaterRise(t *testing.T) {
	t.Parallel()
	d, there := atDesk(t, "pagerduty")
	h := &history{theftView()}
	d.site.View = h.read
	there.after(t, d, alertOf("first", 12))
	h.view.Severity = incident.Critical
	there.after(t, d, acknowledging)
	if pages, _ := there.after(t, d, alertOf("rise", 15)); pages != 2 {
		t.Errorf("%d pages", pages)
	}
}

func TestAlertsThatChangeNothingAreNoMessage(t *testing.T) {
	t.Parallel()
	s := serve(t, says("ok"))
	d, attempts := of(t, s, "slack", "")
	h := &history{theftView()}
	d.site.View = h.read
	err := errors.Join(send(t, d, alertOf("first", 12)), send(t, d, alertOf("more", 12)))
	if err != nil || len(s.requests()) != 1 || len(*attempts) != 1 {
		t.Fatalf("%d requests, %v, %v", len(s.requests()), *attempts, err)
	}
	h.view.Evidence = append(h.view.Evidence, incidentview.Evidence{Text: "x"})
	if err := send(t, d, alertOf("a new finding", 12)); err != nil || len(s.requests()) != 2 {
		t.Fatalf("%d requests, %v", len(s.requests()), err)
	}
	if body := s.requests()[1].body; gjson.Get(body, "thread_ts").Exists() {
		t.Errorf("a webhook has no threads: %s", body)
	}
}

func TestAlertsOfTheLastReleaseAreAcknowledgedAndResolved(t *testing.T) {
	t.Parallel()
	before := parseThread(`{"v":1,"at":"inc-1-abc","open":["inc-1"],"level":14}`, "inc-1")
	for e, want := range map[*event.Event]string{
		&acknowledging: "acknowledge inc-1-abc,acknowledge inc-1", &closing: "resolve inc-1-abc,resolve inc-1",
	} {
		events, _ := pagerDutyEvents(told(t, *e), "key", before)
		var got []string
		for _, sent := range events {
			got = append(got, sent.Action+" "+sent.DedupKey)
		}
		if strings.Join(got, ",") != want || before.Severity != incident.High {
			t.Errorf("%s: %q, want %s", e.Kind, got, want)
		}
	}
}

func TestOpsgenieHasClosedAnAlertBeforeItGetsTheNext(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	s.answer = func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && len(s.requests()) < 4 {
			w.WriteHeader(http.StatusNotFound) // not processed yet
		}
		fmt.Fprint(w, `{"requestId":"r1"}`)
	}
	d, _ := of(t, s, "jsm", "")
	if err := errors.Join(send(t, d, alertOf("first", 12)), send(t, d, responseOf("failed"))); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range s.requests() {
		got = append(got, r.path)
	}
	if want := []string{"/", "/inc-1/close?identifierType=alias", "/requests/r1", "/requests/r1", "/"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestThreadsOfTheLastReleaseGoOn(t *testing.T) {
	t.Parallel()
	for kept, want := range map[string]thread{
		"known": {At: "inc-1"}, "resolved": {At: "inc-1", Over: true,
			Status: incident.StatusClosed}, "1503435956.000247": {At: "1503435956.000247"}, "~4": {At: "~4"}, "": {},
	} {
		if got := parseThread(kept, "inc-1"); got.String() != want.String() || parseThread(got.String(), "inc-1").String() != want.String() {
			t.Errorf("%q: %+v", kept, got)
		}
	}
}

func TestALockedThreadOfSlackIsBegunAnew(t *testing.T) {
	t.Parallel()
	d, there := atDesk(t, "slack")
	there.locked = true
	there.after(t, d, alertOf("first", 12))
	if calls, _ := there.after(t, d, closing); calls != 2 {
		t.Errorf("%d posts", calls)
	}
}

// theftView is an incident whose last request came from the victim.
func theftView() incidentview.View {
	return incidentview.View{
		Header: incidentview.Header{
			ID: "inc-1", Title: "Stolen token: bob", Severity: incident.High, Status: incident.StatusOpen, StatusText: "The token still works.",
		},
		Summary: "32 secrets read in 20 min, from 203.0.113.9.", Actor: incidentview.Actor{Name: "bob"},
		Origins:  []incidentview.Origin{{Address: "10.40.3.7"}, {Address: "203.0.113.9"}},
		Evidence: []incidentview.Evidence{{Text: "Read 32 secrets (usual: 3)"}},
		Next: []event.Step{
			{Text: "Revoke the token", Commands: []string{"vault token revoke -accessor hQUD1bE9nVHvNqK0lFbC4gwT"}}, {Text: "Rotate 32 secrets"},
		},
	}
}

func theft(context.Context, string) (incidentview.View, error) { return theftView(), nil }

func TestAMessageLaysOutTheViewAndWithAConsoleHasNoCommand(t *testing.T) {
	t.Parallel()
	view := theftView()
	for _, console := range []string{"", "https://console.example.com/"} {
		site := Site{Console: console, View: theft}
		for kind, body := range messages(t, site.complete(t.Context(), told(t, question(event.ApprovalWaiting)), true)) {
			if kind == "webhook" || kind == "ocsf" {
				continue
			}
			text := ""
			leaves(decoded(t, body), func(_, leaf string) { text += strings.ReplaceAll(leaf, `\`, "") + "\n" })
			for _, want := range []string{view.Title, view.Summary, view.Evidence[0].Text, view.StatusText, view.Next[0].Text, "14:00 UTC"} {
				if !strings.Contains(text, want) {
					t.Errorf("%s lacks %q: %s", kind, want, text)
				}
			}
			hasCommand := strings.Contains(text, view.Next[0].Commands[0]) || strings.Contains(text, "enrich ")
			hasLink := strings.Contains(text, "https://console.example.com/incidents/inc-1")
			if hasCommand != (console == "") || hasLink == (console == "") || strings.Contains(text, view.Next[1].Text) {
				t.Errorf("%s with the console %q: %s", kind, console, text)
			}
		}
	}
}

func TestAnEventWithoutAnIncidentShowsItsParts(t *testing.T) {
	t.Parallel()
	e := event.Undeliverable("chat", at)
	n := told(t, e)
	s := n.story()
	if s.headline != e.Wording.Headline || s.text != e.Wording.Text || s.text == "" || len(s.next) == 0 {
		t.Errorf("%+v", s)
	}
	if strings.Contains(string(n.Items[0].Body), `"wording"`) {
		t.Errorf("a webhook gets %s", n.Items[0].Body)
	}
}

func TestWithoutAConsoleAMessageLinksToWazuhAndWithoutTheStoreItStillGoes(t *testing.T) {
	t.Parallel()
	s := serve(t, says("ok"))
	d, _ := of(t, s, "slack", "")
	d.site = Site{Dashboard: "https://wazuh.example.com", View: func(context.Context, string) (incidentview.View, error) {
		return incidentview.View{}, errors.New("away")
	}}
	if err := send(t, d, alertOf("e", 12)); err != nil {
		t.Fatal(err)
	}
	body := s.requests()[0].body
	link, _ := url.QueryUnescape(gjson.Get(body, `blocks.#(text.text%"<https*").text.text`).Str)
	if !strings.HasPrefix(gjson.Get(body, "text").Str, "Vault allowed bob") ||
		!strings.HasPrefix(link, "<https://wazuh.example.com/app/discover#") ||
		!strings.Contains(link, `query:'data.custom_vault.incident:"inc-1"'`) {
		t.Errorf("%s", body)
	}
}

func TestTheHiveAndOCSFGetObservables(t *testing.T) {
	t.Parallel()
	d, there := atDesk(t, "thehive")
	there.after(t, d, bob())
	d.site.View = theft
	there.after(t, d, bob())
	there.after(t, d, bob())
	if want := []string{"other bob", "ip 10.40.3.7", "uri_path secret/data/payroll", "ip 203.0.113.9"}; !slices.Equal(there.observed, want) {
		t.Errorf("TheHive has %q", there.observed)
	}
	s := serve(t, status(200))
	d, _ = of(t, s, "ocsf", "")
	enabled := responseOf("enabled")
	enabled.Response.Action = "disable"
	if err := send(t, d, bob(), enabled); err != nil {
		t.Fatal(err)
	}
	finding, restore := s.requests()[0].body, s.requests()[1].body
	for id, want := range map[int]string{4: "bob", 2: "10.40.3.7", 10: "secret/data/payroll"} {
		o := gjson.Get(finding, fmt.Sprintf("observables.#(type_id==%d)", id))
		if o.Get("value").Str != want || gjson.Get(finding, o.Get("name").Str).Str != want {
			t.Errorf("type %d: %s", id, o)
		}
	}
	if got := gjson.Get(restore, "[type_uid,status_id]").Raw; got != "[700103,1]" {
		t.Errorf("enabling an entity is %s", got)
	}
}
