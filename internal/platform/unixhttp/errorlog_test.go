package unixhttp

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"unicode"

	"custom-vault/internal/platform/report"
)

// A request breaks the handler, again and again, and what is said of it holds what the caller wrote.
func TestWhatGoesWrongIsReportedWithinBounds(t *testing.T) {
	t.Parallel()
	const requests = 20
	said := make(chan string, requests)
	listener := listenTCP(t, "tcp", "127.0.0.1:0")
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- Serve(ctx, listener, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			panic("not \x1b[2Junderstood\u202e: " + strings.Repeat("long ", 1000))
		}), Options{Report: func(what any) { said <- what.(report.Entry).Text }})
	}()
	for range requests {
		ask(t, listener.Addr())
	}
	end()
	must(t, <-ended)
	close(said)
	lines := 0
	for text := range said {
		lines++
		if !strings.Contains(text, "understood") || len(text) > 2*maxError || strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("said %q", text)
		}
	}
	if lines == 0 || lines > requests/2 {
		t.Errorf("%d lines about %d requests", lines, requests)
	}
}
