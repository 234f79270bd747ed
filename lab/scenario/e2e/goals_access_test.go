package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/vault"
)

func decides(settings ...string) map[string]any {
	decide := make(map[string]any)
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, ": ")
		decide[key] = value
	}
	return map[string]any{"decide": decide}
}

// orphan is a client with an orphan token that another one has made.
func orphan(t testing.TB, maker *vault.Client, kind string) (*vault.Client, vault.Auth) {
	t.Helper()
	made, err := maker.Issue(t.Context(), "auth/token/create-orphan", map[string]any{"type": kind, "ttl": "1h"})
	must(t, err)
	return maker.WithToken(made.ClientToken), made
}

func TestABatchOrphanIsNamedAndNothingIsCalledDone(t *testing.T) {
	t.Parallel()
	s, thief, _ := baited(t, decides("revoke: armed"))
	batch, _ := orphan(t, thief, "batch")
	takeBait(t, thief)
	wantText(t, s.responded(t, "partly").Sentence(), "batch token")
	if works(t, thief) || !works(t, batch) || strings.Contains(fmt.Sprint(s.All()), `"proved"`) {
		t.Errorf("the token works: %t, the batch token: %t; told %v", works(t, thief), works(t, batch), s.All())
	}
}

func TestAnOrphanDoesNotOutliveADisableByHand(t *testing.T) {
	t.Parallel()
	s, thief, login := baited(t, decides())
	made, _ := orphan(t, thief, "service")
	must(t, s.Idle(t.Context()))
	s.enrich(t, 0, "revoke", login.EntityID, "--reason", "a test")
	awaitFor(t, 20*time.Second, "the orphan ends", func() bool { return !works(t, made) })
}

func TestADisableEndsAlthoughAnAdministratorHasLiftedAnEarlierOne(t *testing.T) {
	t.Parallel()
	s, thief, login := baited(t, decides())
	s.enrich(t, 0, "revoke", login.EntityID, "--reason", "for good")
	must(t, write(s.Vault.Root(), t, "identity/entity/id/"+login.EntityID, map[string]any{"disabled": false}))
	s.enrich(t, 0, "revoke", login.EntityID, "--for", "2s", "--reason", "for a moment")
	awaitFor(t, 20*time.Second, "the entity is enabled", func() bool { return works(t, thief) })
	s.responded(t, "enabled")
}

// The token is a broker's, which has made orphans for others.
func TestSlowAThiefsOrphansEndAndABrokersStay(t *testing.T) {
	t.Parallel()
	s, broker, _ := baited(t, decides("revoke: armed"))
	thief := broker.From("198.51.100.7")
	var customers, thiefs []*vault.Client
	for range 12 {
		made, _ := orphan(t, broker, "service")
		customers = append(customers, made)
	}
	for range 300 {
		made, _ := orphan(t, thief, "service")
		thiefs = append(thiefs, made)
	}
	takeBait(t, thief)
	s.responded(t, "proved")
	for want, all := range map[bool][]*vault.Client{true: customers, false: thiefs} {
		for i, c := range all {
			if works(t, c) != want {
				t.Fatalf("orphan %d of %d works: %t", i+1, len(all), !want)
			}
		}
	}
}

// BenchmarkRevokeOrphans has the daemon revoke a token with 1,000 orphans, beside a loop that revokes as many one by one.
// Each time runs from the first request until Vault has confirmed the last.
func BenchmarkRevokeOrphans(b *testing.B) {
	const orphans = 1000
	var daemon, loop time.Duration
	for b.Loop() {
		s, thief, _ := baited(b, decides("revoke: armed"))
		var accessors []string
		var stolen []*vault.Client
		for range orphans {
			made, _ := orphan(b, thief, "service")
			_, other := orphan(b, s.Vault.Root(), "service")
			accessors, stolen = append(accessors, other.Accessor), append(stolen, made)
		}
		must(b, s.Idle(b.Context()))
		began := time.Now()
		for _, accessor := range accessors {
			must(b, s.Vault.Root().RevokeAccessor(b.Context(), accessor))
		}
		loop += time.Since(began)
		must(b, s.Idle(b.Context()))
		takeBait(b, thief)
		end := s.responded(b, "proved").Ours().Get("response")
		if slices.ContainsFunc(stolen, func(c *vault.Client) bool { return works(b, c) }) {
			b.Fatalf("not all were revoked: %s", end)
		}
		daemon += time.Duration(end.Get("took_ms").Int()) * time.Millisecond
	}
	b.ReportMetric(loop.Seconds()/daemon.Seconds(), "rate/loop")
	b.ReportMetric(daemon.Seconds()/float64(b.N), "s/1000")
}
