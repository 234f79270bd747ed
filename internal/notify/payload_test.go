package notify

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/test/golden"
)

var at = time.Date(2026, 11, 24, 14, 0, 3, 0, time.UTC)

// bob is an event about somebody who reads what he should not.
func bob() event.Event {
	in := escalation.Input{
		Alert: &alert.Alert{
			ID: "1795528801.42", Node: "wazuh-1", Rule: alert.Rule{ID: "100617", Level: 12, Description: "[Vault audit] Ten reads within a minute by one token", Techniques: []string{"T1555"}},
			Agent: alert.Agent{ID: "001", Name: "vault-1"}, Kind: alert.KindAudit,
			Record: &alert.Record{
				Type: "response", RequestID: "5b1c9c1e-0a52-4b6e-9f0a-7d2f6f1f5a11", Operation: "read", Path: "secret/data/payroll", RemoteAddress: "10.40.3.7", HasAuth: true, Time: at.Add(-2 * time.Second),
			},
		},
		Identity: identity.Identity{
			Rung: identity.RungAccessor, Confidence: identity.Confirmed, Accessor: "hQUD1bE9nVHvNqK0lFbC4gwT", Token: identity.Token{State: identity.StateLive},
			Entity:   &identity.Entity{ID: "0a3b2f5e-6d1c-4f7a-9b8e-2c1d0e9f8a7b", Name: "bob", Aliases: []identity.Alias{{Name: "bob", MountType: "userpass"}}},
			Policies: identity.Policies{All: []string{"default", "payroll-read"}},
		},
		State: escalation.State{Cluster: "production"},
	}
	return event.Enriched(in, escalation.Decision{Action: escalation.Notify, Wanted: escalation.Notify, Rule: "patient-thief", Severity: 12}, "inc-5f0c2a9e7b31")
}

func told(t *testing.T, events ...event.Event) Notice {
	t.Helper()
	var n Notice
	for _, e := range events {
		m, err := event.MessageFor(event.Analysisd, e)
		if err != nil {
			t.Fatal(err)
		}
		one, err := Of(event.Row{EventID: e.ID, Body: event.Route{}.Copy(m).Body, Created: at})
		if err != nil {
			t.Fatal(err)
		}
		n.Items = append(n.Items, one)
	}
	return n
}

// indented is a message as a person reads it.
func indented(t *testing.T, body []byte) string {
	t.Helper()
	var out bytes.Buffer
	if err := json.Indent(&out, body, "", "  "); err != nil {
		t.Fatalf("%v: %s", err, body)
	}
	return out.String()
}

// messages are what the services get for a notice, by the kind of destination.
func messages(t *testing.T, n Notice) map[string][]byte {
	t.Helper()
	all := make(map[string][]byte)
	add := func(kind string, m Message, err error) {
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		all[kind] = m.Body
	}
	m, err := CloudEvent(n)
	add("webhook", m, err)
	m, err = OCSF(n)
	add("ocsf", m, err)
	m, err = Slack(n, Place{Channel: "C024BE91L"})
	add("slack", m, err)
	m, err = Mattermost(n, Place{})
	add("mattermost", m, err)
	m, err = Teams(n)
	add("teams", m, err)
	events, _ := pagerDutyEvents(n, "ROUTING-KEY", thread{})
	m, err = jsonMessage(events[0])
	add("pagerduty", m, err)
	requests, _, err := opsgenieRequests(n, thread{})
	add("opsgenie", requests[0].Message, err)
	r, err := TheHiveAlert(n)
	add("thehive", r.Message, err)
	letter := Mail(n, false)
	body, err := json.Marshal(map[string]string{"subject": letter.Subject, "text": letter.Text})
	add("mail", Message{Body: body}, err)
	template, err := NewTemplate(pageTemplate(t))
	if err != nil {
		t.Fatal(err)
	}
	m, err = template.Write(n, true)
	add("template", m, err)
	return all
}

// pageTemplate is the one that the documentation shows.
func pageTemplate(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/notify.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(page), "```text\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

// looks is how a person sees a message.
func looks(n Notice) string {
	return "> " + strings.ReplaceAll(strings.ReplaceAll(n.story().markdownText(2000), "\n\n", "\n>\n> "), gap, "") + "\n"
}

// aboutBob is the notice that the manual shows.
func aboutBob(t *testing.T) Notice {
	return Site{Console: "https://vault-console.example.com", View: theft}.complete(t.Context(), told(t, bob()), true)
}

// Each page shows the message that custom-vault really sends.
func TestThePagesShowTheMessages(t *testing.T) {
	t.Parallel()
	raw := aboutBob(t)
	raw.View = nil
	bodies := messages(t, aboutBob(t))
	bodies["ocsf"] = messages(t, raw)["ocsf"]
	for kind, body := range bodies {
		sample := indented(t, body)
		page := "../../docs/notify.md"
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		begin, end := "<!-- sample: "+kind+" -->\n", "<!-- end of sample -->\n"
		before, rest, ok := strings.Cut(string(text), begin)
		got, after, closed := strings.Cut(rest, end)
		if !ok || !closed {
			t.Fatalf("%s has no marks", page)
		}
		want := "```json\n" + sample + "\n```\n"
		switch kind {
		case "webhook", "template", "ocsf":
		case "mail":
			letter := Mail(aboutBob(t), false)
			want = strings.ReplaceAll("```text\nSubject: "+letter.Subject+"\n\n"+letter.Text+"```\n", gap, "")
		default:
			want = looks(aboutBob(t)) + "\nThe request:\n\n" + want
		}
		if golden.Updating() {
			if err := os.WriteFile(page, []byte(before+begin+want+end+after), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s is not up to date (-update writes it):\n%s", page, diff)
		}
	}
}

// A receiver knows a repeat by its key, also if the burst has grown since the first attempt.
func TestAKeyStandsForTheSameEvents(t *testing.T) {
	t.Parallel()
	a, b := event.Event{Kind: event.KindGap, ID: "a"}, event.Event{Kind: event.KindGap, ID: "b"}
	one, both := told(t, a), told(t, a, b)
	if one.Key() != "a" || both.Key() != one.Key() || both.Key() == told(t, b, a).Key() {
		t.Errorf("keys %s and %s", one.Key(), both.Key())
	}
	if _, err := Of(event.Row{EventID: "x", Body: []byte("{")}); err == nil || !strings.Contains(err.Error(), "x") {
		t.Errorf("half an event is read: %v", err)
	}
}
