package e2e

import (
	"net/http"
	"os"
	"os/user"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
)

func (w *world) protect(t *testing.T, names string) {
	t.Helper()
	config, err := os.ReadFile(w.config)
	must(t, err)
	must(t, os.WriteFile(w.config, append(config, "declared: {protected: ["+names+"]}\n"...), 0o600))
}

func (w *world) machine(t *testing.T, role string) vault.Auth {
	t.Helper()
	account, err := w.root.AddMachine(t.Context(), role, "readonly")
	must(t, err)
	auth, err := account.Login(t.Context())
	must(t, err)
	return auth
}

func (w *world) wantProtected(t *testing.T, want bool, tokens map[string]vault.Auth) {
	t.Helper()
	for name, auth := range tokens {
		out, code := w.run(t, "revoke", auth.Accessor, "--reason", "a test", "--dry-run")
		if (want && code != refusedByGuard) || (!want && code != 0) {
			t.Errorf("enrich revoke of %s ends with %d: %s", name, code, out)
		}
	}
}

func (w *world) awaitOutput(t *testing.T, text string, args ...string) {
	t.Helper()
	await(t, "enrich "+args[0]+" prints "+text, func() bool {
		out, _ := w.run(t, args...)
		return strings.Contains(out, text)
	})
}

func (w *world) awaitPinned(t *testing.T, name string) {
	t.Helper()
	await(t, name+" is pinned", func() bool {
		out, _ := w.run(t, "protected", "list", "--json")
		return gjson.Get(out, `#(name=="`+name+`").pinned.0`).Exists()
	})
}

func TestAnAccountThatIsNamedLikeAProtectedOneIsNotExempt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.stops(t)
	w.protect(t, "break-glass, deployer, root")
	must(t, write(w.root, t, "secret/data/bait", map[string]any{"data": map[string]string{"a": "b"}}))
	must(t, write(w.root, t, "sys/auth/approle", map[string]any{"type": "approle"}))
	genuine := map[string]vault.Auth{"the user": w.user(t, "break-glass", "readonly"), "the role": w.machine(t, "deployer")}
	s := serve(t, w)
	w.awaitPinned(t, "root")

	s.stop(t) // so that only the store can know which identities came first
	imitations := map[string]vault.Auth{
		"a role named like the user": w.machine(t, "break-glass"),
		"a user named like the role": w.user(t, "deployer", "readonly"),
		"a user named root":          w.user(t, "root", "readonly"),
		"a renamed entity":           w.user(t, "mallory", "readonly"),
	}
	must(t, write(w.root, t, "identity/entity/id/"+imitations["a renamed entity"].EntityID, map[string]any{"name": "break-glass"}))
	s.start(t)
	w.wantProtected(t, true, genuine)
	w.wantProtected(t, false, imitations)
	w.awaitOutput(t, "protected-name-reused", "status", "--json")

	for _, auth := range []vault.Auth{genuine["the user"], genuine["the role"]} {
		s.raise(t, w.record(t, "raw", "response", w.read(t, auth.ClientToken, "bait")).Line)
	}
	thief := imitations["a role named like the user"]
	s.raise(t, w.record(t, "raw", "response", w.read(t, thief.ClientToken, "bait")).Line)
	await(t, "the rule revokes the imitation", func() bool { return !w.works(t, thief.ClientToken) })
	for name, auth := range genuine {
		if !w.works(t, auth.ClientToken) {
			t.Errorf("%s has lost its token", name)
		}
	}
}

func TestAProtectedRoleThatIsCreatedAgainIsExemptOnceItIsPinned(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root may pin a name")
	}
	t.Parallel()
	w := newWorld(t, "")
	w.stops(t)
	w.protect(t, "deployer")
	must(t, write(w.root, t, "sys/auth/approle", map[string]any{"type": "approle"}))
	first := map[string]vault.Auth{"the first role": w.machine(t, "deployer")}
	s := serve(t, w)
	w.awaitPinned(t, "deployer")
	_, err := w.root.Do(t.Context(), http.MethodDelete, "auth/approle/role/deployer", nil)
	must(t, err)
	recreated := w.machine(t, "deployer")
	second := map[string]vault.Auth{"the second role": recreated}
	w.wantProtected(t, false, second)

	if out, code := w.run(t, "protected", "pin", "deployer"); code != refusedByGuard { // the first role's alias is still there
		t.Errorf("an ambiguous name: exit code %d: %s", code, out)
	}
	out, code := w.run(t, "protected", "pin", "deployer", "--to", recreated.EntityID)
	if code != 0 {
		t.Errorf("exit code %d: %s", code, out)
	}
	t.Log(out)
	s.stop(t)
	s.start(t)
	w.wantProtected(t, true, second)
	w.wantProtected(t, false, first)
	w.awaitOutput(t, "deployer", "ledger", "show")
	entries, _ := w.run(t, "ledger", "show", "--json")
	operator, err := user.Current()
	must(t, err)
	pinned := gjson.Get(entries, `..#(text%"*deployer*")#.text`).Raw
	wantWording(t, strings.ReplaceAll(pinned, operator.Username, "USER"))
}
