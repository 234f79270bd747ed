package daemon_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/wait"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

const (
	bobsEntity = "11111111-2222-3333-4444-555555555555"
)

// revokingMachine has a daemon with a token to revoke with, and a Vault that knows bob.
func revokingMachine(t *testing.T) (*machine, *vaultfake.Server) {
	t.Helper()
	fake, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(fake.Close)
	fake.Own("r", "responder", map[string]any{"period": 3600})
	fake.Entity(bobsEntity, map[string]any{"name": "bob", "disabled": false, "last_update_time": "2026-11-24T10:00:00Z"})
	fake.Token("bobs", map[string]any{"entity_id": bobsEntity, "path": "auth/userpass/login/bob", "display_name": "userpass-bob"})
	fake.Token("sealers", map[string]any{"policies": []string{"wazuh-seal"}, "entity_id": ""})
	m := newMachine(t)
	must(t, os.WriteFile(m.path("ca.pem"), fake.CAPEM, 0o644))
	must(t, os.WriteFile(m.path("token"), []byte("t\n"), 0o400))
	must(t, os.WriteFile(m.path("responder"), []byte("r\n"), 0o400))
	m.configure(fmt.Sprintf(`clusters:
  - name: prod
    ca_file: %[2]s/ca.pem
    token_file: %[2]s/token
    responder_token_file: %[2]s/responder
    nodes: [{name: vault-1, address: %[1]q, agent: "001"}]
    sources: [{agent: "001", location: l, kind: audit}]
access: {people: [{user: "%[3]d", may: [revoke]}]}`, fake.URL, m.dir, os.Getuid()))
	m.relayMarkers(fake)
	return m, fake
}

// relayMarkers raises an alert whenever the daemon looks its own token up, as Wazuh does. A response waits for that.
func (m *machine) relayMarkers(fake *vaultfake.Server) {
	var relay sync.WaitGroup
	m.t.Cleanup(relay.Wait)
	relay.Go(func() {
		for relayed := 0; wait.For(m.t.Context(), 50*time.Millisecond); {
			for _, request := range fake.Requests()[relayed:] {
				relayed++
				if strings.HasSuffix(request.Path, "auth/token/lookup-self") && request.Header.Get("X-Vault-Token") == "t" {
					m.alerts(readAlert(request.ID, object{"accessor": "own"}, request.ID, "auth/token/lookup-self"))
				}
			}
		}
	})
}

// tries runs a command, and gives what it prints and what it says.
func (m *machine) tries(args ...string) (code int, said string) {
	var out bytes.Buffer
	code = run(m.t.Context(), append([]string{"-c", m.path("config.yml")}, args...), strings.NewReader(""), &out, &out)
	return code, out.String()
}

// A person takes access away, and Vault says that it is gone. A timer gives it back, also over a restart; or a person
// does.
func TestAPersonTakesAccessAwayAndGivesItBack(t *testing.T) {
	t.Parallel()
	m, fake := revokingMachine(t)
	m.start()
	for _, c := range []struct {
		code int
		args []string
	}{
		{exit.Usage, []string{"revoke", "bobs"}},
		{exit.Usage, []string{"revoke", "hvs.CAESIJ0123456789012345678901234567890123456789", "--reason", "x"}},
		{exit.Held, []string{"revoke", "bobs", "--reason", " "}},
		{exit.Held, []string{"revoke", "own", "--reason", "x"}},
		{exit.Held, []string{"revoke", "responder", "--reason", "x"}},
		{exit.Done, []string{"revoke", "sealers", "--reason", "x", "--dry-run"}}, // the name of a policy spares no token
		{exit.Held, []string{"revoke", "bobs", "--for", "4h", "--reason", "x"}},
		{exit.Unknown, []string{"revoke", "nobodys", "--reason", "x"}},
		{exit.Unknown, []string{"undo", "inc-1"}},
		{exit.Done, []string{"revoke", "bobs", "--reason", "x", "--dry-run"}},
	} {
		code, said := m.tries(c.args...)
		if code != c.code {
			t.Errorf("enrich %q ends with %d: %s", c.args, code, said)
		}
		golden.Check(t, fmt.Sprintf("%.12q", c.args), golden.MaskTimes(said))
	}
	if fake.Count("auth/token/revoke-accessor") > 0 {
		t.Error("something was revoked")
	}
	golden.CheckLines(t, "revoked", m.prints("revoke", "bobs", "--reason", "it is on a paste site"), "userpass-bob")
	proved := m.responded("proved")
	if proved.Get("response.action").String() != "revoke" {
		t.Errorf("told %s", proved)
	}
	golden.CheckLines(t, "the event", proved.Get("response.nodes.0").String(), "bobs")

	m.prints("revoke", bobsEntity, "--for", "2s", "--reason", "a stolen laptop")
	must(t, m.end())
	m.start()
	if e := m.responded("enabled"); fake.Disabled(bobsEntity) || !strings.Contains(e.Get("sentence").String(), bobsEntity) {
		t.Errorf("told %s", e)
	}

	m.prints("revoke", bobsEntity, "--reason", "a stolen laptop")
	if !fake.Disabled(bobsEntity) {
		t.Error("bob is not disabled")
	}
	if said := m.prints("undo", bobsEntity); fake.Disabled(bobsEntity) || !strings.Contains(said, bobsEntity) {
		t.Errorf("told %q", said)
	}
	if said := m.prints("ledger", "show"); !strings.Contains(said, "a stolen laptop") {
		t.Errorf("the ledger says %q", said)
	}
	undone := gjson.Get(m.prints("ledger", "show", "--json"), `..#(text%"*`+bobsEntity+`*")#.text|@reverse|0`).String()
	golden.CheckLines(t, "the undo in the ledger", withoutUser(t, undone), "bob")
	must(t, m.end())
}

// Protected people are named by their entities. A token is spared while Vault does not say whose it is.
func TestWhoeverIsProtectedKeepsHisToken(t *testing.T) {
	t.Parallel()
	m, fake := revokingMachine(t)
	text, err := os.ReadFile(m.path("config.yml"))
	must(t, err)
	must(t, os.WriteFile(m.path("config.yml"), append(text, "declared: {protected: [bob]}\n"...), 0o640))
	m.start()
	for what, prepare := range map[string]func(){
		"declared.protected": func() {},
		"vault does not say": func() {
			fake.Always("identity/entity/id/"+bobsEntity, vaultfake.Status(403, "1 error occurred:\n\t* permission denied\n\n"))
		},
	} {
		prepare()
		if code, said := m.tries("revoke", "bobs", "--reason", "x"); code != exit.Held || !strings.Contains(said, "declared.protected") {
			t.Errorf("%s: %d, %s", what, code, said)
		}
	}
	if fake.Count("auth/token/revoke-accessor") > 0 {
		t.Error("it was revoked")
	}
	must(t, m.end())
}

// Whoever takes the file away wants nobody to be revoked.
func TestWithoutItsTokenNothingIsRevoked(t *testing.T) {
	t.Parallel()
	m, fake := revokingMachine(t)
	must(t, os.Remove(m.path("responder")))
	m.start()
	if code, said := m.tries("revoke", "bobs", "--reason", "x"); code != exit.Held || !strings.Contains(said, "responder_token_file") {
		t.Errorf("%d: %s", code, said)
	}
	if fake.Count("auth/token/revoke-accessor") > 0 {
		t.Error("it was revoked")
	}
	must(t, m.end())
}

// bait has rules that ask for a seal and for less where somebody takes the bait. mode is that of revoking and
// disabling.
func (m *machine) bait(mode string) {
	must(m.t, os.WriteFile(m.path("rules.yml"), []byte(`rules:
  - {name: bait, when: path == "secret/data/bait", action: revoke, reasons: ["somebody takes the bait"], matches: [{path: secret/data/bait}], ignores: [{path: a}]}
  - {name: grave, when: path == "secret/data/bait", action: seal, severity: 15, reasons: ["somebody takes the bait"], matches: [{path: secret/data/bait}], ignores: [{path: a}]}
`), 0o600))
	text, err := os.ReadFile(m.path("config.yml"))
	must(m.t, err)
	before, after, _ := strings.Cut(string(text), "decide: {")
	must(m.t, os.WriteFile(m.path("config.yml"), fmt.Appendf(nil, "%sdecide: {rules: %s, revoke: %s, disable: %s, %s", before, m.path("rules.yml"), mode, mode, after), 0o640))
}

// taken is the alert about bob's read of the bait.
func taken(id string) string {
	bob := object{"accessor": "bobs", "display_name": "userpass-bob", "entity_id": bobsEntity, "token_type": "service"}
	return readAlert(id, bob, "r-"+id, "secret/data/bait")
}

// readAlert is the alert about a read.
func readAlert(id string, auth object, request, path string) string {
	now := time.Now()
	record := string(encoded(object{
		"time": now.UTC().Format(time.RFC3339Nano), "type": "response", "auth": auth, "response": object{"mount_type": "kv"},
		"request": object{"id": request, "operation": "read", "path": path, "remote_address": "10.0.0.7", "mount_type": "kv"},
	}))
	return string(encoded(object{
		"timestamp": now.Format("2006-01-02T15:04:05.000-0700"), "id": id, "location": "l", "manager": object{"name": "m"}, "decoder": object{"name": "vault-audit"},
		"rule": object{"level": 3, "description": "d", "id": "100612", "groups": []string{"vault"}}, "agent": object{"id": "001", "name": "vault-1"}, "full_log": record,
	})) + "\n"
}

// The seal is held back, and the token dies. Whoever looks at the incident is not told to do what is done.
func TestARuleTakesTheTokenWhereTheSealIsHeldBack(t *testing.T) {
	t.Parallel()
	m, _ := revokingMachine(t)
	m.bait("armed")
	m.start()
	m.alerts(taken("1.1"))
	e := m.responded("proved")
	if !strings.Contains(e.Get("sentence").String(), "bait") {
		t.Errorf("told %s", e)
	}
	said := m.prints("incident", "show", "last")
	golden.CheckLines(t, "the token", said, "bobs:")
	if strings.Contains(said, "vault token revoke -accessor bobs") || strings.Contains(said, "unseal") {
		t.Errorf("the incident:\n%s", said)
	}
	m.prints("revoke", bobsEntity, "--reason", "he comes back")
	if said := m.prints("incident", "show", "last"); !strings.Contains(said, "enrich undo inc-") || strings.Contains(said, "disabled=true") {
		t.Errorf("the incident:\n%s", said)
	}
	m.prints("undo", e.Get("incident").String())
	if said := m.prints("incident", "show", "last"); strings.Contains(said, "enrich undo") {
		t.Errorf("the incident afterwards:\n%s", said)
	}
	must(t, m.end())
}

func TestATokenIsRevokedWhenAPersonApproves(t *testing.T) {
	t.Parallel()
	m, fake := revokingMachine(t)
	m.bait("approve")
	text, err := os.ReadFile(m.path("config.yml"))
	must(t, err)
	must(t, os.WriteFile(m.path("config.yml"), []byte(strings.Replace(string(text), "may: [revoke]", "may: [revoke], approve: disable", 1)), 0o640))
	m.start()
	m.alerts(taken("1.1"))
	id := m.asked()
	said := m.prints("approvals")
	if strings.Contains(said, "vault-1: agent") {
		t.Errorf("asked:\n%s", said)
	}
	golden.CheckLines(t, "the question", said, "userpass-bob")
	if fake.Count("auth/token/revoke-accessor") > 0 {
		t.Error("it was revoked before anybody has said yes")
	}
	m.prints("approve", id)
	m.responded("proved")
	must(t, m.end())
}

// Malware is known that acts when its token is revoked. So the event names the machine that is to be isolated first.
func TestAnEventNamesTheMachineOfTheThief(t *testing.T) {
	t.Parallel()
	m, fake := revokingMachine(t)
	for path, body := range map[string]string{
		"/security/user/authenticate": `{"data":{"token":"head.e30.signature"},"error":0}`,
		"/agents":                     `{"data":{"affected_items":[{"id":"007","name":"laptop-7","ip":"10.0.0.7"}],"failed_items":[]},"error":0}`,
	} {
		fake.Always(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, body)
		})
	}
	m.bait("observe")
	text, err := os.ReadFile(m.path("config.yml"))
	must(t, err)
	api := fmt.Sprintf("  api: {addresses: [%q], ca_file: %[2]s/ca.pem, user: u, password_file: %[2]s/token}\nclusters:", fake.URL, m.dir)
	must(t, os.WriteFile(m.path("config.yml"), []byte(strings.Replace(string(text), "clusters:", api, 1)), 0o640))
	m.start()
	for i, late := 0, time.Now().Add(patience); ; i++ { // until the daemon has asked where its agents are
		id := fmt.Sprintf("1.%d", i)
		m.alerts(taken(id))
		e := m.decided(id)
		if strings.Contains(e.Get("do").String(), "agent 007 (laptop-7)") {
			break
		}
		if time.Now().After(late) {
			t.Fatalf("told %s", e)
		}
	}
	must(t, m.end())
}
