package notify

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/strictyaml"
)

// fixture is an answer as the documentation of a service shows it.
type fixture struct {
	status  int
	body    string
	outcome Outcome
}

// services are the answers of each service, with the page that describes them.
var services = map[string]struct {
	page    string
	kind    string
	channel string
	answers []fixture
}{
	"Slack, incoming webhook": {"https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks", "slack", "", []fixture{
		{200, "ok", Delivered}, {400, "invalid_payload", Rejected}, {403, "action_prohibited", Unauthorized}, {404, "channel_not_found", NotFound},
		{410, "channel_is_archived", NotFound}, {429, "rate_limited", RateLimited}, {500, "rollup_error", ServerError}, {200, "<html>log in</html>", BadAnswer},
	}},
	"Slack, chat.postMessage": {"https://docs.slack.dev/reference/methods/chat.postMessage", "slack", "C123ABC456", []fixture{
		{200, `{"ok":true,"channel":"C123ABC456","ts":"1503435956.000247","message":{"text":"x","type":"message"}}`, Delivered},
		{200, `{"ok":false,"error":"invalid_auth"}`, Unauthorized}, {200, `{"ok":false,"error":"not_in_channel"}`, NotFound}, {200, `{"ok":false,"error":"msg_too_long"}`, Rejected},
		{200, `{"ok":false,"error":"fatal_error"}`, ServerError}, {200, `{"ok":false,"error":"ratelimited"}`, RateLimited}, {200, "<html>log in</html>", BadAnswer}, {429, "", RateLimited},
	}},
	"Mattermost, incoming webhook": {"https://developers.mattermost.com/integrate/webhooks/incoming", "mattermost", "", []fixture{
		{200, "ok", Delivered}, {200, "<!doctype html>", BadAnswer}, {400, `{"id":"web.incoming_webhook.text.app_error","message":"No text specified.","status_code":400}`, Rejected},
	}},
	"Mattermost, post": {"https://developers.mattermost.com/api-documentation", "mattermost", "4xp9fdt77pncbef59f4k1qe83o", []fixture{
		{201, `{"id":"ybfsxaddu3rwirawqhuqqg6nxh","message":"x","root_id":""}`, Delivered},
		{401, `{"id":"api.context.session_expired.app_error","message":"Invalid or expired session, please login again.","status_code":401}`, Unauthorized},
		{403, `{"id":"api.context.permissions.app_error","message":"You do not have the appropriate permissions.","status_code":403}`, Unauthorized}, {200, "{}", BadAnswer},
	}},
	"Teams": {"https://learn.microsoft.com/en-us/microsoftteams/platform/webhooks-and-connectors/how-to/connectors-using", "teams", "", []fixture{
		{202, "", Delivered}, {200, "1", Delivered}, {200, "Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error 429 with ContextId tcid=0", RateLimited},
		{200, "Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error 413 with ContextId tcid=0", Rejected}, {401, "", Unauthorized},
	}},
	"PagerDuty": {"https://developer.pagerduty.com/docs/events-api-v2-overview", "pagerduty", "", []fixture{
		{202, `{"status":"success","message":"Event processed","dedup_key":"inc-1"}`, Delivered}, {429, "", RateLimited}, {500, "", ServerError}, {400, "Invalid routing key", Unauthorized},
		{400, `{"status":"invalid event","message":"Event object is invalid","errors":["Length of 'routing_key' is incorrect (should be 32 characters)"]}`, Unauthorized},
		{400, `{"status":"invalid event","message":"Event object is invalid","errors":["'payload.severity' is invalid"]}`, Rejected},
	}},
	"Opsgenie": {"https://docs.opsgenie.com/docs/response", "opsgenie", "", []fixture{
		{202, `{"result":"Request will be processed","took":0.302,"requestId":"43a29c5c-3dbf-4fa4-9c26-f4f71023e120"}`, Delivered},
		{422, `{"message":"Request body is not processable. Please check the errors.","errors":{"message":"Message can not be empty."},"took":0.0,"requestId":"x"}`, Rejected},
		{422, `{"message":"Key format is not valid!","took":0.0,"requestId":"x"}`, Unauthorized},
		{403, `{"message":"You are not authorized to access this resource","took":0.0,"requestId":"x"}`, Unauthorized}, {429, `{"message":"You are making too many requests!"}`, RateLimited}, {503, "", ServerError},
	}},
	"TheHive": {"https://docs.strangebee.com/thehive/api-docs", "thehive", "", []fixture{
		{201, `{"_id":"~41234568","_type":"Alert","sourceRef":"inc-1","status":"New"}`, Delivered}, {401, `{"type":"AuthenticationError","message":"Authentication failure"}`, Unauthorized},
		{400, `{"type":"BadRequest","message":"Invalid json"}`, Rejected},
	}},
}

// of makes a destination of a kind.
func of(t *testing.T, s *service, kind, channel string) (*Destination, *[]Attempt) {
	t.Helper()
	return to(t, s, func(cfg *config.Notify) {
		cfg.Kind, cfg.Own, cfg.SignKeyFiles = kind, strictyaml.Extra{"channel": {Text: channel}}, nil
		if kind == "opsgenie" || kind == "jsm" || kind == "thehive" { // there are paths below their addresses
			cfg.URLFile, cfg.URL = "", s.URL
		}
	})
}

func TestWhatTheServicesAnswer(t *testing.T) {
	t.Parallel()
	for name, about := range services {
		for _, c := range about.answers {
			t.Run(fmt.Sprintf("%s %d %.40s", name, c.status, c.body), func(t *testing.T) {
				t.Parallel()
				s := serve(t, func(w http.ResponseWriter, _ *http.Request) {
					w.WriteHeader(c.status)
					fmt.Fprint(w, c.body)
				})
				d, attempts := of(t, s, about.kind, about.channel)
				err := send(t, d, sample)
				if len(*attempts) != 1 || (*attempts)[0].Outcome != c.outcome || (err == nil) != (c.outcome == Delivered) {
					t.Errorf("%v (%v), want %s; see %s", *attempts, err, c.outcome, about.page)
				}
				var lost *event.LossError
				if errors.As(err, &lost) != (c.outcome == Rejected) {
					t.Errorf("given up: %v", err)
				}
				if text := fmt.Sprint(err, d.State()); strings.Contains(text, planted) {
					t.Errorf("a secret is told: %s", text)
				}
			})
		}
	}
}

// What belongs to one incident is found in one place.
func TestOneIncidentIsOneThread(t *testing.T) {
	t.Parallel()
	first := event.Event{V: 1, Kind: event.KindEnriched, ID: "1", Level: 12, Incident: "inc-1", Sentence: "bob reads much."}
	second := acknowledging
	for kind, c := range map[string]struct {
		channel, answer string
		joined          func(first, second request) bool
	}{
		"slack": {"C1", `{"ok":true,"ts":"1503435956.000247"}`, func(a, b request) bool {
			return gjson.Get(a.body, "thread_ts").String() == "" && gjson.Get(b.body, "thread_ts").String() == "1503435956.000247"
		}},
		"mattermost": {"c1", `{"id":"root"}`, func(a, b request) bool {
			return gjson.Get(a.body, "root_id").String() == "" && gjson.Get(b.body, "root_id").String() == "root"
		}},
		"pagerduty": {"", `{}`, func(a, b request) bool {
			return gjson.Get(a.body, "dedup_key").String() == "inc-1" && gjson.Get(b.body, "dedup_key").String() == "inc-1"
		}},
		"opsgenie": {"", `{}`, func(a, b request) bool {
			return gjson.Get(a.body, "alias").String() == "inc-1" && strings.Contains(b.path, "/inc-1/acknowledge?identifierType=alias")
		}},
		"thehive": {"", `{"_id":"~4"}`, func(a, b request) bool {
			return strings.HasSuffix(a.path, "/api/v1/alert") && strings.HasSuffix(b.path, "/api/v1/alert/~4/comment")
		}},
	} {
		s := serve(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, c.answer) })
		d, _ := of(t, s, kind, c.channel)
		if err := errors.Join(send(t, d, first), send(t, d, second)); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
		if got := s.requests(); len(got) != 2 || !c.joined(got[0], got[1]) {
			t.Errorf("%s: %+v", kind, got)
		}
	}
}

// The daemon was killed after it had made an alert: https://docs.strangebee.com/thehive/api-docs says that type, source
// and sourceRef are there once.
func TestAnAlertThatTheHiveHasAlreadyIsFound(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	s.answer = func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, "/api/v1/alert"):
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"type":"CreateError","message":"Alert vault:custom-vault:inc-1 already exists in organisation SOC"}`)
		case strings.HasSuffix(r.URL.Path, "/api/v1/query"):
			fmt.Fprint(w, `[{"_id":"~4"}]`)
		default:
			w.WriteHeader(http.StatusCreated)
			fmt.Fprint(w, `{"_id":"~5"}`)
		}
	}
	d, _ := of(t, s, "thehive", "")
	if err := send(t, d, sample); err != nil {
		t.Fatal(err)
	}
	// Nobody knows how grave it was, so it is raised and reopened before the comment.
	if got := s.requests(); len(got) != 5 || got[4].path != "/api/v1/alert/~4/comment" || gjson.Get(got[1].body, "query.1._value").String() != "inc-1" {
		t.Errorf("%+v", got)
	}
	if err := send(t, d, sample); err != nil || len(s.requests()) != 6 {
		t.Errorf("the id is not kept: %v", err)
	}
}

// Somebody has deleted what a thread begins with.
func TestALostThreadIsBegunAnew(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	s.answer = func(w http.ResponseWriter, _ *http.Request) {
		got := s.requests()
		if gjson.Get(got[len(got)-1].body, "root_id").Exists() {
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"id":"api.post.create_post.root_id.app_error","message":"Invalid RootId parameter.","status_code":400}`)
			return
		}
		fmt.Fprint(w, `{"id":"new"}`)
	}
	d, _ := of(t, s, "mattermost", "c1")
	d.threads = threads{"inc-1": "gone"}
	if err := send(t, d, sample); err != nil || parseThread(d.threads.(threads)["inc-1"], "inc-1").At != "new" {
		t.Errorf("%v, %v", err, d.threads)
	}
}

func TestTheChangesOfAnIncidentWaitFiveSecondsFromTheFirst(t *testing.T) {
	t.Parallel()
	first := time.Now().Add(-time.Second)
	rowAt := func(e event.Event, created time.Time) event.Row {
		r := row(t, e)
		r.Created = created
		return r
	}
	other := alertOf("other", 12)
	other.Incident = "inc-2"
	rows := []event.Row{
		rowAt(alertOf("a", 12), first), rowAt(event.Undeliverable("chat", at), first), rowAt(other, first.Add(time.Hour)),
		rowAt(responseOf("proved"), first.Add(time.Second)),
	}
	chat, _ := of(t, serve(t, status(200)), "slack", "")
	got := chat.Bundle(rows)
	if len(got) != 3 || len(got[0].Rows) != 2 || !got[0].NotBefore.Equal(first.Add(5*time.Second)) {
		t.Fatalf("%+v", got)
	}
	if got[1].NotBefore.After(time.Now()) || got[2].NotBefore.After(time.Now()) {
		t.Error("an event without an incident waits, or one from before the clock was set back")
	}
	webhook, _ := of(t, serve(t, status(200)), "webhook", "")
	if got := webhook.Bundle(rows); len(got) != len(rows) || !got[0].NotBefore.IsZero() {
		t.Errorf("a webhook gets %+v", got)
	}
}

// A timer enables an entity again, hours after the verdict.
func TestAResolvedIncidentStaysResolved(t *testing.T) {
	t.Parallel()
	s := serve(t, status(202))
	d, _ := to(t, s, func(cfg *config.Notify) { cfg.Kind, cfg.Level = "pagerduty", config.NotifyLevel })
	response := func(state string) event.Event {
		return event.Event{V: 1, Kind: event.KindResponse, ID: state, Incident: "inc-1", Response: &event.Response{State: state}}
	}
	for _, e := range []event.Event{sample, closing, response("enabled"), response("reopened")} {
		if err := send(t, d, e); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, r := range s.requests() {
		got = append(got, gjson.Get(r.body, "event_action").String()+" "+gjson.Get(r.body, "payload.severity").String())
	}
	if want := "trigger critical,resolve ,trigger critical"; strings.Join(got, ",") != want {
		t.Errorf("sent %q, want %s", got, want)
	}
}
