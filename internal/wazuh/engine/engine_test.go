package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/domain/wazuh"
)

// The lab compares the rules of all kinds of lines with its analysisd. These tests are about the form of the alerts.

const (
	auditLog  = "/var/log/vault_audit.log"
	serverLog = "/var/log/vault/vault.log"
	report    = "Nov 24 15:04:05 vault-1 vault-seal: SUCCESS - sealed plan=p-1 node=vault-1 ms=7"
)

func eventLine(id, location, text string) string {
	quoted, _ := json.Marshal(text)
	return fmt.Sprintf(`{"wazuh":{"protocol":{"queue":49,"location":%q},"agent":{"id":"001","name":"vault-1"},"event":{"id":%q},`+
		`"cluster":{"node":"node01"}},"event":{"original":%s},"@timestamp":"2026-11-24T14:13:40.412Z"}`, location, id, quoted)
}

func request(n int) string {
	return fmt.Sprintf(`{"auth":{"accessor":"a1"},"request":{"headers":{"x-forwarded-for":["198.51.100.7, 10.0.0.2"]},"id":"r%d",`+
		`"operation":"read","path":"secret/<a>","remote_address":"10.0.0.1"},"time":"2026-11-24T14:13:3%dZ","type":"request"}`, n, n)
}

// alertOf is nil where there is no alert.
func alertOf(t *testing.T, classifier *detection.Classifier, line string) *alert.Alert {
	t.Helper()
	event, err := Parse([]byte(line))
	if err != nil {
		t.Fatal(err)
	}
	text := event.Alert(classifier)
	if text == nil {
		return nil
	}
	a, err := alert.Parse(text)
	if err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return a
}

func TestAnAlertSaysWhereItsEventCameFrom(t *testing.T) {
	t.Parallel()
	a := alertOf(t, detection.NewClassifier(), eventLine("e1", auditLog, "[vault audit] "+request(0)))
	at := time.Date(2026, time.November, 24, 14, 13, 40, 412e6, time.UTC)
	if a.ID != "e1" || a.Node != "node01" || a.Agent != (alert.Agent{ID: "001", Name: "vault-1"}) || a.Location != auditLog {
		t.Errorf("%+v", a)
	}
	if !a.Timestamp.Equal(at) || a.Rule.ID != "100611" || a.Record.Path != "secret/<a>" {
		t.Errorf("at %s, rule %+v, record %+v", a.Timestamp, a.Rule, a.Record)
	}
}

func TestTheTenthRequestShowsTheNineBefore(t *testing.T) {
	t.Parallel()
	classifier := detection.NewClassifier()
	var a *alert.Alert
	for n := range 10 {
		alertOf(t, classifier, eventLine(fmt.Sprint("f", n), "/tmp/other.log", request(n))) // another file is counted apart
		a = alertOf(t, classifier, eventLine(fmt.Sprint("e", n), auditLog, request(n)))
	}
	if a.Rule.ID != "100617" || a.Rule.Frequency != 10 || len(a.Earlier) != 9 {
		t.Fatalf("rule %+v, %d earlier records", a.Rule, len(a.Earlier))
	}
	got := a.Earlier[0]
	if got.RequestID != "r8" || got.Time.Second() != 38 || got.Accessor != "a1" || got.Operation != "read" {
		t.Errorf("%+v", got)
	}
	if got.Address != "10.0.0.1" || !slices.Equal(got.ForwardedFor, []string{"198.51.100.7", "10.0.0.2"}) {
		t.Errorf("%+v", got)
	}
}

func TestOtherLinesKeepTheirFields(t *testing.T) {
	t.Parallel()
	classifier := detection.NewClassifier()
	a := alertOf(t, classifier, eventLine("e1", serverLog, "2026-11-24T14:13:39.663Z [INFO]  core: marked as sealed"))
	if want := (alert.Operational{Level: "INFO", Component: "core", Message: "marked as sealed"}); *a.Operational != want {
		t.Errorf("%+v", a.Operational)
	}
	a = alertOf(t, classifier, eventLine("e2", wazuh.ResponsesLog, report))
	if a.Report.Level != alert.ReportSuccess || a.Report.Plan != "p-1" || a.Report.Node != "vault-1" {
		t.Errorf("%+v", a.Report)
	}
	if a = alertOf(t, classifier, eventLine("e3", auditLog, "what is this")); a.Kind != alert.KindUnread {
		t.Errorf("%+v", a)
	}
	if a = alertOf(t, classifier, eventLine("e4", "/var/log/syslog", report)); a != nil {
		t.Errorf("a report that any local user can write gives %+v", a)
	}
}

func TestALineOfAnotherFormIsAnError(t *testing.T) {
	t.Parallel()
	good := eventLine("e1", auditLog, "text")
	for _, line := range []string{
		"", "[]", good[:len(good)-1], eventLine("", auditLog, "text"), eventLine("e1", "", "text"),
		eventLine("e1", auditLog, strings.Repeat("a", alert.MaxLine)),
		strings.Replace(good, "original", "other", 1), strings.Replace(good, "@timestamp", "other", 1),
		strings.Replace(good, "2026-11-24T", "", 1), strings.Replace(good, `"001"`, "1", 1),
	} {
		if _, err := Parse([]byte(line)); !errors.Is(err, ErrNotEvent) {
			t.Errorf("%v: %.300s", err, line)
		}
	}
}

func BenchmarkTranslate(b *testing.B) {
	padding := `"client_token":"` + strings.Repeat("a", 1000) + `","accessor"`
	line := []byte(eventLine("e1", auditLog, strings.Replace(request(0), `"accessor"`, padding, 1)))
	var translator Translator
	for b.Loop() {
		translator.Translate(line)
	}
}

// A client can choose where the agent cuts its record, so such a line must not hide the request.
func TestALineThatEndsWithinItsTextIsAnEvent(t *testing.T) {
	t.Parallel()
	whole := eventLine("e2", auditLog, strings.Replace(request(1), `"time"`, `"x":"J<END>`, 1))
	cut, _, _ := strings.Cut(whole, `\u003cEND`)
	var events []*Event
	for _, line := range []string{cut, eventLine("e3", auditLog, request(2)), cut} {
		event, err := Parse([]byte(line))
		if err != nil {
			t.Fatal(err)
		}
		events = append(events, event)
	}
	now := events[1].At.Add(time.Hour)
	Date(events, now)
	if !events[0].At.Equal(events[1].At) || !events[2].At.Equal(now) {
		t.Errorf("dated %s and %s", events[0].At, events[2].At)
	}

	var translator Translator
	translator.Translate([]byte(eventLine("e1", auditLog, request(0))))
	for _, line := range [][]byte{events[0].Alert(detection.NewClassifier()), translator.Translate([]byte(cut))} {
		a, err := alert.Parse(line)
		if err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if !a.Record.Cut || a.Record.Path != "secret/<a>" || a.Record.Auth.Accessor != "a1" || !a.Timestamp.Equal(events[1].At) {
			t.Errorf("at %s: %+v", a.Timestamp, a.Record)
		}
	}
}

func TestALineMayEndAnywhereInItsText(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "2026-11-24T14:13:39.663Z [WARN]  core: J", `ends in a backslash \`} {
		whole := eventLine("e1", serverLog, text)
		cut, _, _ := strings.Cut(whole, `"},"@timestamp"`)
		event, err := Parse([]byte(cut))
		if err != nil || string(event.Text) != text {
			t.Errorf("%q: %+v, %v", text, event, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(eventLine("e1", auditLog, request(0))))
	classifier := detection.NewClassifier()
	f.Fuzz(func(t *testing.T, line []byte) {
		if event, err := Parse(line); err == nil && !event.At.IsZero() {
			alertOf(t, classifier, string(line))
		}
	})
}

// No text changes what the alert says of its origin, or makes a report outside of the agent's own log.
func FuzzText(f *testing.F) {
	for _, text := range []string{
		request(0), report, "[vault audit] {", `Nov  4 15:04:05 h vault[1]: {"@level":"info","@message":"x","@module":"core"}`,
		`{"log":"2026-11-24T14:13:39.663Z [WARN]  core: é\n","stream":"stderr"}`, "==> Vault shutdown triggered", `","location":"x`,
	} {
		f.Add(text)
	}
	classifier := detection.NewClassifier()
	f.Fuzz(func(t *testing.T, text string) {
		a := alertOf(t, classifier, eventLine("e1", serverLog, text))
		if a != nil && (a.Location != serverLog || a.Agent.ID != "001" || a.Kind == alert.KindReport || a.Kind == alert.KindOwn) {
			t.Errorf("%+v", a)
		}
	})
}
