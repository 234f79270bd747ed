package pipeline

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/store/storetest"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// directory is a Vault in which the accessors bob.1 and bob.2 belong to the entity bob, behind the real resolver.
type directory struct {
	*vaultlookup.Resolver
	away   time.Duration
	mu     sync.Mutex
	tokens []string // that were asked about
}

func (d *directory) Write(_ context.Context, _ string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure) {
	time.Sleep(d.away)
	accessor := body["accessor"].(string)
	entity, _, _ := strings.Cut(accessor, ".")
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tokens = append(d.tokens, accessor)
	return vaultcluster.Fields{"accessor": accessor, "entity_id": entity, "policies": []any{"default"}}, vaultclient.None
}

func (d *directory) ReadIn(_ context.Context, _, path string) (vaultcluster.Fields, vaultclient.Failure) {
	time.Sleep(d.away)
	id := filepath.Base(path)
	return vaultcluster.Fields{"id": id, "name": "name-of-" + id}, vaultclient.None
}

func (d *directory) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	return d.Resolver.FromCache(a)
}

func (d *directory) Ask(ctx context.Context, _ string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	return d.ResolveFor(ctx, a, purpose)
}

// recognizing gives the world a pipeline that asks a directory only where it has to.
func (w *world) recognizing(t *testing.T, away time.Duration) *directory {
	t.Helper()
	d, deps := &directory{away: away}, w.deps
	var err error
	if d.Resolver, err = vaultlookup.New(vaultlookup.Options{Vault: d, PerSecond: w.cfg.Lookup.PerSecond}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	deps.Resolver, deps.Recognize = d, func(_ string, a *alert.Alert) (identity.Identity, bool) { return d.Recognize(a) }
	w.Pipeline = New(w.cfg, deps)
	return d
}

// byEntity is lineOf with the entity and the policies that Vault writes.
func byEntity(name, rule string, level int, accessor string) string {
	entity, _, _ := strings.Cut(accessor, ".")
	return strings.ReplaceAll(lineOf(name, rule, level, accessor), `{\"accessor\"`,
		`{\"entity_id\":\"`+entity+`\",\"policies\":[\"default\"],\"accessor\"`)
}

func TestVaultIsAskedOnceAboutAnEntityAndEachEventIsConfirmed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	vault := w.recognizing(t, 0)
	decided := w.takeNow(t, byEntity("a", "100612", 3, "bob.1"), byEntity("b", "100612", 3, "bob.2")).Decided
	w.clock.pass(24 * time.Hour)
	decided = append(decided, w.takeNow(t, byEntity("c", "100612", 3, "bob.3"), byEntity("d", "100613", 7, "bob.4")).Decided...)
	for i, d := range decided {
		if (d.Event != nil) == (i == 1) || d.Identity.Confidence != identity.Confirmed || d.Identity.Entity.Name != "name-of-bob" {
			t.Errorf("alert %s: event %t, %+v", d.Alert.ID, d.Event != nil, d.Identity)
		}
	}
	if fmt.Sprint(vault.tokens) != "[bob.1]" {
		t.Errorf("asked about %v", vault.tokens)
	}
}

func TestEachTokenIsConfirmedBeforeItIsRevoked(t *testing.T) {
	t.Parallel()
	w := newWorld(t, revokesReaders(t, config.ModeArmed), func(c *config.Config) { c.Declared.Protected = []identity.Ref{"name-of-ann"} })
	w.recognizing(t, 0)
	w.takeNow(t, byEntity("a", "100612", 3, "bob.0"), byEntity("b", "100612", 3, "ann.0"))
	// The rule rests after the first token.
	for accessor, want := range map[string]escalation.Action{"bob.1": escalation.Revoke, "bob.2": escalation.Revoke, "ann.1": escalation.Notify} {
		d := w.takeNow(t, byEntity(accessor, "100611", 3, accessor)).Decided[0]
		if d.Decision.Action != want || d.Identity.Rung != identity.RungAccessor {
			t.Errorf("%s: %+v by %+v", accessor, d.Decision, d.Identity)
		}
	}
}

func TestARuleThatNamesWhatOnlyVaultKnowsHasEachTokenLookedUp(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "rules.yml")
	if err := os.WriteFile(file, []byte(`rules: [{name: orphan, when: 'actor.orphan', severity: 9, action: watch}]`), 0o600); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t, func(c *config.Config) { c.Decide.Rules = append(c.Decide.Rules, file) })
	vault := w.recognizing(t, 0)
	w.takeNow(t, byEntity("a", "100612", 3, "bob.1"))
	w.takeNow(t, byEntity("b", "100612", 3, "bob.2"))
	if len(vault.tokens) != 2 {
		t.Errorf("asked about %v", vault.tokens)
	}
	if newWorld(t, func(c *config.Config) { c.Decide.Rules = config.RuleSets{"default"} }).deps.Rules.NeedsLookups() {
		t.Error("the default rules have each token looked up")
	}
}

// queued is a source with batches that wait.
type queued struct {
	source.Source // Run calls only Next
	batches       []source.Batch
}

func (q *queued) Next(ctx context.Context) (next source.Batch, err error) {
	if len(q.batches) == 0 {
		<-ctx.Done()
		return next, ctx.Err()
	}
	next, q.batches = q.batches[0], q.batches[1:]
	return next, nil
}

// Deciding takes no time here. BenchmarkUrgentBehindABacklog measures the whole.
func TestAnUrgentAlertWaitsForNoLookupButItsOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	synctest.Test(t, func(t *testing.T) {
		const away = 350 * time.Millisecond
		ctx, decided := context.WithCancel(t.Context())
		defer decided()
		began, took := time.Now(), time.Duration(0)
		w.deps.Store, w.deps.OnDecided = new(storetest.Memory), func(d *Decided) {
			if d.Decision.Wanted == escalation.Seal && d.Identity.Rung == identity.RungAccessor {
				took = time.Since(began)
				decided()
			}
		}
		w.recognizing(t, away)
		var from queued
		for i := range 16 {
			var lines []string
			for j := range source.MaxLines {
				lines = append(lines, byEntity(fmt.Sprint(i, "-", j), "100612", 3, fmt.Sprintf("e%d-%d.1", i, j%8)))
			}
			from.batches = append(from.batches, batchOf("alerts", "c", lines...))
		}
		from.batches = append(from.batches, batchOf("alerts", "c", byEntity("theft", "100617", 14, "thief.1")))
		if err := w.Run(ctx, &from); err != nil || took == 0 || took > 2*away+2*urgentWait {
			t.Errorf("decided after %s: %v", took, err)
		}
	})
}
