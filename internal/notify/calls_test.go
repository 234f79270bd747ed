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

func TestWhatNeedsAPersonCallsAnewAndNothingElseDoes(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"slack", "mattermost", "pagerduty", "jsm", "thehive"} {
		d, there := atDesk(t, kind)
		want := 0
		for _, step := range []struct {
			e     event.Event
			calls bool
		}{
			{alertOf("first", 12), true}, {alertOf("same", 12), false}, {alertOf("graver", 13), true}, {alertOf("as-grave", 13), false},
			{question(event.ApprovalWaiting), true}, {question(event.ApprovalApproved), false}, {responseOf("dispatched"), false},
			{responseOf("failed"), true}, {question(event.ApprovalLapsed), true}, {responseOf("sealed"), false}, {closing, false},
		} {
			if step.calls {
				want++
			}
			if calls, open := there.after(t, d, step.e); calls != want || step.e.Kind == event.KindClosed && open > 0 {
				t.Fatalf("%s, after %s %s: %d calls, want %d; %d are open", kind, step.e.Kind, step.e.ID, calls, want, open)
			}
		}
		if kind == "thehive" && there.severity != 4 {
			t.Errorf("TheHive has severity %d", there.severity)
		}
	}
}

func TestAnAnswerAcknowledgesEachCallAndARetryMakesNoNewOne(t *testing.T) {
	t.Parallel()
	before := thread{At: "inc-1", Level: 12}
	one, _, after := told(t, question(event.ApprovalWaiting)).page(before)
	again, _, _ := told(t, question(event.ApprovalWaiting)).page(before)
	events, _ := pagerDutyEvents(told(t, question(event.ApprovalDenied)), "key", after)
	if one != again || len(events) != 2 || events[0].DedupKey != one || events[1].DedupKey != "inc-1" || events[1].Action != "acknowledge" {
		t.Errorf("keys %s and %s, then %+v", one, again, events)
	}
	requests, _, _ := opsgenieRequests(told(t, question(event.ApprovalDenied)), after)
	if len(requests) != 2 || requests[1].Path != "/inc-1/acknowledge?identifierType=alias" {
		t.Errorf("%+v", requests)
	}
}

func TestAPagerKeepsFewCallsOfOneIncidentOpen(t *testing.T) {
	t.Parallel()
	d, there := atDesk(t, "pagerduty")
	for i := range 2 * maxOpen {
		e := responseOf("failed")
		e.ID = fmt.Sprint(i)
		if calls, open := there.after(t, d, e); calls != i+1 || open != min(i+1, maxOpen) {
			t.Fatalf("%d calls, %d open", calls, open)
		}
	}
}

func TestThreadsOfTheLastReleaseGoOn(t *testing.T) {
	t.Parallel()
	for kept, want := range map[string]thread{
		"known": {At: "inc-1"}, "resolved": {At: "inc-1", Over: true}, "1503435956.000247": {At: "1503435956.000247"}, "~4": {At: "~4"}, "": {},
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

// theft is an incident whose last request came from the victim.
func theft(context.Context, string) (Summary, error) {
	return Summary{Headline: "bob read 32 secrets from 2 addresses", Actor: "bob", Addresses: []string{"10.40.3.7", "203.0.113.9"}}, nil
}

func TestAMessageOpensWithTheHeadlineAndLinksToTheIncident(t *testing.T) {
	t.Parallel()
	site := Site{Console: "https://console.example.com/", Dashboard: "https://wazuh.example.com", Summary: theft}
	opening := map[string]string{
		"slack": "text", "mattermost": "text", "teams": "attachments.0.content.body.0.inlines.0.text", "pagerduty": "payload.summary",
		"opsgenie": "message", "thehive": "title", "mail": "subject",
	}
	for state, e := range map[string]event.Event{
		"": alertOf("e", 12), " (approval needed)": question(event.ApprovalWaiting), " (seal: failed)": responseOf("failed"),
	} {
		for kind, body := range messages(t, site.complete(t.Context(), told(t, e), true)) {
			if opening[kind] == "" {
				continue
			}
			first := strings.TrimPrefix(strings.TrimPrefix(gjson.GetBytes(body, opening[kind]).Str, "Vault: "), "**")
			if !strings.HasPrefix(strings.ReplaceAll(first, `\`, ""), "bob read 32 secrets from 2 addresses"+state) {
				t.Errorf("%s opens with %q", kind, first)
			}
			if text := string(body); !strings.Contains(text, "203.0.113.9") || !strings.Contains(text, "https://console.example.com/incidents/inc-1") {
				t.Errorf("%s lacks the thief's address or the link: %s", kind, text)
			}
		}
	}
}

func TestWithoutAConsoleAMessageLinksToWazuhAndWithoutTheStoreItStillGoes(t *testing.T) {
	t.Parallel()
	s := serve(t, says("ok"))
	d, _ := of(t, s, "slack", "")
	d.site = Site{Dashboard: "https://wazuh.example.com", Summary: func(context.Context, string) (Summary, error) { return Summary{}, errors.New("away") }}
	if err := send(t, d, alertOf("e", 12)); err != nil {
		t.Fatal(err)
	}
	body := s.requests()[0].body
	link, _ := url.QueryUnescape(gjson.Get(body, `blocks.#(text.text%"<https*").text.text`).Str)
	if !strings.HasPrefix(gjson.Get(body, "text").Str, "Vault allowed bob") || !strings.HasPrefix(link, "<https://wazuh.example.com/app/discover#") ||
		!strings.Contains(link, `query:'data.custom_vault.incident:"inc-1"'`) {
		t.Errorf("%s", body)
	}
}

func TestTheHiveAndOCSFGetObservables(t *testing.T) {
	t.Parallel()
	d, there := atDesk(t, "thehive")
	there.after(t, d, bob())
	d.site.Summary = theft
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
