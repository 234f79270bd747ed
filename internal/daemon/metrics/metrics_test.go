package metrics

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/source"
)

var start = time.Date(2026, 11, 24, 3, 0, 0, 0, time.UTC)

// clock is moved by hand.
type clock struct{ at time.Time }

func (c *clock) now() time.Time { return c.at }

// scrape reads the metrics as Prometheus does: series → value.
func scrape(t *testing.T, m *Metrics) map[string]string {
	t.Helper()
	recorder := httptest.NewRecorder()
	m.Handler().ServeHTTP(recorder, httptest.NewRequest("GET", "/metrics", nil))
	if recorder.Code != 200 {
		t.Fatalf("%d: %s", recorder.Code, recorder.Body)
	}
	series := make(map[string]string)
	for line := range strings.Lines(recorder.Body.String()) {
		if strings.HasPrefix(line, "custom_vault_") {
			at := strings.LastIndexByte(line, ' ')
			series[strings.TrimPrefix(line[:at], "custom_vault_")] = strings.TrimSpace(line[at:])
		}
	}
	return series
}

// changed are the series that two readings differ in, as "series value", without the buckets of histograms.
func changed(before, after map[string]string) []string {
	var list []string
	for name, value := range after {
		if before[name] != value && !strings.Contains(name, "_bucket{") && !strings.Contains(name, "_sum") {
			list = append(list, name+" "+value)
		}
	}
	slices.Sort(list)
	return list
}

func alertOf(text string, at time.Time) *alert.Alert {
	return &alert.Alert{Key: alert.KeyOf([]byte(text)), Kind: alert.KindAudit, Timestamp: at}
}

func TestEverySeriesIsThereAtZero(t *testing.T) {
	t.Parallel()
	for name, value := range scrape(t, New("v1", nil)) {
		if value != "0" && name != `build_info{version="v1"}` {
			t.Errorf("%s is %s", name, value)
		}
	}
}

// What is told about one alert on its way moves these series, and no others: nothing new appears.
func TestAnAlertOnItsWayIsCounted(t *testing.T) {
	t.Parallel()
	c := &clock{at: start}
	m := New("v1", c.now)
	zero := scrape(t, m)
	a := alertOf("a", start.Add(-time.Second))
	m.Report(source.Rejected{Source: "alerts", Reason: alert.RefusalNotJSON})
	m.Report(pipeline.Unrelated{Source: "alerts"})
	m.Report(pipeline.Arrived{Source: "alerts", Alert: a, First: true})
	m.Report(pipeline.Arrived{Source: "journal", Alert: a, First: false})
	m.Report(pipeline.Screened{Verdict: screen.Foreign})
	decided := new(pipeline.Decided)
	decided.Alert, decided.Input.Now = a, start
	decided.Identity = identity.Identity{Rung: identity.RungRecord, Why: identity.ReasonSealed}
	decided.Decision = escalation.Decision{
		Action: escalation.Notify, Wanted: escalation.Seal, Held: []escalation.Held{{Guard: "mode"}, {Guard: "halt"}},
	}
	m.Report(decided)
	m.Report(pipeline.Published{Kind: event.KindEnriched, ID: "e1", AlertTime: a.Timestamp})
	m.Report(pipeline.CommitResult{Took: time.Millisecond, Err: nil})
	m.Report(pipeline.CommitResult{Took: 0, Err: errors.New("disk full")})
	m.Report(pipeline.CommitResult{Took: 0, Err: context.Canceled})
	m.Report(publish.Sent{To: event.Analysisd, Row: event.Row{EventID: "e1"}, At: start})
	m.Report(publish.Sent{To: event.Analysisd, Row: event.Row{EventID: "e1", Attempts: 1}, At: start})
	m.Report(pipeline.Seen{ID: "e1", At: start})
	m.Report(pipeline.Seen{ID: "e1", At: start})
	m.Report(pipeline.Seen{ID: "of another run", At: start})
	m.Report(source.Gap{Gap: event.Gap{Source: "journal", Reason: "torn"}})
	m.Report(publish.GivenUp{To: event.Analysisd, Row: event.Row{EventID: "e2"}, Loss: event.LossUnseen})
	m.Report(publish.Refused{To: event.Analysisd, Err: &analysisd.SendError{Refusal: analysisd.RefusalDown}})
	m.Report(publish.OutboxFailed{To: event.Analysisd, Err: errors.New("locked")})
	m.Report(response.Began{})
	m.Report(response.Enabled{How: "enabled"})
	m.Report(response.Carried{Receipt: response.Receipt{Reason: "sent"}})
	m.Pruned("alerts", 300)
	m.Reloaded(true)
	m.Arrived("both")

	want := []string{
		`batches_total{outcome="failed"} 1`, `batches_total{outcome="kept"} 1`, `commit_seconds_count 1`,
		`decisions_total{action="notify"} 1`, `deliveries_total{reason="sent"} 1`, `event_faults_total{destination="analysisd",fault="never-seen"} 1`,
		`disabled_ended_total{how="enabled"} 1`,
		`events_resent_total{destination="analysisd"} 1`, `events_seen_total 1`, `events_sent_total{destination="analysisd"} 2`, `events_total{kind="enriched"} 1`,
		`forgotten_rows_total{table="alerts"} 300`, `gaps_total{reason="torn",source="journal"} 1`,
		`held_total{guard="halt"} 1`, `held_total{guard="mode"} 1`, `identities_total{rung="record"} 1`,
		`identity_reasons_total{reason="vault sealed"} 1`,
		`latency_seconds_count{until="decided"} 1`, `latency_seconds_count{until="seen"} 1`, `latency_seconds_count{until="sent"} 1`,
		`lines_refused_total{reason="not-json"} 1`, `lines_total{outcome="accepted",source="alerts"} 1`,
		`lines_total{outcome="duplicate",source="journal"} 1`, `lines_total{outcome="not-ours",source="alerts"} 1`,
		`lines_total{outcome="refused",source="alerts"} 1`, `lines_ways_total{ways="both"} 1`, `outbox_failures_total{destination="analysisd"} 1`,
		`reloads_total{outcome="applied"} 1`, `responses_total{state="dispatched"} 1`, `socket_refusals_total{refusal="daemon-down"} 1`,
		`verdicts_total{verdict="foreign"} 1`,
	}
	after := scrape(t, m)
	slices.Sort(want)
	if diff := cmp.Diff(want, changed(zero, after)); diff != "" {
		t.Error(diff)
	}
	if len(after) != len(zero) {
		t.Errorf("%d series, %d at the start", len(after), len(zero))
	}
}

func TestMemoryIsBounded(t *testing.T) {
	t.Parallel()
	m := New("v1", func() time.Time { return start })
	for i := range 3 * maxAlertTimes {
		name := fmt.Sprint(i)
		m.Report(pipeline.Published{Kind: event.KindEnriched, ID: name, AlertTime: start})
		if i%3 == 0 {
			m.Report(pipeline.Seen{ID: name, At: start})
		}
	}
	if n := len(m.alertTimes.byID); n > maxAlertTimes || len(m.alertTimes.order) > maxAlertTimes {
		t.Errorf("the times of %d alerts", n)
	}
}

func TestFactsAreGauges(t *testing.T) {
	t.Parallel()
	m := New("v1", nil)
	m.RegisterGauges(func(context.Context) Snapshot {
		return Snapshot{
			At: start, Suspects: 4, Sources: []Source{{Name: "alerts", Unread: 100}, {Name: "journal"}},
			Store: store.Backlog{Events: map[event.Destination]event.Queue{event.Analysisd: {Pending: 3, OldestPending: start.Add(-time.Minute)}}, Waiting: 1, OldestWaiting: start.Add(-2 * time.Second), Bytes: 4096},
			Clusters: []Cluster{{Status: conn.Status{
				Name: "prod", Nodes: 3, Token: conn.State{Valid: true, Tried: true, Expires: start.Add(time.Hour)},
				Stats: vaultcluster.Stats{Calls: map[string]int64{"auth/token/lookup-accessor": 7, "auth/approle/login": 1}, Open: 1},
			}}},
		}
	}, func() []health.Fault { return []health.Fault{{Code: catalog.Halted, Severity: catalog.Warning}} })
	got := scrape(t, m)
	for series, want := range map[string]string{
		`unread_bytes{source="alerts"}`: "100", `unread_bytes{source="journal"}`: "0", `suspects_waiting`: "4",
		`outbox_events{destination="analysisd",state="pending"}`: "3", `outbox_oldest_seconds{destination="analysisd",state="pending"}`: "60", `outbox_oldest_seconds{destination="analysisd",state="sent"}`: "0",
		`responses_open{state="waiting"}`: "1", `responses_oldest_seconds{state="waiting"}`: "2", `store_bytes`: "4096",
		`faults{code="halted",severity="warning"}`: "1", `faults{code="analysisd-away",severity="error"}`: "0",
		`vault_token_valid{cluster="prod"}`: "1", `vault_token_expires_timestamp_seconds{cluster="prod"}`: fmt.Sprint(float64(start.Add(time.Hour).Unix())),
		`vault_calls_total{cluster="prod",path="auth/token/lookup-accessor"}`: "7", `vault_calls_total{cluster="prod",path="auth/approle/login"}`: "1",
		`vault_calls_total{cluster="prod",path="identity/entity/id"}`: "0", `vault_failures_total{cluster="prod",failure="sealed"}`: "0",
		`vault_nodes_away{cluster="prod"}`: "1",
	} {
		if got[series] != want {
			t.Errorf("%s is %q, want %s", series, got[series], want)
		}
	}
}

// A guard's row in the table is all that its metric needs.
func TestEachGuardIsCountedFromZero(t *testing.T) {
	t.Parallel()
	got := scrape(t, New("", nil))
	for _, guard := range escalation.Guards() {
		if series := fmt.Sprintf("held_total{guard=%q}", guard.Name); got[series] != "0" {
			t.Errorf("%s is %q", series, got[series])
		}
	}
}
