package daemon_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"custom-vault/internal/cli/commands"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/vaultfake"
)

// armMachine arms the machine, with a fake for Vault and for the Wazuh API.
func armMachine(t *testing.T, m *machine) *vaultfake.Server {
	t.Helper()
	fake, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(fake.Close)
	must(t, os.WriteFile(m.path("ca.pem"), fake.CAPEM, 0o644))
	must(t, os.WriteFile(m.path("token"), []byte("t\n"), 0o400))
	m.configure(fmt.Sprintf(`  api: {addresses: [%[1]q], ca_file: %[2]s/ca.pem, user: u, password_file: %[2]s/token}
clusters:
  - name: prod
    ca_file: %[2]s/ca.pem
    token_file: %[2]s/token
    nodes: [{name: vault-1, address: %[1]q, agent: "001"}]
    sources: [{agent: "001", location: l, kind: audit}]
decide: {rules: article, seal: armed, halt_file: %[2]s/halt}`, fake.URL, m.dir))
	return fake
}

// interrupt leaves what a daemon leaves that is killed in the middle of a seal: a plan that runs, an intent that waits
// and an event that was not sent.
func interrupt(t *testing.T, dir string) {
	t.Helper()
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	now := time.Now()
	const decision = `{"action":"seal","wanted":"seal","rule":"article-exfiltration","severity":14}`
	const ground = `{"decision":` + decision + `,"alert_id":"1.1","agent":{"id":"001","name":"vault-1"}}`
	commit := store.Commit{At: now, Alerts: []store.Alert{{Key: alert.KeyOf([]byte("kept")), AlertID: "1.5", Outcome: "decided", Decision: decision, Identity: "{}"}}, Incidents: []incident.Incident{{ID: "inc-1", Cluster: "prod", Subject: "entity:e", Opened: now, Last: now}}, Events: []event.Message{{
		Destination: event.Analysisd, EventID: "waits", Body: []byte(`{"integration":"custom-vault","custom_vault":{"agent":{"id":"001","name":"vault-1"}}}`),
	}}}
	for _, id := range []string{"int-1", "int-2"} {
		commit.Intents = append(commit.Intents, response.Intent{ID: id, Cluster: "prod", Action: escalation.Seal, Severity: 14, Created: now, Detail: ground}.Summed())
	}
	must(t, s.Commit(t.Context(), commit))
	storetest.SavePlan(t, s, response.Plan{
		ID: "plan-1", Intent: "int-1", Cluster: "prod", Action: escalation.Seal, Started: now, Deadline: now.Add(time.Hour),
		Detail: `{"ground":` + ground + `,"ordered_by":"rule article-exfiltration","nodes":[{"name":"vault-1","agent":"001","state":"unknown"}]}`,
	}.Summed())
	must(t, s.Close())
}

// filesOf gives the files of the store's folder with their contents' hashes. Requests to Vault are written down there.
func filesOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := make(map[string]string)
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Base(filepath.Dir(path)) == "own-requests" {
			return err
		}
		text, err := os.ReadFile(path)
		sum := sha256.Sum256(text)
		files[path] = hex.EncodeToString(sum[:])
		return err
	}))
	return files
}

// looking are commands that only look. A new one is added here.
func looking(m *machine) [][]string {
	file := m.path("alert.json")
	return [][]string{
		{"alert", file}, {"alert", "--json", file}, {"alert", "--dry-run", file}, {"lookup", "own"}, {"lookup", "--json", "own"},
		{"replay", file}, {"replay", "--json", "--rules", "default", "--rules", "article", file},
		{"explain", file}, {"explain", "--json", file}, {"explain", "--why-not", "seal", file}, {"explain", "1.5"}, {"explain", "--why-not", "revoke", "1.5"},
		{"incident", "list", "--least", "record"}, {"incident", "show", "inc-1"}, {"incident", "show", "--raw", "last"}, {"incident", "search", "prod"}, {"show", "--json", "inc-1"},
		{"secret", "secret/x"}, {"unused"}, {"decoy", "list"},
		{"protected", "list"}, {"scan", file}, {"baseline", "show", "bob"}, {"report"}, {"report", "--json", "--month", "2026-01"},
		{"rules", "show"}, {"rules", "lint", "default"}, {"rules", "test", "--run", "notable"}, {"rules", "reference"},
		{"ruleset", "list"}, {"ruleset", "write", "--home", m.path("ossec"), m.path("ruleset")}, {"texts"}, {"manual"},
		{"ledger", "show"}, {"ledger", "show", "--json"}, {"ledger", "verify"}, {"ledger", "head"},
		{"store", "verify"}, {"store", "backup", m.path("backup.db")},
		{"console", "list"}, {"keys", "show"}, {"status"}, {"status", "--json"}, {"check"}, {"check", "--json"}, {"support"}, {"approvals"}, {"silence", "list"}, {"notify", "list"}, {"tail", "--once", "--since", "1h"}, {"config", "check"}, {"config", "reference"}, {"version"},
	}
}

// acting are the commands that may change what the daemon does.
var acting = []string{
	"enrich leak", "enrich decoy create", "enrich decoy test", "enrich decoy remove",
	"enrich incident ack", "enrich incident assign", "enrich incident comment",
	"enrich console invite", "enrich console token", "enrich console remove", "enrich rules accept", "enrich protected pin",
	"enrich setup", "enrich baseline reset", "enrich store restore", "enrich store move", "enrich store retire",
	"enrich serve", "enrich halt", "enrich resume", "enrich approve", "enrich deny", "enrich keys init", "enrich keys rotate", "enrich incident close", "enrich incident test", "enrich silence add", "enrich silence remove", "enrich ruleset install", "enrich seal", "enrich drill", "enrich revoke", "enrich undo", "enrich release", "enrich incident rotate", "enrich notify test",
}

// proving are commands that only look, at a seal that has ended: TestAPersonSealsByHand runs them.
var proving = []string{"enrich verify", "enrich incident certificate"}

func TestEachCommandIsKnownToLookOrToAct(t *testing.T) {
	t.Parallel()
	known := slices.Concat(acting, proving)
	root := commands.NewRoot("test")
	for _, args := range looking(&machine{}) {
		command, _, err := root.Find(args)
		must(t, err)
		known = append(known, command.CommandPath())
	}
	var check func(*cobra.Command)
	check = func(command *cobra.Command) {
		if command.Runnable() && !command.HasSubCommands() && !slices.Contains(known, command.CommandPath()) {
			t.Errorf("%s stands neither in looking nor in acting", command.CommandPath())
		}
		for _, below := range command.Commands() {
			check(below)
		}
	}
	check(root)
}

// A daemon was killed in the middle of a seal. Nobody but a daemon goes on with it.
func TestACommandThatLooksNeverActs(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	fake := armMachine(t, m)
	must(t, os.WriteFile(m.path("alert.json"), []byte(alertLine("1.9", 14)), 0o600))
	interrupt(t, m.path("state"))
	before := filesOf(t, m.path("state"))
	for _, args := range looking(m) {
		logins := fake.Count("/security/user/authenticate")
		code, said := m.quiet(args...)
		name := args[0]
		if name != "check" && name != "support" && fake.Count("/security/user/authenticate") > logins {
			t.Errorf("enrich %q logs in to the Wazuh API", args)
		}
		if name == "ledger" {
			name = args[1]
		}
		// Nobody knows how the seal ended, only a daemon makes the ledger's key, and nobody has made one for orders.
		codes := map[string]int{
			"status": exit.Unreachable, "check": exit.Failed, "approvals": exit.Unreachable, "silence": exit.Unreachable,
			"console": exit.Unreachable, "baseline": exit.Unreachable, "protected": exit.Unreachable, "notify": exit.Unreachable,
			"secret": exit.Unreachable, "unused": exit.Unreachable, "decoy": exit.Unreachable,
			"verify": exit.Unproved, "head": exit.Failed, "keys": exit.Failed,
		}
		if code != codes[name] {
			t.Errorf("enrich %q ends with %d: %s", args, code, said)
		}
		if d := cmp.Diff(before, filesOf(t, m.path("state"))); d != "" {
			t.Errorf("enrich %q changed the store (-before +after):\n%s", args, d)
		}
	}
	if n := fake.Count("/active-response"); n > 0 {
		t.Errorf("agents were ordered something %d times", n)
	}
	must(t, m.queue.SetReadDeadline(time.Now())) // what was sent is there
	if n, err := m.queue.Read(make([]byte, 1)); err == nil {
		t.Errorf("%d bytes were published", n)
	}
	code, said := m.quiet("alert", "--dry-run=false", m.path("alert.json"))
	if code != exit.Usage {
		t.Errorf("--dry-run=false ends with %d: %s", code, said)
	}
}

// What was looked at by hand is still new to the daemon.
func TestLookingBesideTheDaemonChangesNothingForIt(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	line := alertLine("1.1", 12)
	must(t, os.WriteFile(m.path("alert.json"), []byte(line), 0o600))
	look := func() {
		t.Helper()
		code, said := m.quiet("alert", m.path("alert.json"))
		if code != exit.Done || !strings.Contains(said, "decision") {
			t.Errorf("exit code %d: %s", code, said)
		}
	}
	look()
	m.start()
	look()
	m.alerts(line)
	if times := m.receives(1)["1.1"]; times != 1 {
		t.Errorf("published %d times", times)
	}
	look()
	if err := m.end(); err != nil {
		t.Error(err)
	}
}
