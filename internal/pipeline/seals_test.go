package pipeline

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/wazuh/source"
	"custom-vault/test/golden"
)

// told believes of every request to seal that it was granted and undone.
type told struct {
	mu    sync.Mutex
	seals []sealwatch.Seal
	ahead time.Duration // of Vault's clock
}

func (s *told) Ahead(string, []string) time.Duration { return s.ahead }

func (s *told) RecordSeals(_ context.Context, seals ...sealwatch.Seal) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seals = append(s.seals, seals...)
	return nil
}

func (s *told) Status(cluster string) sealwatch.Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	standing := sealwatch.Status{Open: true}
	for _, seal := range s.seals {
		if seal.Cluster == cluster && seal.Witness == sealwatch.Request {
			standing.Closed, standing.Why = seal.At, "its audit log has the requests"
		}
	}
	return standing
}

// sealedByRoot is the alert about a request to seal with root's policy, a moment after the reads of lineOf.
func sealedByRoot(name string) string {
	return strings.NewReplacer(`\"read\"`, `\"update\"`, "secret/data/x", "sys/seal", "14:39:39Z", "14:39:39.5Z", `\"auth\":{`, `\"auth\":{\"policies\":[\"root\"],`,
		"response", "request").Replace(lineOf(name, "100757", 12, "carol"))
}

// Everything stands in alerts.json when the daemon is started: ten reads, and that the operators have sealed Vault
// since.
func TestWhatCameAfterAnAlertIsKnownWhenItIsDecided(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Seals = new(told)
	read, seal := lineOf("1", "100617", 14, "bob"), sealedByRoot("2")
	result := w.handle(t, read, seal)
	d := result.Decided[0]
	if len(d.Decision.Held) != 1 || d.Decision.Held[0].Guard != escalation.MovedOn || result.Intents != 0 {
		t.Fatalf("%+v, %d intents", d.Decision, result.Intents)
	}
	if !strings.Contains(d.Event.Sentence, "`vault operator seal`") {
		t.Errorf("does not say what to do: %s", d.Event.Sentence)
	}
	// The same token reads on after Vault was unsealed.
	again := strings.ReplaceAll(lineOf("3", "100617", 14, "bob"), "14:39:39Z", "14:39:44Z")
	if result := w.handle(t, again); result.Intents != 1 {
		t.Errorf("the attack goes on, and nothing follows: %+v", result.Decided[0].Decision)
	}
}

// The first alert's response still waits when it turns out that Vault was sealed and unsealed since. It is going to be
// dropped, and must not stand in the way of what came after that.
func TestAnOutdatedResponseKeepsNoYoungerOneBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Seals = new(told)
	younger := func(name string) string {
		return strings.ReplaceAll(lineOf(name, "100617", 14, "bob"), "14:39:39Z", "14:39:44Z")
	}
	if n := w.handle(t, lineOf("1", "100617", 14, "bob")).Intents; n != 1 {
		t.Fatalf("%d intents", n)
	}
	if d := w.handle(t, younger("2")).Decided[0]; len(d.Decision.Held) != 1 || d.Decision.Held[0].Guard != "plan-running" {
		t.Errorf("nobody has sealed anything, and the first one covers this: %+v", d.Decision)
	}
	if result := w.handle(t, sealedByRoot("3"), younger("4"), younger("5")); result.Intents != 1 {
		t.Errorf("%d intents for what came after the seal: %+v", result.Intents, result.Decided[1].Decision)
	}
}

func TestWhoTellsOfASeal(t *testing.T) {
	t.Parallel()
	audit := func(change func(*Identified)) Identified {
		in := Identified{Accepted: Accepted{Origin: config.Origin{Cluster: "prod", Trust: config.Declared}, Alert: &alert.Alert{
			Kind: alert.KindAudit, Record: &alert.Record{Path: "sys/seal", Operation: "update", HasAuth: true, Time: recordedAt, Auth: alert.Auth{Policies: []string{"default"}}},
		}}}
		change(&in)
		return in
	}
	able := func(powers ...string) func(*Identified) {
		return func(in *Identified) { in.Identity.Reach = &identity.Reach{Powers: powers} }
	}
	server := func(message string) Identified {
		return Identified{Accepted: Accepted{Origin: config.Origin{Cluster: "prod", Trust: config.Declared}, Alert: &alert.Alert{Kind: alert.KindOperational, Timestamp: recordedAt, Operational: &alert.Operational{Message: message}}}}
	}
	for name, c := range map[string]struct {
		in   Identified
		want sealwatch.Witness
	}{
		"root":                         {audit(func(in *Identified) { in.Alert.Record.Auth.Policies = []string{"root"} }), sealwatch.Request},
		"somebody who may":             {audit(able("reads all of secret/", identity.PowerSeal)), sealwatch.Request},
		"somebody who may do anything": {audit(able(identity.PowerRoot)), sealwatch.Request},
		"somebody who may not":         {audit(able("reads all of secret/")), ""},
		"somebody whose token is gone": {audit(func(*Identified) {}), sealwatch.Attempt},
		"a record that was cut":        {audit(func(in *Identified) { in.Alert.Record.Cut = true }), ""},
		"a read of the path":           {audit(func(in *Identified) { in.Alert.Record.Operation = "read" }), ""},
		"another path":                 {audit(func(in *Identified) { in.Alert.Record.Path = "secret/sys/seal" }), ""},
		"nobody":                       {audit(func(in *Identified) { in.Alert.Record.HasAuth = false }), ""},
		"the server: marked":           {server("marked as sealed"), sealwatch.ServerLog},
		"the server: is sealed":        {server("vault is sealed"), sealwatch.ServerLog},
		"the server: is unsealed":      {server("vault is unsealed"), ""},
		"the server: another line":     {server("attempted unseal with key, but vault is sealed"), ""},
	} {
		witness, at := c.in.sealing()
		if witness != c.want || (witness != "") != at.Equal(recordedAt) {
			t.Errorf("%s: %q at %s, want %q", name, witness, at, c.want)
		}
	}
	w := newWorld(t)
	seals := new(told)
	w.deps.Seals = seals
	w.handle(t, strings.ReplaceAll(sealedByRoot("1"), `"id":"001"`, `"id":"002"`)) // an agent of no cluster
	if len(seals.seals) != 0 {
		t.Errorf("a foreign agent's word is heard: %+v", seals.seals)
	}
}

// There is more than one batch between the alert and what came after it. Until all of that is read, the guards say so.
func TestItIsKnownWhetherLinesFromBeforeTheStartAreLeft(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.deps.Seals, w.deps.Tuned = new(told), func(string) bool { return true } // alice's reads only fill the batches
		lines := []string{lineOf("1", "100617", 14, "bob")}
		for i := range 2 * source.MaxLines {
			lines = append(lines, lineOf(fmt.Sprint("a", i), "100611", 3, "alice"))
		}
		alerts := slow{scriptOf("alerts", slices.Collect(slices.Chunk(append(lines, sealedByRoot("2")), source.MaxLines))...)}
		a := &alert.Alert{Agent: alert.Agent{ID: "001"}}
		stands := func() escalation.State {
			t.Helper()
			state, err := w.State(t.Context(), a)
			if err != nil {
				t.Fatal(err)
			}
			return state
		}
		stop, ended := running(t, w, alerts)
		time.Sleep(150 * time.Millisecond)
		if state := stands(); !state.CatchingUp || !state.Closed.At.IsZero() {
			t.Errorf("after the first batch: %+v", state)
		}
		time.Sleep(time.Second)
		if state := stands(); state.CatchingUp || state.Closed.At.IsZero() {
			t.Errorf("at the end: %+v", state)
		}
		stop()
		if err := await(t, ended, "the end of Run"); err != nil {
			t.Error(err)
		}
	})
}

// slow is a Source that takes a while for each batch.
type slow struct{ source.Source }

func (s slow) Next(ctx context.Context) (source.Batch, error) {
	wait.For(ctx, 100*time.Millisecond)
	return s.Source.Next(ctx)
}

// firstDecision runs the pipeline until it has decided about an alert.
func firstDecision(t *testing.T, w *world, sources ...source.Source) Decided {
	t.Helper()
	first := make(chan Decided, 1)
	w.deps.OnDecided = func(d *Decided) {
		select {
		case first <- *d:
		default:
		}
	}
	stop, ended := running(t, w, sources...)
	defer func() { stop(); <-ended }()
	return await(t, first, "a decision")
}

// integratord is behind: at the start the journal has the theft, and only alerts.json has the operators' seal, too.
func TestTheJournalDoesNotOvertakeAlertsJSONAtTheStart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.deps.Seals = new(told)
		theft := lineOf("1", "100617", 14, "bob")
		d := firstDecision(t, w, slow{scriptOf("alerts", []string{theft, sealedByRoot("2")})}, scriptOf("journal", []string{theft}))
		if len(d.Decision.Held) != 1 || d.Decision.Held[0].Guard != escalation.MovedOn {
			t.Errorf("%s: %+v", d.Event.Sentence, d.Decision)
		}
	})
}

func TestAnEventPromisesASealOnlyIfAllOldAlertsAreRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		theft := []string{lineOf("1", "100617", 14, "bob")}
		backlog := scriptOf("alerts", theft)
		backlog.batches[0].Until = time.Time{}
		sentences := make(map[string]string)
		for name, sources := range map[string][]source.Source{
			"the last batch":             {scriptOf("alerts", theft)},
			"more batches follow":        {backlog},
			"alerts.json cannot be read": {scriptOf("alerts"), scriptOf("journal", theft)},
		} {
			d := firstDecision(t, newWorld(t), sources...)
			if d.Decision.Action != escalation.Seal {
				t.Errorf("%s: %s", name, d.Decision.Action)
			}
			sentences[name] = d.Event.Sentence
			golden.Check(t, name, d.Event.Sentence)
		}
		promise := sentences["the last batch"]
		if promise == sentences["more batches follow"] || promise == sentences["alerts.json cannot be read"] {
			t.Errorf("a seal is promised while alerts are unread: %q", sentences)
		}
	})
}

func TestASealFromBeforeTheClockWasSetBackCoversNothingNew(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Seals = &told{seals: []sealwatch.Seal{{Cluster: "prod", Witness: sealwatch.Request, At: recordedAt.Add(time.Hour)}}}
	if d := w.handle(t, readsAt("1", "bob", 39)).Decided[0].Decision; d.Action != escalation.Seal {
		t.Errorf("%+v", d)
	}
}
