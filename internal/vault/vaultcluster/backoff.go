package vaultcluster

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/vaultclient"
)

const (
	// Beyond Retry-After, lookups that only inform pause for so long, doubling, which leaves whole periods of a quota to acts.
	firstPause, longestPause = time.Second, 30 * time.Second
	// calm is how long after a pause the next 429 begins with the shortest one again.
	calm = time.Minute
	// Without Retry-After, which Vault sends only if told to, a call is repeated at this pace.
	firstRepeat, longestRepeat = 50 * time.Millisecond, 400 * time.Millisecond
	// longestWait bounds such a call if its context has no deadline.
	longestWait = time.Minute
)

// Backoff holds lookups that only inform after a 429. Vault counts requests by their address, whatever the token, so all
// connections to a cluster share one. The zero value is ready, and safe for concurrent use.
type Backoff struct {
	mu    sync.Mutex
	until time.Time
	pause time.Duration
}

func (b *Backoff) holds(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return now.Before(b.until)
}

// throttled notes a 429. Those that come within a pause prolong it, and do not double it.
func (b *Backoff) throttled(now time.Time, retryAfter time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch since := now.Sub(b.until); {
	case since > calm:
		b.pause = firstPause
	case since >= 0:
		b.pause = min(2*b.pause, longestPause)
	}
	if until := now.Add(retryAfter + b.pause); until.After(b.until) {
		b.until = until
	}
}

// call asks the cluster as the priority of ctx allows.
func (c *Cluster) call(ctx context.Context, q question) (Answer, vaultclient.Failure) {
	switch priority := priorityOf(ctx); {
	case priority == informing && c.backoff.holds(c.now()):
		return Answer{}, vaultclient.Throttled
	case priority < deciding:
		return c.callNodes(ctx, &q)
	}
	answer, failure := c.waitOut(ctx, q)
	if failure == vaultclient.Throttled {
		c.gaveUp.Give()
	}
	return answer, failure
}

// waitOut repeats a call for as long as a rate limit refuses it.
func (c *Cluster) waitOut(ctx context.Context, q question) (Answer, vaultclient.Failure) {
	var repeat time.Duration
	for begun := time.Now(); ; {
		answer, failure := c.callNodes(ctx, &q)
		if failure != vaultclient.None && repeat > 0 && ctx.Err() != nil {
			return Answer{}, vaultclient.Throttled // which has taken the time
		}
		if failure != vaultclient.Throttled {
			return answer, failure
		}
		repeat = wait.Pace{First: firstRepeat, Most: longestRepeat}.Next(repeat)
		_, bounded := ctx.Deadline()
		if !bounded && time.Since(begun) >= longestWait || !wait.For(ctx, max(q.retryAfter, repeat/2)+rand.N(repeat/2)) {
			return Answer{}, failure
		}
	}
}
