package pipeline

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/pending"
	"custom-vault/internal/vaultlookup"
	"custom-vault/test/golden"
)

// remote is a Vault that can be away; identities then stand on the record alone.
type remote struct {
	vault
	away atomic.Bool
}

func (r *remote) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	if r.away.Load() {
		id, _ := r.FromCache(cluster, a, false)
		id.Confidence, id.Why = identity.Unconfirmed, identity.ReasonUnreachable
		return id
	}
	return r.vault.Ask(ctx, cluster, a, purpose)
}

func awayWorld(t *testing.T, change ...func(*config.Config)) (*world, *remote) {
	t.Helper()
	w, r := newWorld(t, change...), new(remote)
	r.away.Store(true)
	w.deps.Resolver = r
	return w, r
}

func TestAnAlertIsIdentifiedLaterOnce(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t)
	line := lineOf("1", "100617", 14, "bob")
	first := w.handle(t, line).Decided[0]
	if first.Identity.Rung != identity.RungRecord || first.Event == nil {
		t.Fatalf("%+v", first.Identity)
	}
	w.again(t, true) // still away
	if n := len(w.outbox(t)); n != 1 {
		t.Fatalf("%d events while nothing is known better", n)
	}
	seen, intents := w.windows.Add(observe.Doing{Cluster: "prod", Subject: first.Seen.Subject, Record: first.Alert.Record, Accepted: w.accepted(w.clock.now())}), w.intents(t)
	r.away.Store(false)
	for range 3 {
		w.again(t, true)
	}
	events := w.outbox(t)
	id := event.IDOf(event.KindEnriched, first.Alert.Key.String(), "late")
	if len(events) != 2 || events[id] == "" {
		t.Fatalf("%d events: %v", len(events), events)
	}
	for path, want := range map[string]string{
		"event": "enriched", "late": "true", "alert_id": first.Alert.ID, "actor.rung": "accessor", "actor.confidence": "confirmed", "actor.name": "userpass-bob",
		"incident": first.incidentID(), "seen.requests": fmt.Sprint(first.Seen.Requests),
	} {
		if got := gjson.Get(events[id], "custom_vault."+path).String(); got != want {
			t.Errorf("%s = %q, want %q", path, got, want)
		}
	}
	if again := w.windows.Add(observe.Doing{Cluster: "prod", Subject: first.Seen.Subject, Record: first.Alert.Record, Accepted: w.accepted(w.clock.now())}); again.Requests != seen.Requests {
		t.Errorf("the act was counted again: %d, %d", seen.Requests, again.Requests)
	}
	if n := len(intents) + len(w.intents(t)); n != 1 {
		t.Errorf("%d intents for one alert", n)
	}
	if known, err := w.store.Known(t.Context(), []*alert.Alert{first.Alert}); err != nil || !known[first.Alert.Key] {
		t.Errorf("%v, %v", known, err)
	}
	if len(w.pending.List(pending.Identity)) != 0 {
		t.Errorf("%d alerts still wait", len(w.pending.List(pending.Identity)))
	}
}

// What is found out late may be what makes an alert worth an incident.
func TestALateDecisionOpensAnIncident(t *testing.T) {
	t.Parallel()
	for name, atFirst := range map[string]string{"none was open": "false", "one was opened by the first decision": "true"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := awayWorld(t)
			rules, err := escalation.Compile("test", []escalation.Rule{
				{Name: "any", When: atFirst, Action: escalation.Watch}, {Name: "known", When: `actor.rung == "accessor"`, Action: escalation.Notify},
			})
			if err != nil {
				t.Fatal(err)
			}
			w.deps.Rules = rules
			first := w.handle(t, lineOf("1", "100611", 3, "bob")).Decided[0]
			if opened := first.Incident != nil; opened != (atFirst == "true") {
				t.Fatalf("the first decision: %+v", first.Incident)
			}
			r.away.Store(false)
			w.again(t, true)
			kept, err := w.store.LastIncident(t.Context(), "prod", "accessor:bob")
			if err != nil || kept == nil || kept.Alerts != 1 || kept.Highest != escalation.Notify || kept.Rule != "known" {
				t.Fatalf("%+v, %v", kept, err)
			}
			id := event.IDOf(event.KindEnriched, first.Alert.Key.String(), "late")
			if got := gjson.Get(w.outbox(t)[id], "custom_vault.incident").String(); got != kept.ID {
				t.Errorf("the event names incident %q, want %q", got, kept.ID)
			}
		})
	}
}

func TestALateDecisionIsKeptThoughTheStoreFailed(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t)
	first := w.handle(t, lineOf("1", "100617", 14, "bob")).Decided[0]
	r.away.Store(false)
	w.store.mu.Lock()
	w.store.commits = 1
	w.store.mu.Unlock()
	w.again(t, true)
	if w.outbox(t)[event.IDOf(event.KindEnriched, first.Alert.Key.String(), "late")] == "" {
		t.Error("the late event is lost")
	}
}

func TestWaitingForABetterAnswerIsBounded(t *testing.T) {
	t.Parallel()
	w, _ := awayWorld(t)
	told := new(witness)
	w.report = told.report
	var lines []string
	for i := range maxLate + 10 {
		lines = append(lines, lineOf(fmt.Sprint(i), "100601", 3, "bob"))
	}
	w.handle(t, lines...)
	if all := w.pending.List(pending.Identity); len(all) != maxLate || all[0].Value.Alert.ID != "1.10" {
		t.Errorf("%d wait, the oldest is %s", len(all), all[0].Value.Alert.ID)
	}
	// What the bound drops is counted, and becomes an event.
	id := event.IDOf(event.KindFault, "late", alert.KeyOf([]byte(lines[0])).String())
	w.handle(t)
	w.handle(t)
	if told.times["dropped 10"] != 1 || told.times["published fault about=false"] != 1 {
		t.Errorf("told %v", told.times)
	}
	golden.CheckLines(t, "the event", gjson.Get(w.outbox(t)[id], "custom_vault.sentence").String(), "10 ")
	w.clock.pass(lateTime - time.Second)
	w.again(t, true)
	if n := len(w.pending.List(pending.Identity)); n != maxLate {
		t.Errorf("%d wait before their time is over", n)
	}
	w.clock.pass(time.Second)
	w.again(t, true)
	if n := len(w.pending.List(pending.Identity)); n != 0 {
		t.Errorf("%d still wait after %v", n, lateTime)
	}
}

// Whoever floods drives out his own alerts, and not the one that a rule could act on.
func TestAFloodDrivesOutNothingButItself(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t)
	var lines []string
	for i := range 10 {
		lines = append(lines, lineOf(fmt.Sprintf("dear-%d", i), "100618", 14, "eve"))
	}
	for i := range maxLate {
		lines = append(lines, lineOf(fmt.Sprintf("cheap-%d", i), "100617", 14, "mallory"))
	}
	for i := range 100 {
		lines = append(lines, lineOf(fmt.Sprintf("plain-%d", i), "100611", 3, "mallory"))
	}
	w.handle(t, lines...)
	waits := make(map[string]int)
	for _, waiting := range w.pending.List(pending.Identity) {
		waits[waiting.Value.Alert.Rule.ID]++
	}
	if waits["100618"] != 10 || waits["100611"] != 1 || waits["100617"] != maxLate-11 {
		t.Errorf("wait by rule: %v", waits)
	}
	r.away.Store(false)
	w.again(t, true)
	if n := len(w.pending.List(pending.Identity)); n != 0 {
		t.Errorf("%d still wait", n)
	}
}

// A daemon that reads its configuration anew goes on with what waited under the old one.
func TestWhatWaitsOutlivesTheLine(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t)
	first := w.handle(t, lineOf("1", "100617", 14, "bob")).Decided[0]
	w.Pipeline = New(w.cfg, w.deps)
	r.away.Store(false)
	w.again(t, true)
	if w.outbox(t)[event.IDOf(event.KindEnriched, first.Alert.Key.String(), "late")] == "" {
		t.Error("nothing was found out after the reload")
	}
}

func TestWhatWasKnownWellDoesNotWait(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.handle(t, lineOf("1", "100617", 14, "bob"), echoOf("e"))
	if n := len(w.pending.List(pending.Identity)); n != 0 {
		t.Errorf("%d alerts wait", n)
	}
}

// Only the index can make a hashed accessor better, and it signals: asking at each tick would be a read of Vault a
// minute for as long as the alert waits, and each such read another alert.
func TestAHashedAccessorIsAskedAboutOnlyOnASignal(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(cfg *config.Config) { cfg.Clusters[0].HashIndex.Enabled = true })
	asked := &hashedOnly{}
	w.deps.Resolver = asked
	w.handle(t, lineOf("1", "100611", 3, "bob"))
	first := asked.times.Load()
	w.again(t, false)
	if n := asked.times.Load(); n != first {
		t.Errorf("asked %d times more at a tick", n-first)
	}
	if n := len(w.pending.List(pending.Identity)); n != 1 {
		t.Errorf("%d alerts wait", n)
	}
	w.again(t, true)
	if n := asked.times.Load(); n != first+1 {
		t.Errorf("asked %d times more on a signal, want 1", n-first)
	}
}

func TestAHashedAccessorWaitsForNothingWhereThereIsNoIndex(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Resolver = &hashedOnly{}
	w.handle(t, lineOf("1", "100611", 3, "bob"))
	if n := len(w.pending.List(pending.Identity)); n != 0 {
		t.Errorf("%d alerts wait", n)
	}
}

// hashedOnly has no index: the entity answers, and the accessor stays a hash.
type hashedOnly struct{ times atomic.Int64 }

func (h *hashedOnly) FromCache(string, *alert.Alert, bool) (identity.Identity, bool) {
	return identity.Identity{}, true
}

func (h *hashedOnly) Ask(context.Context, string, *alert.Alert, vaultlookup.Purpose) identity.Identity {
	h.times.Add(1)
	return identity.Identity{Rung: identity.RungEntity, Confidence: identity.Confirmed, Why: identity.ReasonHashed, Entity: &identity.Entity{ID: "e"}}
}
