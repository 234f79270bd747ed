package main

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

const (
	maxPagesPerIncident = 1.5
	pagerName           = "pager"
	gatherTime          = 5 * time.Second // in which the changes of an incident are one message
)

// mockPager counts pages as PagerDuty's Events API causes them: a trigger pages unless an alert with its key is open.
type mockPager struct {
	mu    sync.Mutex
	open  map[string]bool
	pages map[string][]string // summaries, by key
	keys  []string            // in the order of their first page

	queue casefile.Queue // the console's first page, after the whole log
}

func (p *mockPager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e struct {
		Action  string `json:"event_action"`
		Key     string `json:"dedup_key"`
		Payload struct{ Summary string }
	}
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case e.Action == "resolve":
		delete(p.open, e.Key)
	case e.Action == "trigger" && !p.open[e.Key]:
		if p.pages[e.Key] == nil {
			p.keys = append(p.keys, e.Key)
		}
		p.open[e.Key] = true
		p.pages[e.Key] = append(p.pages[e.Key], e.Payload.Summary)
	}
	w.WriteHeader(http.StatusAccepted)
}

// reportPages returns 0 if a pager gets at most maxPagesPerIncident for the log in a folder, and the queue's first page has
// each incident that has paged. It returns 1 if not, and 2 on an error.
func reportPages(ctx context.Context, opts options, folder string, stdout, stderr io.Writer) int {
	pager := &mockPager{open: make(map[string]bool), pages: make(map[string][]string)}
	opts.several = pager.serve
	if _, _, err := decideTwice(ctx, opts, folder, new(costs)); err != nil {
		fmt.Fprintln(stderr, "decidereport:", err)
		return 2
	}
	var incidents, pages, others, queued int
	for _, key := range pager.keys {
		fmt.Fprintf(stdout, "%s: %q\n", key, pager.pages[key])
		if isIncident, _ := filepath.Match("inc-*", key); !isIncident {
			others++
			continue
		}
		incidents++
		if slices.ContainsFunc(pager.queue.Incidents, func(h incidentview.Header) bool { return h.ID == key }) {
			queued++
		}
		pages += len(pager.pages[key])
	}
	if incidents == 0 {
		fmt.Fprintln(stderr, "decidereport: no incident has paged, so there is nothing to measure")
		return 2
	}
	ratio := float64(pages) / float64(incidents)
	fmt.Fprintf(stdout, "incidents %d, pages %d, pages per incident %.2f; pages without an incident %d\n", incidents, pages, ratio, others)
	fmt.Fprintf(stdout, "on the queue's first page: %d of them, in %d rows; observations outside the queue: %d\n",
		queued, len(pager.queue.Incidents), pager.queue.Counts.Observations)
	if ratio > maxPagesPerIncident || queued < incidents {
		return 1
	}
	return 0
}

// serve runs a daemon in its default modes, with the mock as its pager.
func (p *mockPager) serve(
	ctx context.Context, cfg config.Config, alerts []alertLine, since time.Time, _ revocations,
) ([]scan.Decision, error) {
	server := httptest.NewTLSServer(p)
	defer server.Close()
	ca := filepath.Join(cfg.Wazuh.Home, "pager.pem")
	cfg.Notify = []config.Notify{{Name: pagerName, Kind: "pagerduty", URL: server.URL, CAFile: ca, TokenFile: cfg.Clusters[0].TokenFile}}
	cfg.Decide.Seal, cfg.Decide.Revoke, cfg.Decide.Disable = config.ModeObserve, config.ModeObserve, config.ModeObserve
	cfg.Publish.NotificationsPerDay = 0 // weeks come within one day of the budget
	cfg.Store.Keep += time.Since(since) // or an old log's incidents are deleted at once
	whole, err := os.ReadFile(cfg.Wazuh.AlertsFile())
	err = errors.Join(err, os.Truncate(cfg.Wazuh.AlertsFile(), 0),
		os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	if err != nil {
		return nil, err
	}
	if err := backdate(ctx, cfg, since); err != nil {
		return nil, err
	}
	var committed atomic.Int64
	var state *store.Store
	o := optionsFor(cfg, since, nil, &committed)
	o.Seams.Store = func(s pipeline.Store) pipeline.Store {
		state, _ = s.(*store.Store)
		return counting{s, &committed}
	}
	d, err := daemon.New(ctx, o)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithTimeout(ctx, serveTime)
	ended := make(chan error, 1)
	go func() { ended <- d.Run(ctx); stop() }()
	err = feed(ctx, cfg.Wazuh.AlertsFile(), alerts, bytes.NewReader(whole), state, &committed)
	stop()
	if err := errors.Join(err, <-ended, d.Close()); err != nil {
		return nil, err
	}
	p.queue, err = firstPageOfQueue(context.WithoutCancel(ctx), cfg.Store.Dir)
	return nil, err
}

// feed writes alerts.json in parts, and lets the pager get all that is due after each. So only alerts that the log has
// within gatherTime can share a message, although weeks are played in minutes.
func feed(ctx context.Context, name string, alerts []alertLine, lines io.Reader, state *store.Store, committed *atomic.Int64) (err error) {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	for written := 0; written < len(alerts); {
		part, size := nextPart(alerts[written:]), 0
		for _, a := range part {
			size += a.bytes
		}
		if _, err := io.CopyN(file, lines, int64(size)); err != nil {
			return err
		}
		written += len(part)
		for done := false; !done; {
			if !wait.For(ctx, 50*time.Millisecond) {
				return fmt.Errorf("wait for the daemon at %s: %w", part[0].at, ctx.Err())
			}
			if committed.Load() < int64(written) {
				continue
			}
			waiting, err := state.Backlog(ctx)
			if err != nil {
				return err
			}
			done = waiting.Events[pagerName].Pending == 0
		}
	}
	return nil
}

// nextPart ends gatherTime after the first alert that may page.
func nextPart(alerts []alertLine) []alertLine {
	first := slices.IndexFunc(alerts, func(a alertLine) bool { return a.mayPage })
	if first < 0 {
		return alerts
	}
	end := first + 1
	for end < len(alerts) && alerts[end].at.Sub(alerts[first].at) < gatherTime {
		end++
	}
	return alerts[:end]
}
