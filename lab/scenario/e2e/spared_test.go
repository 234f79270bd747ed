package e2e

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/golden"
	"custom-vault/lab/vault"
)

// refusedByGuard is the exit code of enrich revoke for somebody who is spared.
const refusedByGuard = 7

// Alice makes the daemon's token without -orphan. Once it is replaced, she is like anybody else.
func TestTheMakerOfTheDaemonsTokenIsNotItsOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.stops(t)
	orphan, file := w.own, filepath.Join(w.dir, "token")
	alice := w.user(t, "alice", "parent", "readonly", "wazuh-lookup-list")
	w.own = w.create(t, alice.ClientToken, "auth/token/create", map[string]any{"policies": []string{"wazuh-lookup-list"}})
	must(t, os.Remove(file))
	must(t, w.own.WriteTokenFile(file))
	s := serve(t, w)
	s.relayMarkers(t)
	await(t, "the daemon knows its token", func() bool { return strings.Contains(s.logged(), "token_ttl_s") })
	if out, code := w.run(t, "revoke", alice.Accessor, "--reason", "a test"); code != refusedByGuard {
		t.Errorf("the parent of the daemon's token: exit code %d: %s", code, out)
	}
	s.stop(t)
	must(t, os.Remove(file))
	must(t, orphan.WriteTokenFile(file))
	s.start(t)

	s.raise(t, w.record(t, "raw", "response", w.read(t, alice.ClientToken, "of-alice")).Line)
	await(t, "an event about her request", func() bool { return s.saidOf("of-alice") })
	if out, _ := w.run(t, "status", "--json"); !strings.Contains(out, `"suspects_waiting": 0`) {
		t.Errorf("her request is suspect: %s", out)
	}
	if out, code := w.run(t, "revoke", alice.Accessor, "--reason", "a test"); code != 0 {
		t.Errorf("her token: exit code %d: %s", code, out)
	}
}

// The token of vault-seal is spared once it has renewed it, and another one with the same policy is not.
func TestOnlyTheRecordedTokenOfVaultSealIsSpared(t *testing.T) {
	t.Parallel()
	s := install(t, site.Config{}, "observe")
	s.respondsWithToken(t)
	must(t, s.Daemon.Start(t.Context()))
	other, err := s.Vault.Root().CreateOrphanPeriodicToken(t.Context(), vault.Token{Policies: []string{"wazuh-seal"}, Period: time.Hour})
	must(t, err)
	recorded := func(accessor string) {
		t.Helper()
		must(t, s.Idle(t.Context()))
		out, err := s.Run(t.Context(), "revoke", accessor, "--reason", "a test")
		if err != nil || out.Code != refusedByGuard {
			t.Errorf("%+v, %v", out, err)
		}
		golden.Check(t, "refusal", strings.ReplaceAll(out.Stderr, accessor, "ACCESSOR"))
	}

	// As vault-seal of 0.1.0 renews it, which reports no accessor.
	_, err = s.Vault.Client(s.Story.Seal.ClientToken).Do(t.Context(), http.MethodPost, "auth/token/renew-self", nil)
	must(t, err)
	s.alerted(t, "100887", `"response"`)
	recorded(s.Story.Seal.Accessor)

	renew := exec.Command(binary(t, "vault-seal"), "renew", "-config", s.Path("agent", "etc", "vault-seal", "vault-seal.yml"))
	renew.Dir = s.AgentHome()
	if out, err := renew.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	s.alerted(t, "100664", "accessor="+s.Story.Seal.Accessor)
	_, err = s.Vault.Client(other.ClientToken).LookupSelf(t.Context())
	must(t, err)
	s.alerted(t, "100887", other.Accessor)
	recorded(s.Story.Seal.Accessor)
	s.enrich(t, 0, "drill", "--yes")
	s.alerted(t, "100661", "accessor="+s.Story.Seal.Accessor)
	s.enrich(t, 0, "revoke", other.Accessor, "--reason", "a test")
}
