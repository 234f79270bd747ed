// Package notify takes events to the destinations that the configuration names besides Wazuh. Each kind of destination
// is one file kind_NAME.go, with its keys, their checks, its payload and its request; kind.go has the table.
//
// It must never follow a redirect, never go to a link-local address or a metadata service, and never put an address, a
// key or a token into an error or a report. Nothing that a stranger wrote may change the form of a message, call
// anybody, or become a link.
package notify

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/platform/report"
)

// Attempt is a message that was sent to a destination, or was to be.
type Attempt struct {
	To      event.Destination
	Outcome Outcome
	Took    time.Duration
}

// Destination is a publish.Bundler.
type Destination struct {
	cfg     config.Notify
	kind    kind
	web     *web
	site    Site
	access  accessToken
	threads Threads
	report  report.Func

	mu       sync.Mutex
	paused   pause
	state    State
	reported time.Time // since when it failed, as others were told
}

// State is how a destination stands.
type State struct {
	LastSuccess time.Time
	LastFailure time.Time
	LastError   *Failure  // of the last failure
	Failure     *Failure  // why it takes nothing; nil: it takes messages
	Since       time.Time // that it takes nothing
}

// Threads remembers where a destination keeps what it was told of an incident.
type Threads interface {
	// Thread is empty where the destination has not said.
	Thread(ctx context.Context, incident string) (string, error)
	KeepThread(ctx context.Context, incident, thread string, at time.Time) error
}

// New makes a destination from its settings. cas are the certificates in its ca_file. It sends nothing.
func New(cfg config.Notify, cas []byte, site Site, threads Threads, reports report.Func) (*Destination, error) {
	web, err := newWeb(cfg, cas)
	if err != nil {
		return nil, fmt.Errorf("notify: %s: %w", cfg.Name, err)
	}
	k, problem := openKind(cfg)
	if problem != nil {
		return nil, fmt.Errorf("notify: %s: %w", cfg.Name, problem)
	}
	return &Destination{cfg: cfg, kind: k, web: web, site: site, threads: threads, report: reports}, nil
}

// Name is that in the configuration.
func (d *Destination) Name() string { return d.cfg.Name }

// Kind is that in the configuration.
func (d *Destination) Kind() string { return d.cfg.Kind }

// PerSecond is the pace that the destination bears.
func (d *Destination) PerSecond() float64 {
	pace := d.cfg.PerMinute
	if pace == 0 {
		pace = d.kind.perMinute
	}
	return float64(pace) / 60
}

// State says how the destination stands.
func (d *Destination) State() State {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state
}

// ReportOnce reports whether others are to be told that the destination has failed since a time: once for each.
func (d *Destination) ReportOnce(since time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	first := !d.reported.Equal(since)
	d.reported = since
	return first
}

// Ready implements publish.Destination. After a failure a destination is left alone for a while.
func (d *Destination) Ready() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Now().Before(d.paused.until) {
		return d.state.Failure
	}
	return nil
}

// Close implements publish.Destination.
func (d *Destination) Close() error {
	d.web.transport.CloseIdleConnections()
	return nil
}

// Bundle implements publish.Bundler.
func (d *Destination) Bundle(rows []event.Row) []publish.Bundle {
	var bundles []publish.Bundle
	var all []Item
	byID := make(map[string]event.Row)
	for _, row := range rows {
		item, err := Of(row)
		if err != nil {
			never := &event.LossError{Loss: event.LossBody, Err: err}
			bundles = append(bundles, publish.Bundle{Rows: []event.Row{row}, Send: func(context.Context) error { return never }})
			continue
		}
		item.ID = row.EventID
		all, byID[row.EventID] = append(all, item), row
	}
	now := time.Now()
	for _, n := range d.kind.notices(all) {
		bundle := publish.Bundle{Send: func(ctx context.Context) error { return d.send(ctx, n) }}
		for _, item := range n.Items {
			bundle.Rows = append(bundle.Rows, byID[item.ID])
		}
		if d.kind.together {
			bundle.NotBefore = n.notBefore(now)
		}
		bundles = append(bundles, bundle)
	}
	return bundles
}

func (d *Destination) send(ctx context.Context, n Notice) error {
	began := time.Now()
	_, failure := d.sendInThread(ctx, n)
	if failure == errNothingToSend {
		return nil
	}
	if failure != nil && ctx.Err() != nil {
		return ctx.Err() // the daemon ends: that says nothing about the destination
	}
	return d.judge(failure, time.Since(began))
}

// Answer is what came of a sample.
type Answer struct {
	Outcome Outcome
	Text    string // what the destination has said
	Took    time.Duration
}

// Try sends a sample at once, whatever waits. Where it is taken, what waits follows.
func (d *Destination) Try(ctx context.Context, sample event.Event) (Answer, error) {
	message, err := event.MessageFor(event.Analysisd, sample)
	if err != nil {
		return Answer{}, err
	}
	item, err := Of(event.Row{EventID: sample.ID, Body: event.Route{}.Copy(message).Body, Created: time.Now()})
	if err != nil {
		return Answer{}, err
	}
	began := time.Now()
	text, failure := d.sendInThread(ctx, noticeOf(item))
	answer := Answer{Delivered, text, time.Since(began)}
	if failure != nil {
		answer.Outcome, answer.Text = failure.Outcome, failure.Text
	}
	_ = d.judge(failure, answer.Took) // the answer says it
	return answer, nil
}

// judge notes what became of an attempt, and says what follows.
func (d *Destination) judge(f *Failure, took time.Duration) error {
	now, outcome := time.Now(), Delivered
	if f != nil {
		outcome = f.Outcome
	}
	d.report(Attempt{event.Destination(d.cfg.Name), outcome, took})
	d.mu.Lock()
	defer d.mu.Unlock()
	if f == nil {
		d.paused, d.state.LastSuccess, d.state.Failure, d.state.Since = pause{}, now, nil, time.Time{}
		return nil
	}
	d.state.LastFailure, d.state.LastError = now, f
	if f.Outcome == Rejected { // it may well take others
		return &event.LossError{Loss: event.LossRefused, Err: f}
	}
	if d.state.Failure == nil {
		d.state.Since = now
	}
	d.state.Failure = f
	d.paused.fail(now, f.After)
	if f.perMessage && f.After == 0 && d.paused.failures > triesInOrder {
		return &publish.AsideError{Err: f}
	}
	return f
}

// triesInOrder is how often a message is tried before later ones may overtake it.
const triesInOrder = 3

// Bounds of the pauses after failures.
const (
	firstPause   = time.Second
	longestPause = time.Minute
)

// pause is how long a destination is left alone: twice as long after each failure, at random between half and all of
// it, so that many managers do not come back at the same time, and never shorter than the destination wants.
type pause struct {
	until    time.Time
	next     time.Duration
	failures int // in a row
}

func (p *pause) fail(now time.Time, after time.Duration) {
	p.failures++
	if now.Before(p.until) { // others that were sent at the same time
		p.until = later(p.until, now.Add(after))
		return
	}
	p.next = min(max(2*p.next, firstPause), longestPause)
	p.until = now.Add(max(after, p.next/2+rand.N(p.next/2)))
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
