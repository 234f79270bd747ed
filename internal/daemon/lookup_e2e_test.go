package daemon_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// lookUp runs enrich lookup, and gives all that it says.
func lookUp(ctx context.Context, m *machine, accessor string) (code int, said string) {
	var out strings.Builder
	code = run(ctx, []string{"-c", m.path("config.yml"), "lookup", accessor}, strings.NewReader(""), &out, &out)
	return code, out.String()
}

// While Vault is sealed people most want to know who it was.
func TestASealedVaultIsAnsweredForByTheStore(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	fake := armMachine(t, m)
	s, err := sqlite.Open(t.Context(), m.path("state"))
	must(t, err)
	known := func(n byte, who identity.Identity) store.Alert {
		text, err := json.Marshal(who)
		must(t, err)
		return store.Alert{Key: alert.Key{n}, Cluster: "prod", Identity: string(text)}
	}
	asked := time.Now().Add(-3 * time.Hour)
	bob := identity.Identity{Rung: identity.RungAccessor, Confidence: identity.Confirmed, At: asked, Accessor: "bobs", Token: identity.Token{DisplayName: "userpass-bob"}}
	eve := bob // says in her metadata that she is somebody else
	eve.Accessor, eve.Token = "eves", identity.Token{DisplayName: "userpass-eve", Metadata: map[string]string{"accessor": "bobs"}}
	must(t, s.Commit(t.Context(), store.Commit{At: time.Now().Add(-time.Hour), Alerts: []store.Alert{known(1, bob)}}))
	must(t, s.Commit(t.Context(), store.Commit{At: time.Now(), Alerts: []store.Alert{known(2, eve)}}))
	fake.Seal(true)
	for _, accessor := range []string{"bobs", "nobodys"} {
		code, said := lookUp(t.Context(), m, accessor)
		if code != exit.Unreachable || strings.Contains(said, "userpass-bob") != (accessor == "bobs") || strings.Contains(said, "eve") {
			t.Errorf("%s: exit code %d: %s", accessor, code, said)
		}
		golden.Check(t, accessor, golden.MaskTimes(said))
	}
	must(t, s.Close())
}

func TestTheCauseOfATLSFailureIsNamed(t *testing.T) {
	t.Parallel()
	for kind, says := range map[vaultfake.Certificate]string{
		vaultfake.Expired: "certificate has expired", vaultfake.OtherAuthority: "unknown authority", vaultfake.OtherName: "IP SANs",
	} {
		m := newMachine(t)
		fake, err := vaultfake.Start(kind, "secret-of-the-test", "own")
		must(t, err)
		t.Cleanup(fake.Close)
		must(t, os.WriteFile(m.path("ca.pem"), fake.CAPEM, 0o644))
		must(t, os.WriteFile(m.path("token"), []byte("secret-of-the-test\n"), 0o400))
		m.configure(fmt.Sprintf("clusters: [{name: prod, ca_file: %[2]s/ca.pem, token_file: %[2]s/token, nodes: [{name: vault-1, address: %[1]q}]}]", fake.URL, m.dir))
		if code, said := lookUp(t.Context(), m, "own"); code != exit.Unreachable || !strings.Contains(said, says) {
			t.Errorf("exit code %d, want one with %q: %s", code, says, said)
		}
	}
}

func TestCtrlCIsNoFailureOfVaults(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	fake := armMachine(t, m)
	ctx, interrupt := context.WithCancel(t.Context())
	fake.Always("auth/token/lookup-accessor", notifying(interrupt, fake.Hang()))
	if code, said := lookUp(ctx, m, "own"); code != exit.Interrupted || said != "enrich: interrupted\n" {
		t.Errorf("exit code %d: %s", code, said)
	}
}

// notifying tells that a request has come, and then misbehaves.
func notifying(tell func(), then http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		tell()
		then(w, r)
	}
}
