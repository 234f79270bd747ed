package e2e

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

// feed raises an alert for each response to a login or an unlock that the daemon has not had yet.
func (s *serving) feed(t *testing.T, fed *int) {
	t.Helper()
	all := records(t, s.world)
	for _, record := range all[*fed:] {
		if path := record.Request.Path; strings.Contains(path, "/login") || strings.Contains(path, "/unlock/") {
			s.raise(t, record.Line)
		}
	}
	*fed = len(all)
}

func (w *world) awaitFault(t *testing.T, code string, want bool) (fault gjson.Result) {
	t.Helper()
	await(t, "a change of "+code, func() bool {
		out, _ := w.run(t, "status", "--json")
		fault = gjson.Get(out, `faults.#(code=="`+code+`")`)
		return gjson.Get(out, "faults").Exists() && fault.Exists() == want
	})
	return fault
}

// shell runs a command as an administrator would. Its vault is a function that knows the role id, and prints the path that it writes.
func (w *world) shell(t *testing.T, command, roleID string) {
	t.Helper()
	const vault = `vault() { case "$1 $2 $#" in "read -field=role_id 3") [ "$3" = auth/approle/role/pay/role-id ] && echo "$ROLE";;
"write -f 3") printf %s "$3";; *) exit 1;; esac; }; `
	sh := exec.CommandContext(t.Context(), "sh", "-c", vault+command)
	sh.Env = []string{"ROLE=" + roleID}
	path, err := sh.Output()
	must(t, err)
	must(t, write(w.root, t, string(path), nil))
}

func TestALockoutIsReportedWithTheCommandThatEndsIt(t *testing.T) {
	t.Parallel()
	for name, oldPolicy := range map[string]bool{"the present policy": false, "the policy of 0.2.0": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, "")
			if oldPolicy {
				hcl, err := os.ReadFile(filepath.Join(repository(t), "ossec-snippets/vault-policies/wazuh-lookup-list.hcl"))
				must(t, err)
				must(t, w.root.WritePolicy(t.Context(), "wazuh-lookup-list", strings.Replace(string(hcl), `path "sys/locked-users"`, "#", 1)))
			}
			w.stops(t)
			lockOut(t, w)
			if asked := w.asked(t)["sys/locked-users"]; (asked == 0) != oldPolicy {
				t.Errorf("the list was asked for %d times", asked)
			}
		})
	}
}

func lockOut(t *testing.T, w *world) {
	const roleID = "the-role-id"
	must(t, write(w.root, t, "sys/auth/approle", map[string]any{"type": "approle"}))
	must(t, write(w.root, t, "auth/approle/role/pay", map[string]any{"role_id": roleID}))
	for _, id := range []string{"stolen", "valid"} {
		must(t, write(w.root, t, "auth/approle/role/pay/custom-secret-id", map[string]any{"secret_id": id}))
	}
	logIn := func(secretID string) bool {
		credential := map[string]any{"role_id": roleID, "secret_id": secretID}
		answer, err := w.root.WithToken("").Do(t.Context(), http.MethodPost, "auth/approle/login", credential)
		must(t, err)
		return answer.Status == http.StatusOK
	}
	logIn("stolen")
	w.machine(t, "bystander")
	w.user(t, "bob")
	fed := len(records(t, w)) // the daemon has seen no login of the role
	s := serve(t, w)
	await(t, "the daemon knows its token", func() bool { return strings.Contains(s.logged(), "token_ttl_s") })
	must(t, write(w.root, t, "auth/approle/role/pay/secret-id/destroy", map[string]any{"secret_id": "stolen"}))
	for range 6 {
		logIn("stolen")
		_, _ = w.root.Login(t.Context(), "Bob", "a guess")
	}
	if logIn("valid") {
		t.Fatal("Vault has not locked the role out")
	}
	s.feed(t, &fed)

	role, user := w.awaitFault(t, "approle-locked-out", true), w.awaitFault(t, "user-locked-out", true)
	t.Logf("%s\n%s", role.Raw, user.Raw)
	if !strings.Contains(role.Get("text").Str, "AppRole pay") || strings.Contains(role.Raw, roleID) {
		t.Errorf("the role is reported as %s", role.Raw)
	}
	await(t, "an event about the role", func() bool { return s.saidOf("approle-locked-out", "/unlock/") })
	s.stop(t)
	s.start(t)
	w.awaitFault(t, "approle-locked-out", true)

	w.shell(t, role.Get("run").Str, roleID)
	w.shell(t, user.Get("run").Str, roleID)
	if _, err := w.root.Login(t.Context(), "bob", "pass-bob"); err != nil || !logIn("valid") {
		t.Fatalf("the commands have not unlocked both: %v", err)
	}
	s.feed(t, &fed)
	w.awaitFault(t, "approle-locked-out", false)
	w.awaitFault(t, "user-locked-out", false)
}
