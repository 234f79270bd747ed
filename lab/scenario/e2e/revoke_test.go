package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/lab/testbed/phrase"
	"custom-vault/lab/vault"
)

// stops gives the daemon of a world the token with which it revokes and disables, and rules that ask for it: whoever
// reads the bait loses his token.
func (w *world) stops(t *testing.T) (responder vault.Auth) {
	t.Helper()
	policy, err := os.ReadFile(filepath.Join(repository(t), "ossec-snippets/vault-policies/wazuh-respond.hcl"))
	must(t, err)
	must(t, w.root.WritePolicy(t.Context(), "wazuh-respond", string(policy)))
	must(t, w.root.WritePolicy(t.Context(), "parent", `path "auth/token/create" { capabilities = ["update"] }
path "auth/token/create-orphan" { capabilities = ["update", "sudo"] }`))
	responder, err = w.root.CreateOrphanPeriodicToken(t.Context(), vault.Token{DisplayName: "responder", Policies: []string{"wazuh-respond"}, Period: time.Hour})
	must(t, err)
	must(t, responder.WriteTokenFile(filepath.Join(w.dir, "responder")))
	w.configure(t, fmt.Sprintf("    responder_token_file: %q", filepath.Join(w.dir, "responder")))
	must(t, os.WriteFile(filepath.Join(w.dir, "rules.yml"), []byte(`rules:
  - name: bait
    when: path == "secret/data/bait" and outcome == "done"
    action: revoke
    reasons: ["somebody reads the bait"]
    matches: [{path: secret/data/bait, outcome: done}]
    ignores: [{path: secret/data/other, outcome: done}, {path: secret/data/bait, outcome: denied}]
`), 0o600))
	config, err := os.OpenFile(w.config, os.O_APPEND|os.O_WRONLY, 0)
	must(t, err)
	defer config.Close()
	_, err = fmt.Fprintf(config, "control: {socket: %[1]q}\naccess: {people: [{user: %[2]q, may: [revoke]}]}\ndecide: {rules: %[3]q, revoke: armed, disable: armed, halt_file: %[4]q}\n",
		filepath.Join(w.dir, "control"), fmt.Sprint(os.Getuid()), filepath.Join(w.dir, "rules.yml"), filepath.Join(w.dir, "halt"))
	must(t, err)
	return responder
}

// relayMarkers raises an alert whenever the daemon looks its own token up, as Wazuh does. A response waits for that.
func (s *serving) relayMarkers(t *testing.T) {
	t.Helper()
	var relay sync.WaitGroup
	t.Cleanup(relay.Wait)
	relay.Go(func() {
		for relayed := 0; sleep(t.Context(), 100*time.Millisecond); {
			all, _ := vault.ReadAudit(s.audit("raw")) // its last line may be half written
			for ; relayed < len(all); relayed++ {
				if r := all[relayed]; slices.ContainsFunc(r.Auth.Policies, isLookupPolicy) && r.Request.Path == "auth/token/lookup-self" {
					s.raise(t, r.Line)
				}
			}
		}
	})
}

func isLookupPolicy(name string) bool { return strings.HasPrefix(name, "wazuh-lookup") }

// knowsItself raises alerts about all that was done with the responder's token. The daemon must not take it for stolen.
func (s *serving) knowsItself(t *testing.T, responder vault.Auth) {
	t.Helper()
	requests := 0
	for _, record := range records(t, s.world) {
		if record.Auth.Accessor == responder.Accessor {
			s.raise(t, record.Line)
			requests++
		}
	}
	eve := s.user(t, "eve", "readonly")
	s.raise(t, s.record(t, "raw", "response", s.read(t, eve.ClientToken, "after-all-others")).Line)
	await(t, "all of them are read", func() bool { return s.saidOf("after-all-others") })
	out, _ := s.run(t, "status", "--json")
	if requests < 4 || !strings.Contains(out, `"suspects_waiting": 0`) || s.eventsOf("intruder") > 0 {
		t.Errorf("%d records of the daemon's own doing, and its status is %s", requests, out)
	}
}

// works says whether Vault still takes a token.
func (w *world) works(t *testing.T, token string) bool {
	t.Helper()
	answer, err := w.root.WithToken(token).Do(t.Context(), http.MethodGet, "secret/data/bait", nil)
	must(t, err)
	return answer.Status == http.StatusOK
}

// Somebody takes the bait. His token dies, with its child, and with an orphan that Vault leaves alive.
func revokeFamily(t *testing.T) {
	w := newWorld(t, "")
	responder := w.stops(t)
	must(t, write(w.root, t, "secret/data/bait", map[string]any{"data": map[string]string{"a": "b"}}))
	bob, carol := w.user(t, "bob", "parent", "readonly"), w.user(t, "carol", "readonly")
	s := serve(t, w)
	s.relayMarkers(t)
	made := map[string]string{"bob's": bob.ClientToken}
	for name, path := range map[string]string{"the child": "auth/token/create", "the orphan": "auth/token/create-orphan"} {
		made[name] = w.create(t, bob.ClientToken, path, map[string]any{"policies": []string{"readonly"}}).ClientToken
		s.raise(t, w.record(t, "raw", "response", path).Line)
	}
	late := w.create(t, bob.ClientToken, "auth/token/create-orphan", map[string]any{"policies": []string{"readonly"}})
	lateLine := w.record(t, "raw", "response", "auth/token/create-orphan").Line
	for name, token := range made {
		if !w.works(t, token) {
			t.Fatalf("%s token does not work", name)
		}
	}
	s.raise(t, w.record(t, "raw", "response", w.read(t, bob.ClientToken, "bait")).Line)
	awaitFor(t, time.Minute, "bob's tokens die", func() bool {
		for _, token := range made {
			if w.works(t, token) {
				return false
			}
		}
		return true
	})
	await(t, "an event says that Vault confirms it", func() bool { return s.saidOf(`"state":"proved"`, `"action":"revoke"`, "bob") })
	if !w.works(t, carol.ClientToken) {
		t.Error("carol has lost her token")
	}
	s.raise(t, lateLine)
	awaitFor(t, time.Minute, "the orphan dies of which the log tells late", func() bool { return !w.works(t, late.ClientToken) })

	// By hand: whom Vault does not know, and who must not be touched.
	for _, c := range []struct {
		whom string
		code int
	}{{bob.Accessor, 0}, {"nobodysAccessor00000000", 4}, {w.own.Accessor, 7}, {carol.Accessor, 0}} {
		if out, code := w.run(t, "revoke", c.whom, "--reason", "a test"); code != c.code {
			t.Errorf("revoke %s: exit code %d: %s", c.whom, code, out)
		}
	}
	if w.works(t, carol.ClientToken) {
		t.Error("carol's token works")
	}
	s.knowsItself(t, responder)
}

// The log does not show the making of a batch token, so its entity is disabled, and enabled again when its time is over: also over a
// restart.
func disableEntity(t *testing.T) {
	w := newWorld(t, "")
	responder := w.stops(t)
	must(t, write(w.root, t, "secret/data/bait", map[string]any{"data": map[string]string{"a": "b"}}))
	dave := w.user(t, "dave", "parent", "readonly")
	batch := w.create(t, dave.ClientToken, "auth/token/create", map[string]any{"type": "batch", "policies": []string{"readonly"}}).ClientToken
	s := serve(t, w)
	s.relayMarkers(t)
	s.raise(t, w.record(t, "raw", "response", w.read(t, batch, "bait")).Line)
	awaitFor(t, time.Minute, "dave's entity is disabled", func() bool { return !w.works(t, batch) })
	await(t, "an event says that Vault confirms it", func() bool { return s.saidOf(`"state":"proved"`, `"action":"disable"`) })
	if out, code := w.run(t, "undo", "dave"); code != 0 || !w.works(t, batch) {
		t.Errorf("undo: exit code %d: %s", code, out)
	}

	const disabledFor = 10 * time.Second // as long as the command may wait for the log
	began := time.Now()
	out, code := w.run(t, "revoke", "userpass/dave", "--for", disabledFor.String(), "--reason", "a test")
	worksTooEarly := w.works(t, batch) && time.Since(began) < disabledFor
	if code != 0 || worksTooEarly {
		t.Errorf("disable: exit code %d: %s", code, out)
	}
	s.stop(t)
	s.start(t)
	awaitFor(t, time.Minute, "dave works again", func() bool { return w.works(t, batch) })
	await(t, "an event says so", func() bool { return s.saidOf(`"state":"enabled"`, phrase.Text("hold-expired")) })
	s.knowsItself(t, responder)
}

// saidOf says whether an event has all the texts.
func (s *serving) saidOf(texts ...string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, event := range s.events {
		has := true
		for _, text := range texts {
			has = has && strings.Contains(event, text)
		}
		if has {
			return true
		}
	}
	return false
}
