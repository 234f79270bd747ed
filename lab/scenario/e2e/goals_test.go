package e2e

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault"
)

// baited is an installation whose rules ask for each act when somebody reads the bait, and a thief who has logged in.
func baited(t testing.TB, settings map[string]any) (s installation, thief *vault.Client, login vault.Auth) {
	t.Helper()
	actions := map[string]string{"revokes": "revoke", "disables": "disable, for: 2s", "seals": "seal, alone: true"}
	return baitedFor(t, site.Config{}, settings, actions)
}

// baitedFor is baited with one rule for each of some actions, by its name.
func baitedFor(
	t testing.TB, cfg site.Config, settings map[string]any, actions map[string]string,
) (s installation, thief *vault.Client, login vault.Auth) {
	t.Helper()
	cfg.TrustForwardedFrom = []string{"127.0.0.1/32"}
	s = install(t, cfg, "observe")
	root, rules := s.Vault.Root(), s.Path("secrets", "rules.yml")
	s.respondsWithToken(t)
	const bait = `path == "secret/data/bait" or path == "secret/data/once" and outcome == "asked"`
	text := "rules:\n"
	for name, action := range actions {
		text += "  - {name: " + name + ", when: '" + bait + "', cooldown: 10m, action: " + action + "}\n"
	}
	must(t, os.WriteFile(rules, []byte(text), 0o640))
	s.configureBait(t, settings)
	must(t, root.WriteSecret(t.Context(), "secret", "bait", map[string]string{"a": "b"}))
	must(t, root.WritePolicy(t.Context(), "thief", `path "secret/*" { capabilities = ["read"] }
path "auth/token/create-orphan" { capabilities = ["update", "sudo"] }`))
	account, err := root.AddPerson(t.Context(), "mallory", "thief")
	must(t, err)
	must(t, s.Daemon.Start(t.Context()))
	login, err = account.Login(t.Context())
	must(t, err)
	return s, root.WithToken(login.ClientToken), login
}

func (s installation) configureBait(t testing.TB, settings map[string]any) {
	t.Helper()
	must(t, s.Configure(settings, map[string]any{
		"clusters": []any{map[string]any{"responder_token_file": s.Path("secrets", "responder")}},
		"decide":   map[string]any{"rules": s.Path("secrets", "rules.yml"), "wait_after_change": "0s"},
	}))
}

func takeBait(t testing.TB, thief *vault.Client) { _, _ = thief.Read(t.Context(), "secret/data/bait") }

// takeBaitOnce has the rules match one record. A read has two, and the second would make up for an act that was lost.
func takeBaitOnce(t testing.TB, thief *vault.Client) {
	_, _ = thief.Read(t.Context(), "secret/data/once")
}

// works tells whether Vault still accepts a client's token.
func works(t testing.TB, c *vault.Client) bool {
	t.Helper()
	answer, err := c.Do(t.Context(), http.MethodGet, "auth/token/lookup-self", nil)
	must(t, err)
	return answer.Status == http.StatusOK
}

// question waits until people are asked, and returns the approval's id.
func (s installation) question(t *testing.T) (id string) {
	t.Helper()
	awaitFor(t, patience, "people are asked", func() bool {
		for _, e := range s.All() {
			if id = e.Ours().Get("approval.id").String(); id != "" {
				return true
			}
		}
		return false
	})
	return id
}

func TestTheTokenStaysDeadWhenADisableHasEnded(t *testing.T) {
	t.Parallel()
	s, thief, _ := baited(t, map[string]any{"decide": map[string]any{"revoke": "armed", "disable": "armed"}})
	takeBaitOnce(t, thief)
	s.responded(t, "enabled")
	if works(t, thief) {
		t.Error("the stolen token works again")
	}
}

func TestAGuardThatIsOffHoldsNothingAfterTheClockWasSetBack(t *testing.T) {
	t.Parallel()
	s, thief, _ := baited(t, decides("seal: armed"))
	ahead := time.Now().Add(time.Hour)
	must(t, os.Chtimes(s.ConfigFile(), ahead, ahead))
	must(t, s.Daemon.Reload(t.Context()))
	takeBait(t, thief)
	s.responded(t, "sealed")
}

// People approve a seal beside a revocation, and unseal without enrich release.
func TestAllViewsTellOfAnApprovedSeal(t *testing.T) {
	t.Parallel()
	settings := decides("revoke: armed", "seal: approve")
	if os.Geteuid() != 0 {
		settings["access"] = map[string]any{"people": []any{map[string]any{"user": fmt.Sprint(os.Getuid()), "approve": "seal"}}}
	}
	s, thief, _ := baited(t, settings)
	takeBait(t, thief)
	s.responded(t, "proved")
	s.enrich(t, 0, "approve", s.question(t))
	incident := s.responded(t, "sealed").Ours().Get("incident").String()
	must(t, s.Idle(t.Context()))

	check := func() {
		t.Helper()
		said := s.enrich(t, 1, "check", "--json")
		if !gjson.Get(said, `faults.#(code=="sealed-by-us")`).Exists() ||
			strings.Contains(said, "operator unseal") || gjson.Get(said, `faults.#(code=="vault-unreachable")`).Exists() {
			t.Errorf("check: %s", said)
		}
	}
	check()
	must(t, s.Daemon.Stop())
	check()
	must(t, s.Daemon.Start(t.Context()))
	view := gjson.Get(s.enrich(t, 0, "incident", "show", incident, "--json"), "view")
	effects := view.Get("responses.#.effect|@ugly").Raw
	if view.Get("status").Str != "contained" || effects != `["active","active"]` {
		t.Errorf("the view: %s", view)
	}
	if said := s.enrich(t, 0, "incident", "show", incident); strings.Contains(said, "sys/seal") {
		t.Errorf("incident show: %s", said)
	}
	if said := gjson.Get(s.enrich(t, 0, "incident", "show", incident, "--json"), "paths").Raw; strings.Contains(said, "sys/seal") {
		t.Errorf("the thief's requests: %s", said)
	}

	s.unseal(t)
	s.responded(t, "reopened")
	s.enrich(t, 0, "ledger", "verify")
	if works(t, thief) {
		t.Error("the stolen token works after the unseal")
	}
}

func TestTheFirstOfTwoTakesBackAYes(t *testing.T) {
	t.Parallel()
	s, thief, _ := baited(t, map[string]any{
		"decide": map[string]any{"seal": "approve"}, "access": map[string]any{"approvers": map[string]any{"seal": 2}},
	})
	takeBait(t, thief)
	id := s.question(t)
	as := func(login, answer string) (string, error) {
		said, err := exec.CommandContext(t.Context(), "sh", "-c", `echo "$0" >/proc/self/loginuid && exec "$@"`,
			login, s.Enrich(), answer, id, "--why", "a test", "--config", s.ConfigFile()).CombinedOutput()
		return string(said), err
	}
	said, err := as("64341", "approve")
	if err != nil && (os.Geteuid() != 0 || strings.Contains(said, "loginuid")) {
		t.Skipf("only root can be several people, where the kernel knows logins: %s", said)
	}
	must(t, err)
	if said, err := as("64341", "deny"); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	if said, err := as("64342", "approve"); err == nil || !strings.Contains(said, "denied") {
		t.Errorf("%v: %s", err, said)
	}
	s.wantSealed(t, false)
}
