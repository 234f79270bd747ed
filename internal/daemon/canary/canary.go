// Package canary tests the alarm chain. It sends a request to Vault and an event to Wazuh, and waits until both are in
// alerts.json. It tests honey paths in the same way. It must never send a request that Vault answers with a secret.
package canary

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/platform/wait"
)

const (
	// Longest is how long the daemon waits for a record. Agent, analysisd and alerts.json need some seconds.
	Longest = time.Minute
	// attempts is how often a test sends. A manager that restarts loses a record, and that is no reason to wake
	// anybody.
	attempts = 2
	// honeyEvery is how many tests pass between two tests of the honey paths, on average.
	honeyEvery = 20
	// maxEarly bounds what arrives before the answer that gives it its name.
	maxEarly = 10_000
)

// Probe sends something into the chain. It returns the name under which Came will report it, or nothing if there is
// nothing to wait for.
type Probe func(ctx context.Context) (name string)

// Config says what a canary sends.
type Config struct {
	Every   time.Duration    // the longest pause between two tests
	Within  time.Duration    // how long a test waits
	Request Probe            // to Vault
	Event   Probe            // to Wazuh; may be nil
	Honey   map[string]Probe // by honey path
	// Doubt says that the last test of an earlier canary failed, so the first test comes soon.
	Doubt bool
	// ReadUntil is how far alerts.json was handled. A record that waits to be read is not lost.
	ReadUntil func() time.Time
	// Locate names a dead link before the manager, if it finds one. It is called when the request's record is lost.
	Locate func(ctx context.Context) string
}

// Leg is the result of one kind of probe.
type Leg struct {
	Tried bool          // since the start
	Took  time.Duration // of the last probe that came back
	Lost  time.Time     // since when none comes back; zero: the last one did
}

// Back reports whether the last probe came back.
func (l Leg) Back() bool { return l.Tried && l.Lost.IsZero() }

// Trip is the result of the last test.
type Trip struct {
	Request, Event Leg
	Dead           string   // what Locate said
	HoneyTried     bool     // since the start
	HoneyLost      []string // paths whose records did not come back, while those of other requests did
}

func (t Trip) failed() bool {
	return !t.Request.Lost.IsZero() || !t.Event.Lost.IsZero() || len(t.HoneyLost) > 0
}

// Canary tests the chain of one cluster. Came and Trip are safe for concurrent use.
type Canary struct {
	cfg  Config
	back wait.Signal

	mu      sync.Mutex
	trip    Trip
	sending bool
	came    map[string]time.Time // when; zero: the test waits for it
}

// New makes a canary that has not tested anything yet.
func New(cfg Config) *Canary { return &Canary{cfg: cfg, back: wait.NewSignal()} }

// SendsEvents reports whether the test includes an event.
func (c *Canary) SendsEvents() bool { return c.cfg.Event != nil }

// Run tests the chain until ctx ends. The pauses are random, so that an attacker who sees a test learns little about
// the next one.
func (c *Canary) Run(ctx context.Context) {
	every := c.cfg.Every
	pause := every - rand.N(every/4) // Wazuh and its agents may be starting, too
	for doubt := c.cfg.Doubt; ; doubt = c.Trip().failed() {
		if doubt {
			pause = min(pause, c.cfg.Within/4) // people wait for the fault to end
		}
		if !wait.For(ctx, pause) {
			return
		}
		last := c.Trip()
		c.Test(ctx, !last.HoneyTried || len(last.HoneyLost) > 0 || rand.N(honeyEvery) == 0)
		pause = every - rand.N(every*19/20)
	}
}

// Test tests the chain once, with or without the honey paths.
func (c *Canary) Test(ctx context.Context, honey bool) {
	const request, event = "", "event" // no honey path is empty
	trip, began := c.Trip(), time.Now()
	results := c.send(ctx, map[string]Probe{request: c.cfg.Request, event: c.cfg.Event})
	trip.Request, trip.Event = results[request].after(trip.Request, began), results[event].after(trip.Event, began)
	switch {
	case results[request].lost():
		trip.Dead = c.cfg.Locate(ctx)
	case results[request].back && honey:
		var lost []string
		for path, result := range c.send(ctx, c.cfg.Honey) {
			if result.lost() {
				lost = append(lost, path)
			}
		}
		// If the whole chain has died meanwhile, the honey paths are not to blame.
		if len(lost) == 0 || c.send(ctx, map[string]Probe{request: c.cfg.Request})[request].back {
			slices.Sort(lost)
			trip.HoneyTried, trip.HoneyLost = true, lost
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if ctx.Err() == nil {
		c.trip = trip
	}
}

// result is what became of a probe in one test.
type result struct {
	sent, back bool
	took       time.Duration
}

func (r result) lost() bool { return r.sent && !r.back }

// after adds the result to the ones before. A probe that was not sent changes nothing.
func (r result) after(leg Leg, began time.Time) Leg {
	switch {
	case r.back:
		return Leg{Tried: true, Took: r.took}
	case r.sent && leg.Lost.IsZero():
		leg.Tried, leg.Lost = true, began
	}
	return leg
}

// flight is a probe on its way.
type flight struct {
	probe, name string
	sent        time.Time
}

// send sends probes, and waits for them. It sends those again that take long.
func (c *Canary) send(ctx context.Context, probes map[string]Probe) map[string]result {
	results := make(map[string]result)
	var flights []flight
	defer c.expect(false, nil)
	for range attempts {
		c.expect(true, flights)
		for key, probe := range probes {
			if probe == nil || results[key].back {
				continue
			}
			sent := time.Now()
			if name := probe(ctx); name != "" {
				flights, results[key] = append(flights, flight{key, name, sent}), result{sent: true}
			}
		}
		c.expect(false, flights)
		if c.await(ctx, flights, results) || ctx.Err() != nil {
			break
		}
	}
	return results
}

// expect forgets all that came but the flights. While probes are being sent, anything may be one of them.
func (c *Canary) expect(sending bool, flights []flight) {
	c.mu.Lock()
	defer c.mu.Unlock()
	came := make(map[string]time.Time)
	for _, f := range flights {
		came[f.name] = c.came[f.name]
	}
	c.sending, c.came = sending, came
}

// await reports whether all probes come back in time. It waits longer while alerts wait to be read.
func (c *Canary) await(ctx context.Context, flights []flight, results map[string]result) bool {
	began, within := time.Now(), c.cfg.Within/attempts
	for !c.collect(flights, results) {
		waited := time.Since(began)
		if ctx.Err() != nil || waited >= 10*within || waited >= within && c.cfg.ReadUntil().After(began.Add(within/2)) {
			return false
		}
		c.back.Within(ctx, within/10)
	}
	return true
}

// collect enters what has come, and reports whether that is all.
func (c *Canary) collect(flights []flight, results map[string]result) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range flights {
		if at := c.came[f.name]; !at.IsZero() && !results[f.probe].back {
			results[f.probe] = result{sent: true, back: true, took: at.Sub(f.sent)}
		}
	}
	return !slices.ContainsFunc(flights, func(f flight) bool { return !results[f.probe].back })
}

// Came says that something of ours is in alerts.json: the id or the path of a request, or the id of an event.
func (c *Canary) Came(names ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range names {
		if at, awaited := c.came[name]; at.IsZero() && (awaited || c.sending && len(c.came) < maxEarly) {
			c.came[name] = time.Now()
			c.back.Give()
		}
	}
}

// Trip is the result of the last test.
func (c *Canary) Trip() Trip {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.trip
}
