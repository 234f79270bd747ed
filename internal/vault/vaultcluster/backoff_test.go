package vaultcluster

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func quota(retryAfter string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Retry-After", retryAfter)
		vaultfake.Status(429, "rate limit quota exceeded")(w, r)
	}
}

func lookupWith(ctx context.Context, c *Cluster) vaultclient.Failure {
	_, failure := c.Write(ctx, LookupAccessor, map[string]any{"accessor": bob})
	return failure
}

func TestAfterA429OnlyLookupsThatInformBackOff(t *testing.T) {
	t.Parallel()
	fake, now := start(t), time.Now()
	shared := Options{Backoff: new(Backoff), Now: func() time.Time { return now }}
	responder, lookups := cluster(t, shared, fake), cluster(t, shared, fake)
	for i, c := range []struct {
		calm       time.Duration // before the 429
		retryAfter string
		held       time.Duration
	}{
		{0, "20", 21 * time.Second},
		{0, "", 2 * time.Second},
		{0, "-1", 4 * time.Second},
		{2 * calm, "86400", time.Minute + time.Second},
	} {
		now = now.Add(c.calm)
		fake.Next(LookupAccessor, quota(c.retryAfter))
		if failure := lookupWith(Needed(t.Context()), responder); failure != vaultclient.Throttled {
			t.Fatalf("429 number %d: %q", i, failure)
		}
		now = now.Add(c.held - time.Millisecond)
		before := fake.Count(LookupAccessor)
		if failure := lookupWith(t.Context(), lookups); failure != vaultclient.Throttled || fake.Count(LookupAccessor) != before {
			t.Errorf("429 number %d does not hold lookups for %s: %q", i, c.held, failure)
		}
		for _, ctx := range []context.Context{Needed(t.Context()), Urgent(t.Context())} {
			if failure := lookupWith(ctx, lookups); failure != vaultclient.None {
				t.Errorf("429 number %d holds priority %d: %q", i, priorityOf(ctx), failure)
			}
		}
		now = now.Add(time.Millisecond)
		if failure := lookupWith(t.Context(), lookups); failure != vaultclient.None {
			t.Errorf("429 number %d holds lookups for longer than %s: %q", i, c.held, failure)
		}
	}
}

// More 429s in a row than open a node's breaker.
func TestAnUrgentCallWaitsOutARateLimit(t *testing.T) {
	t.Parallel()
	fake := start(t)
	c := cluster(t, Options{}, fake)
	fake.Next(LookupAccessor, quota(""), quota(""), quota(""), quota("1"))
	begun := time.Now()
	if failure := lookupWith(Urgent(t.Context()), c); failure != vaultclient.None || time.Since(begun) < time.Second {
		t.Errorf("%q after %s", failure, time.Since(begun))
	}
	fake.Always(LookupAccessor, quota("30"))
	ctx, cancel := context.WithTimeout(Urgent(t.Context()), time.Second)
	defer cancel()
	if failure := lookupWith(ctx, c); failure != vaultclient.Throttled || fake.Count(LookupAccessor) != 6 {
		t.Errorf("%q after %d requests", failure, fake.Count(LookupAccessor))
	}
}

func TestALookupThatARateLimitOutlastsIsCalledForAgain(t *testing.T) {
	t.Parallel()
	fake, again := start(t), make(chan struct{})
	c := cluster(t, Options{OnRecovery: sync.OnceFunc(func() { close(again) })}, fake)
	running, stop := context.WithTimeout(t.Context(), testbed.Patience)
	var run sync.WaitGroup
	run.Go(func() { c.Run(running) })
	defer func() { stop(); run.Wait() }()
	fake.Always(LookupAccessor, quota("30"))
	ctx, cancel := context.WithTimeout(Deciding(t.Context()), time.Second)
	defer cancel()
	if failure := lookupWith(ctx, c); failure != vaultclient.Throttled {
		t.Fatal(failure)
	}
	select {
	case <-again:
	case <-running.Done():
		t.Error("nobody is told to ask again")
	}
}

func TestUrgentCallsKeepTheirConnections(t *testing.T) {
	t.Parallel()
	const atOnce = 16
	fake := start(t)
	client, err := vaultclient.NewResponder(vaultclient.Config{Address: fake.URL, CAPEM: fake.CAPEM, Timeout: testbed.Patience})
	if err != nil {
		t.Fatal(err)
	}
	c := cluster(t, Options{Nodes: []*vaultclient.Client{client}})
	var mu sync.Mutex
	requests, connections := 0, make(map[string]bool)
	fake.Always(RevokeAccessor, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		connections[r.RemoteAddr] = true
		if requests++; requests%4 == 0 {
			quota("")(w, r)
		} else {
			w.WriteHeader(http.StatusNoContent)
		}
	})
	ctx, cancel := context.WithTimeout(Urgent(t.Context()), testbed.Patience)
	defer cancel()
	var calls sync.WaitGroup
	for range atOnce {
		calls.Go(func() {
			for range 20 {
				if failure, _ := c.Submit(ctx, "", RevokeAccessor, map[string]any{"accessor": bob}); failure != vaultclient.None {
					t.Error(failure)
				}
			}
		})
	}
	calls.Wait()
	if len(connections) > 3*atOnce { // a call that has dialled may be served by another connection, and dial again
		t.Errorf("%d connections for %d requests", len(connections), requests)
	}
}
