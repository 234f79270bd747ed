package indexer

import (
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/event"
)

func rowOf(t *testing.T, e event.Event) event.Row {
	t.Helper()
	body, err := e.Encode()
	must(t, err)
	return event.Row{EventID: e.ID, Body: body, Created: time.Now()}
}

func rowsOf(t *testing.T, ids ...string) (rows []event.Row) {
	t.Helper()
	for _, id := range ids {
		rows = append(rows, rowOf(t, event.Event{Kind: event.KindGap, ID: id}))
	}
	return rows
}

func publishAll(t *testing.T, client *Client, rows []event.Row) {
	t.Helper()
	results, err := client.Publish(t.Context(), rows)
	must(t, errors.Join(append(results, err)...))
}

func TestEachItemOfABulkHasItsOwnResult(t *testing.T) {
	server := newFake()
	server.statuses = map[string]int{"conflict": 409, "bad": 400, "busy": 429, "denied": 403}
	rows := rowsOf(t, "new", "conflict", "bad", "bad/id", "busy", "denied", "cut", "last")
	rows[6].Body = rows[6].Body[:20]

	results, err := connect(t, serve(t, server)).Publish(t.Context(), rows)
	must(t, err)

	isStored := func(err error) bool { return err == nil }
	isLost := func(err error) bool { return errors.As(err, new(*event.LossError)) }
	for i, fits := range []func(error) bool{isStored, isStored, IsBadDocument, isLost, IsTemporary, IsDenied, isLost, isStored} {
		if !fits(results[i]) {
			t.Errorf("%s: %v", rows[i].EventID, results[i])
		}
	}
	if len(server.findings) != 2 {
		t.Errorf("stored: %v", server.findings)
	}
}

func TestARolloverMakesNoSecondCopy(t *testing.T) {
	server := newFake()
	cfg := serve(t, server)
	publishAll(t, connect(t, cfg), rowsOf(t, "a"))
	server.indices++
	publishAll(t, connect(t, cfg), rowsOf(t, "a", "b"))
	if len(server.findings) != 2 || server.findings[backing(0)+"/a"] != 1 || server.findings[backing(1)+"/b"] != 1 {
		t.Errorf("stored: %v", server.findings)
	}
}

func TestAnUnclearAnswerDeliversNothing(t *testing.T) {
	isUnexpected := func(err error) bool { return errors.Is(err, ErrUnexpected) }
	tests := []struct {
		path, answer string
		fits         func(error) bool
	}{
		{"_data_stream", "404 {}", isUnexpected},
		{"_data_stream", "200 <html>", isUnexpected},
		{"_data_stream", "302 ", func(err error) bool { return hasStatus(err, http.StatusFound) }},
		{"_mget", `200 {"docs":[]}`, isUnexpected},
		{"_mget", `200 {"docs":[{"error":{"type":"no_shard_available_action_exception"}}]}`, IsTemporary},
		{"_mget", `200 {"docs":[{"error":{"type":"security_exception"}}]}`, IsDenied},
		{"_bulk", `200 {"errors":false,"items":[]}`, isUnexpected},
		{"_bulk", `200 {"items":[{"create":{"_id":"other","status":201}}]}`, isUnexpected},
		{"_bulk", "503 {}", IsTemporary},
	}
	for _, tt := range tests {
		server := newFake()
		server.answers[tt.path] = tt.answer
		_, err := connect(t, serve(t, server)).Publish(t.Context(), rowsOf(t, "a"))
		if !tt.fits(err) || len(server.findings) > 0 {
			t.Errorf("%s answers %s: %v; stored %v", tt.path, tt.answer, err, server.findings)
		}
	}
}

func TestTheNextAddressTakesOver(t *testing.T) {
	server := newFake()
	cfg := serve(t, server)
	calls := 0
	broken := serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		calls++
		panic(http.ErrAbortHandler)
	}))
	cfg.Addresses = append(broken.Addresses, cfg.Addresses...)
	publishAll(t, connect(t, cfg), rowsOf(t, "a"))
	if calls != 1 || len(server.findings) != 1 {
		t.Errorf("%d requests at the broken node; stored %v", calls, server.findings)
	}
}

func TestThePasswordGoesOnlyToAVerifiedServer(t *testing.T) {
	cfg := serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request arrived") }))
	cfg.ServerName = "another.invalid"
	_, err := connect(t, cfg).Publish(t.Context(), rowsOf(t, "a"))
	if err == nil || strings.Contains(err.Error(), password) {
		t.Errorf("got %v", err)
	}
}

func TestANewPasswordNeedsNoNewClient(t *testing.T) {
	cfg := serve(t, newFake())
	client := connect(t, cfg)
	must(t, os.WriteFile(cfg.PasswordFile, []byte("old"), 0o600))
	if _, err := client.Publish(t.Context(), rowsOf(t, "a")); !IsDenied(err) {
		t.Fatalf("with the old password: %v", err)
	}
	must(t, os.WriteFile(cfg.PasswordFile, []byte(password), 0o600))
	publishAll(t, client, rowsOf(t, "a"))
}

func TestOnlyAnAddressBecomesSourceIP(t *testing.T) {
	for address, want := range map[string]string{
		"10.0.0.1": "10.0.0.1", "::ffff:10.0.0.1": "10.0.0.1", "fe80::1%eth0": "fe80::1", "10.0.0.1:8200": "", "@": "", "": "",
	} {
		f, err := findingOf(rowOf(t, event.Event{Kind: event.KindEnriched, ID: "a", Request: &event.Request{RemoteAddress: address}}))
		if err != nil || f.Source.IP != want || f.Source.Address != address {
			t.Errorf("%q: %+v, %v", address, f.Source, err)
		}
	}
}
