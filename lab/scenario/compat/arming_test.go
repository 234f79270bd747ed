package compat

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/scratch"
)

// bareSite is a daemon without Wazuh, and with a Vault that is unavailable: it decides only the alerts that a test writes.
type bareSite struct {
	t        *testing.T
	dir      string
	vault    string
	storeKey string // further keys of the section store
	starts   int
}

const currentProgram = today + "/build/bin/enrich"

func newBareSite(t *testing.T) *bareSite {
	vault := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadGateway)
	}))
	t.Cleanup(vault.Close)
	s := &bareSite{t: t, dir: testbed.Home(t), vault: vault.URL}
	for _, dir := range []string{"state", "ossec/logs/alerts", "ossec/queue/custom-vault/journal"} {
		must(t, os.MkdirAll(s.path(dir), 0o700))
	}
	testbed.Write(t, s.path(alertsFile), 0o600, "")
	testbed.Write(t, s.path("token"), 0o600, "hvs.lookup")
	testbed.Write(t, s.path("responder"), 0o600, "hvs.responder")
	testbed.Write(t, s.path("ca.pem"), 0o600, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: vault.Certificate().Raw})))
	return s
}

const alertsFile = "ossec/logs/alerts/alerts.json"

func (s *bareSite) path(name string) string { return filepath.Join(s.dir, name) }

// configure sets the mode of revoking, and the site's own rules beside the default ones.
func (s *bareSite) configure(revoke, own string) {
	rules := "default"
	if own != "" {
		testbed.Write(s.t, s.path("own.yml"), 0o600, "rules: ["+own+"]")
		rules += ", " + s.path("own.yml")
	}
	testbed.Write(s.t, s.path("config.yml"), 0o600, fmt.Sprintf(`wazuh: {home: %[1]s/ossec}
store: {%[5]sdir: %[1]s/state}
control: {socket: %[1]s/control}
log: {format: text, file: ""}
access: {people: [{user: "%[6]d", may: [silence]}]}
decide: {rules: [%[2]s], revoke: %[3]s, halt_file: %[1]s/halt}
clusters:
  - name: prod
    token_file: %[1]s/token
    responder_token_file: %[1]s/responder
    ca_file: %[1]s/ca.pem
    nodes: [{name: vault-1, agent: "001", address: %[4]q}]
`, s.dir, rules, revoke, s.vault, s.storeKey, os.Getuid()))
}

func (s *bareSite) run(program string, args ...string) (string, error) {
	out, err := exec.CommandContext(s.t.Context(), program, append(args, "--config", s.path("config.yml"))...).CombinedOutput()
	return string(bytes.TrimSpace(out)), err
}

// serve runs a daemon for the time of a function.
func (s *bareSite) serve(program string, meanwhile func()) {
	s.t.Helper()
	s.starts++
	daemon, err := service.NewDaemon(program, s.path("config.yml"), s.path("enrich.log"), s.path(fmt.Sprint("notify", s.starts)))
	must(s.t, err)
	defer daemon.Close()
	if err := daemon.Start(s.t.Context()); err != nil {
		s.t.Fatalf("%v\n%s", err, daemon.Log())
	}
	testbed.Until(s.t, "the configuration in the ledger", func() bool {
		ledger, _ := s.run(program, "ledger", "show", "--json")
		return strings.Contains(ledger, `"configured"`)
	})
	meanwhile()
	must(s.t, daemon.Stop())
}

// decideAlert has the running daemon decide about one alert.
func (s *bareSite) decideAlert(program string) {
	now := time.Now()
	record := fmt.Sprintf(`{"time":%q,"type":"response","auth":{"accessor":"a","display_name":"bob","entity_id":"e"},`+
		`"request":{"id":"r","operation":"read","path":"secret/data/a","remote_address":"127.0.0.1"}}`, now.Format(time.RFC3339Nano))
	alert := fmt.Sprintf(`{"timestamp":%q,"id":"1.1","rule":{"level":12,"id":"100617","groups":["vault"]},`+
		`"decoder":{"name":"vault-audit"},"agent":{"id":"001","name":"vault-1"},"full_log":%q}`+"\n",
		now.Format("2006-01-02T15:04:05.000-0700"), record)
	must(s.t, os.WriteFile(s.path(alertsFile), []byte(alert), 0o600))
	testbed.Until(s.t, "the decision", func() bool {
		_, err := s.run(program, "explain", "1.1")
		return err == nil
	})
}

// The revoking rules that came after 0.2.0, and the retired ones that an armed site of each release keeps.
const (
	newRules    = "stolen-token compromised-machine audit-sabotage secret-harvesting"
	keptFrom010 = "machine-in-other-hands patient-thief stolen-credential second-holder"
	keptFrom020 = "stolen-credential second-holder theft"
)

// wantArming starts today's daemon. unaccepted are the rules that only page, and retired the retired ones that can revoke.
func (s *bareSite) wantArming(unaccepted, retired string) {
	s.t.Helper()
	s.serve(currentProgram, func() {
		var status string
		testbed.Until(s.t, "the status of the leader", func() bool {
			status, _ = s.run(currentProgram, "status", "--json")
			return gjson.Get(status, "sources.#").Int() > 0
		})
		var paging, loaded []string
		for _, name := range gjson.Get(status, "unaccepted_rules").Array() {
			paging = append(paging, name.Str)
		}
		for _, name := range []string{"machine-in-other-hands", "patient-thief", "stolen-credential", "second-holder", "theft"} {
			// The daemon denies this silence, and names the action of a rule that it has loaded.
			said, _ := s.run(currentProgram, "silence", "add", "--rule", name, "--why", "test")
			if strings.Contains(said, "revoke") {
				loaded = append(loaded, name)
			}
		}
		if strings.Join(paging, " ") != unaccepted || strings.Join(loaded, " ") != retired {
			s.t.Errorf("unaccepted %q and retired %q; want %q and %q", paging, loaded, unaccepted, retired)
		}
		warns := strings.Contains(gjson.Get(status, "faults").Raw, "rules-not-accepted")
		if warns != (unaccepted != "") || gjson.Get(status, "modes.revoke").Str != "armed" {
			s.t.Errorf("status: %s", status)
		}
	})
}

func releasedProgram(t *testing.T, commit string) string {
	path := filepath.Join(t.TempDir(), "enrich")
	must(t, scratch.WriteProgram(path, testbed.OldProgram(t, today, commit, "enrich"), 0o750))
	return path
}

func TestSlowAnUpgradeKeepsWhatWasArmed(t *testing.T) {
	t.Parallel()
	first, second := releasedProgram(t, testbed.Release010), releasedProgram(t, testbed.Release020)
	const (
		off       = "{name: patient-thief, off: true}"
		mine      = "{name: mine, when: honey, action: revoke}"
		referring = `{name: after, when: 'any(signals, .rule == "slow-reader")', action: notify}`
	)
	for name, c := range map[string]struct {
		program, ownBefore, ownAfter string
		unaccepted, retired          string
	}{
		"0.1.0":                            {first, "", "", newRules, keptFrom010},
		"0.1.0 without patient-thief":      {first, off, off, newRules, "machine-in-other-hands stolen-credential second-holder"},
		"0.1.0 with a rule of its own":     {first, mine, mine, newRules, keptFrom010},
		"0.2.0":                            {second, "", "", newRules, keptFrom020},
		"0.2.0 with a retired reference":   {second, referring, referring, newRules, keptFrom020},
		"0.2.0 and a rule added meanwhile": {second, "", mine, newRules + " mine", keptFrom020},
	} {
		for _, decides := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, decided %t", name, decides), func(t *testing.T) {
				t.Parallel()
				s := newBareSite(t)
				s.configure("armed", c.ownBefore)
				s.serve(c.program, func() {
					if decides {
						s.decideAlert(c.program)
					}
				})
				s.configure("armed", c.ownAfter)
				s.wantArming(c.unaccepted, c.retired)
				s.wantArming(c.unaccepted, c.retired)
			})
		}
	}
}

func TestPostgresAMovedStoreKeepsWhatWasArmed(t *testing.T) {
	t.Parallel()
	for commit, want := range map[string][2]string{
		testbed.Release010: {newRules, keptFrom010},
		testbed.Release020: {newRules, keptFrom020},
	} {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			database, server := startPostgres(t)
			old, s := releasedProgram(t, commit), newBareSite(t)
			s.configure("armed", "")
			s.serve(old, func() { s.decideAlert(old) })
			testbed.Write(t, s.path("password"), 0o600, database.Password)
			s.storeKey = fmt.Sprintf("url: %q, manager: master, password_file: %s, ca_file: %s, ",
				databaseURL(server), s.path("password"), database.CAFile())
			s.configure("armed", "")
			if said, err := s.run(currentProgram, "store", "move"); err != nil {
				t.Fatalf("%v: %s", err, said)
			}
			s.wantArming(want[0], want[1])
		})
	}
}

func TestANewInstallationAcceptsWhatItIsArmedWith(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(*bareSite){
		"at its first start":     func(*bareSite) {},
		"after an unarmed start": func(s *bareSite) { s.serve(currentProgram, func() { s.decideAlert(currentProgram) }) },
		"after commands": func(s *bareSite) {
			for _, command := range []string{"check", "halt", "resume", "seal --reason test --dry-run"} {
				said, _ := s.run(currentProgram, strings.Fields(command)...)
				s.t.Logf("%s: %.200s", command, said)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newBareSite(t)
			s.configure("observe", "")
			before(s)
			s.configure("armed", "{name: mine, when: honey, action: revoke}")
			s.wantArming("", "")
		})
	}
}

// The recorded sites ran the article's rules, and had armed nothing.
func TestARecordedStoreArmsNoRuleThatItDidNotHave(t *testing.T) {
	t.Parallel()
	for _, release := range releases(t) {
		t.Run(filepath.Base(release), func(t *testing.T) {
			t.Parallel()
			s := newBareSite(t)
			tar(t, "--no-same-owner", "-xzf", filepath.Join(release, "store.tar.gz"), "-C", s.path("state"))
			s.configure("armed", "")
			s.wantArming(newRules+" honey-secret successor-revoked", "")
		})
	}
}
