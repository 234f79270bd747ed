package daemon

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
)

// webhook is a destination beside analysisd. It hands on what it gets.
type webhook chan string

func (w webhook) Ready() error { return nil }

func (w webhook) Bundle(rows []event.Row) []publish.Bundle {
	var bundles []publish.Bundle
	for i, row := range rows {
		bundles = append(bundles, publish.Bundle{Rows: rows[i : i+1], Send: func(ctx context.Context) error {
			select {
			case w <- string(row.Body):
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		}})
	}
	return bundles
}

func (w webhook) Close() error { return nil }

func (w webhook) gets(t *testing.T, want string) {
	t.Helper()
	select {
	case got := <-w:
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	case <-time.After(patience):
		t.Fatalf("%s never comes", want)
	}
}

// A second destination is run, woken, watched and counted, and not mixed up with the first.
func TestASecondDestination(t *testing.T) {
	t.Parallel()
	const there event.Destination = "webhook"
	m := newManager(t)
	m.configure("")
	d, err := New(t.Context(), Options{Load: m.load, Manager: process.SystemdAt(m.path("notify")), Stderr: t.Output()})
	must(t, err)
	inst, hook := d.first, make(webhook)
	publisher, err := publish.NewAcknowledged(publish.Config{To: there, Poll: 24 * time.Hour, Report: inst.report}, d.store.Outbox(there), hook) // only Wake is heard
	must(t, err)
	inst.publishers[there] = publisher
	put := func(id string) {
		t.Helper()
		must(t, d.store.Commit(t.Context(), store.Commit{At: time.Now(), Events: []event.Message{{EventID: id, Destination: there, Body: []byte(id)}}}))
	}
	put("{1}")
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx) }()
	hook.gets(t, "{1}")
	put("{2}")
	inst.committed(1, 0)
	hook.gets(t, "{2}")
	end()
	must(t, <-ended)

	worker := func() (found health.Worker) {
		for _, w := range d.monitor.watchdog.Workers() {
			if w.Name == "publisher to webhook" {
				found = w
			}
		}
		return found
	}
	before := worker()
	d.monitor.Report(publish.Heartbeat{To: event.Analysisd})
	if before.Last.IsZero() || worker() != before {
		t.Errorf("analysisd's publisher goes on, and the other: %+v, before %+v", worker(), before)
	}
	put("{3}")
	answer := httptest.NewRecorder()
	d.monitor.Handler().ServeHTTP(answer, httptest.NewRequest("GET", "/metrics", nil))
	for _, want := range []string{
		`custom_vault_events_sent_total{destination="webhook"} 2`, `custom_vault_events_sent_total{destination="analysisd"} 0`,
		`custom_vault_outbox_events{destination="webhook",state="pending"} 1`, `custom_vault_outbox_events{destination="analysisd",state="pending"} 0`,
	} {
		if !strings.Contains(answer.Body.String(), want+"\n") {
			t.Errorf("the metrics lack %s", want)
		}
	}
	must(t, d.Close())
}
