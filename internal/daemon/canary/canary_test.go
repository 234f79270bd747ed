package canary

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// chain is an alarm chain whose parts a test breaks.
type chain struct {
	*Canary
	delay time.Duration
	drops map[string]int // how many of the next probes are lost
	away  bool           // Vault does not answer
	sent  []time.Time    // requests
}

const always = 1 << 20

func newChain(change func(*Config)) *chain {
	c := &chain{delay: 3 * time.Second, drops: make(map[string]int)}
	cfg := Config{
		Every: 5 * time.Minute, Within: time.Minute, ReadUntil: time.Now, Locate: func(context.Context) string { return "the agent" },
		Request: c.probe("request"), Event: c.probe("event"), Honey: map[string]Probe{"a": c.probe("a"), "b": c.probe("b")},
	}
	if change != nil {
		change(&cfg)
	}
	c.Canary = New(cfg)
	return c
}

func (c *chain) probe(kind string) Probe {
	return func(context.Context) string {
		if c.away && kind != "event" {
			return ""
		}
		if kind == "request" {
			c.sent = append(c.sent, time.Now())
		}
		name := kind + time.Now().String()
		c.Came("another request")
		switch {
		case c.drops[kind] > 0:
			c.drops[kind]--
		case c.delay == 0:
			c.Came(name)
		default:
			time.AfterFunc(c.delay, func() { c.Came(name) })
		}
		return name
	}
}

func (c *chain) test(t *testing.T) Trip {
	c.Test(t.Context(), true)
	return c.Trip()
}

func TestEachLegIsLostAndComesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newChain(nil)
		if trip := c.test(t); trip.failed() || trip.Request.Took != c.delay || trip.Event.Took != c.delay || !trip.HoneyTried {
			t.Errorf("a chain that works: %+v", trip)
		}
		c.drops = map[string]int{"request": 1, "event": 1, "a": 1}
		if trip := c.test(t); trip.failed() {
			t.Errorf("a manager that restarts: %+v", trip)
		}
		c.drops = map[string]int{"request": always, "a": always}
		began := time.Now()
		if trip := c.test(t); time.Since(began) > 70*time.Second || !trip.Request.Lost.Equal(began) || !trip.Event.Back() || trip.Dead != "the agent" || trip.HoneyLost != nil {
			t.Errorf("a dead log, after %s: %+v", time.Since(began), trip)
		}
		c.test(t)
		c.away = true
		if trip := c.test(t); !trip.Request.Lost.Equal(began) {
			t.Errorf("it stays dead, and then Vault is away: %+v", trip)
		}
		c.away, c.drops = false, map[string]int{"event": always, "b": always}
		if trip := c.test(t); !trip.Request.Back() || trip.Event.Back() || !slices.Equal(trip.HoneyLost, []string{"b"}) {
			t.Errorf("events and a honey path are dropped: %+v", trip)
		}
		clear(c.drops)
		if trip := c.test(t); trip.failed() {
			t.Errorf("it works again: %+v", trip)
		}
	})
}

// A record can be here before Vault's answer, and alerts that wait to be read are not lost.
func TestARecordThatIsEarlyAndOneThatIsReadLate(t *testing.T) {
	t.Parallel()
	for _, delay := range []time.Duration{0, 4 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			c := newChain(func(cfg *Config) { cfg.ReadUntil = func() time.Time { return time.Time{} } })
			c.delay = delay
			if trip := c.test(t); trip.failed() || !trip.Request.Back() || trip.Request.Took != delay {
				t.Errorf("after %s: %+v", delay, trip)
			}
		})
	}
}

// An attacker who sees one test in the audit log cannot count on a minute without another.
func TestPausesAreRandomAndBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, began := newChain(func(cfg *Config) { cfg.Doubt = true }), time.Now()
		c.delay = 0
		ctx, cancel := context.WithTimeout(t.Context(), 48*time.Hour)
		defer cancel()
		c.Run(ctx)
		var pauses []time.Duration
		for i, at := range c.sent[1:] {
			pauses = append(pauses, at.Sub(c.sent[i]))
		}
		if first := c.sent[0].Sub(began); first > time.Minute || slices.Min(pauses) > time.Minute || slices.Max(pauses) > 5*time.Minute {
			t.Errorf("the first test came after %s, and pauses are from %s to %s", first, slices.Min(pauses), slices.Max(pauses))
		}
	})
}
