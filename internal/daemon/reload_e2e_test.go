package daemon_test

import (
	"database/sql"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// reloading is a daemon with everything that a configuration can name.
type reloading struct {
	*machine
	vault *vaultfake.Server // and the Wazuh API
	cmd   *exec.Cmd
}

const fullConfig = `wazuh:
  home: @/ossec
  api: {addresses: ["URL"], ca_file: @/api.pem, user: u, password_file: @/password}
clusters:
  - name: prod
    ca_file: @/ca.pem
    token_file: @/token
    nodes: [{name: vault-1, address: "URL", agent: "001"}]
    sources: [{agent: "001", location: /var/log/vault_audit.log, kind: audit}]
  - name: other
    ca_file: @/ca.pem
    approle: {role_id: r, secret_id_file: @/secret-id}
    nodes: [{name: vault-2, address: "URL", agent: "002"}]
    sources: [{agent: "002", location: /var/log/vault_audit.log, kind: audit}]
decide: {rules: article, seal: observe, halt_file: @/halt}
publish: {what: all}
store: {dir: @/state}
metrics: {listen: "unix:@/metrics"}
control: {socket: @/control}
log: {format: text, file: @/log/enrich.log}
`

func newReloading(t *testing.T) *reloading {
	t.Helper()
	fake, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(fake.Close)
	fake.Role("r", "s", "t")
	answer := func(body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, body)
		}
	}
	fake.Always("/security/user/authenticate", answer(`{"data":{"token":"head.e30.signature"},"error":0}`))
	fake.Always("/active-response", answer(`{"data":{"affected_items":["001"],"failed_items":[]},"error":0}`))
	r := &reloading{machine: newMachine(t), vault: fake}
	must(t, os.Mkdir(r.path("log"), 0o755))
	r.writes("ca.pem", string(fake.CAPEM), 0o644)
	r.writes("api.pem", string(fake.CAPEM), 0o644)
	for name, text := range map[string]string{"token": "t\n", "password": "p\n", "secret-id": "s\n"} {
		r.writes(name, text, 0o400)
	}
	r.changes()
	return r
}

// writes replaces a file by another one.
func (r *reloading) writes(name, text string, mode os.FileMode) {
	r.t.Helper()
	path := r.path(name)
	must(r.t, os.RemoveAll(path))
	syscall.ForkLock.RLock() // a child of another test would hold a program open, and it could not be run (ETXTBSY)
	err := os.WriteFile(path, []byte(text), 0o600)
	syscall.ForkLock.RUnlock()
	must(r.t, err)
	must(r.t, os.Chmod(path, mode)) // whatever the umask
}

// changes writes the configuration with some of its text replaced.
func (r *reloading) changes(oldnew ...string) {
	r.t.Helper()
	text := fullConfig
	for i := 0; i < len(oldnew); i += 2 {
		if !strings.Contains(text, oldnew[i]) {
			r.t.Fatalf("the configuration has no %q", oldnew[i])
		}
		text = strings.ReplaceAll(text, oldnew[i], oldnew[i+1])
	}
	r.replace(strings.NewReplacer("@", r.dir, "URL", r.vault.URL).Replace(text))
}

func (r *reloading) signals(signal syscall.Signal) {
	r.t.Helper()
	must(r.t, r.cmd.Process.Signal(signal))
}

// works holds that the daemon does all that it is for: it answers, follows both ways in, and decides.
func (r *reloading) works(round int) service.Status {
	r.t.Helper()
	s, err := api.Status.Call(r.t.Context(), api.Find(r.path("config.yml"), r.path("control")), api.None{})
	must(r.t, err)
	first, second := fmt.Sprintf("%d.1", round), fmt.Sprintf("%d.2", round)
	r.alerts(alertLine(first, 12))
	r.journal(alertLine(second, 12))
	waits := map[string]bool{first: true, second: true}
	b := make([]byte, 1<<16)
	for deadline := time.Now().Add(patience); len(waits) > 0; {
		must(r.t, r.queue.SetReadDeadline(deadline))
		n, err := r.queue.Read(b)
		if err != nil {
			r.t.Fatalf("alerts %v have no event: %v", waits, err)
		}
		if id := alertID.FindSubmatch(b[:n]); id != nil && strings.Contains(string(b[:n]), `"decision":{`) {
			delete(waits, string(id[1]))
		}
	}
	return s
}

// ends holds that SIGTERM ends the daemon in time: it would end with an error if it had to break something off.
func (r *reloading) ends() {
	r.t.Helper()
	r.signals(syscall.SIGTERM)
	ended := make(chan error, 1)
	go func() { ended <- r.cmd.Wait() }()
	select {
	case err := <-ended:
		if err != nil {
			r.t.Errorf("the daemon ended with %v", err)
		}
	case <-time.After(patience):
		r.t.Fatal("SIGTERM does not end the daemon")
	}
}

// brokenFiles are the ways in which a file that is named can be broken.
func brokenFiles(name string, secret bool) map[string]refusal {
	mode := os.FileMode(0o644)
	if secret {
		mode = 0o400
	}
	made := func(make func(path string) error) func(*reloading) {
		return func(r *reloading) {
			must(r.t, os.RemoveAll(r.path(name)))
			must(r.t, make(r.path(name)))
		}
	}
	written := func(text string, mode os.FileMode) func(*reloading) {
		return func(r *reloading) { r.writes(name, text, mode) }
	}
	ways := map[string]refusal{
		"is missing":            made(func(string) error { return nil }),
		"is empty":              written("", mode),
		"is a folder":           made(func(path string) error { return os.Mkdir(path, 0o700) }),
		"is a FIFO":             made(func(path string) error { return syscall.Mkfifo(path, 0o600) }),
		"is a link to naught":   made(func(path string) error { return os.Symlink(path+".gone", path) }),
		"is a link to a device": made(func(path string) error { return os.Symlink("/dev/zero", path) }),
		"is huge":               written(strings.Repeat("x", 5<<20), mode),
		"is cut UTF-16":         written("\xff\xfet", mode),
	}
	if secret {
		ways["others may read"] = written("t\n", 0o644)
		ways["others may change"] = written("t\n", 0o602)
		ways["has two lines"] = written("t\nt\n", mode)
	} else {
		ways["has no certificate"] = written("nothing", mode)
		ways["has a key alone"] = written("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n", mode)
		ways["is cut"] = written("-----BEGIN CERTIFICATE-----\nMIIB", mode)
	}
	return ways
}

// refusal is a change that must be refused.
type refusal func(*reloading)

func changed(oldnew ...string) func(*reloading) {
	return func(r *reloading) { r.changes(oldnew...) }
}

// refusals are all ways in which a configuration is refused.
func refusals() map[string]refusal {
	all := map[string]refusal{
		"configuration is missing": func(r *reloading) { must(r.t, os.Remove(r.path("config.yml"))) },
		"configuration is a folder": func(r *reloading) {
			must(r.t, os.Remove(r.path("config.yml")))
			must(r.t, os.Mkdir(r.path("config.yml"), 0o700))
		},
		"configuration is a FIFO": func(r *reloading) {
			must(r.t, os.Remove(r.path("config.yml")))
			must(r.t, syscall.Mkfifo(r.path("config.yml"), 0o600))
		},
		"configuration can be changed by others": func(r *reloading) { must(r.t, os.Chmod(r.path("config.yml"), 0o666)) },
		"configuration is empty":                 func(r *reloading) { r.replace("") },
		"configuration is no YAML":               func(r *reloading) { r.replace("a: [\x00") },
		"unknown key":                            changed("decide: {", "decide: {sael: armed, "),
		"unknown value":                          changed("seal: observe", "seal: armde"),
		"another store":                          changed("@/state", "@/ossec"),
		"no manager there":                       changed("home: @/ossec", "home: @/nowhere"),
		"token that is none":                     func(r *reloading) { r.writes("token", "a b\n", 0o400) },
		"control socket is a file":               changed("socket: @/control", "socket: @/token"),
		"control socket has no folder":           changed("socket: @/control", "socket: @/nowhere/control"),
		"control socket is another's":            changed("socket: @/control", "socket: @/taken"),
		"metrics socket is another's":            changed("unix:@/metrics", "unix:@/taken"),
		"metrics port is another's": func(r *reloading) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			must(r.t, err)
			r.t.Cleanup(func() { listener.Close() })
			r.changes("unix:@/metrics", listener.Addr().String(), "socket: @/control", "socket: @/elsewhere")
		},
	}
	for name, secret := range map[string]bool{"ca.pem": false, "api.pem": false, "token": true, "password": true, "secret-id": true} {
		for way, refused := range brokenFiles(name, secret) {
			all[name+" "+way] = refused
		}
	}
	return all
}

// One daemon is told to reload after each change. It refuses them all, says why, and works on as if nothing had
// happened.
func TestARefusedConfigurationHurtsNothing(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	taken, err := net.Listen("unix", r.path("taken"))
	must(t, err)
	t.Cleanup(func() { taken.Close() })
	r.cmd = r.startProcess()
	round := 0
	for name, refused := range refusals() {
		round++
		must(t, os.Rename(r.path("log/enrich.log"), r.path("log/enrich.log.1"))) // as logrotate does
		refused(r)
		r.signals(syscall.SIGHUP)
		r.hears("RELOADING=1")
		r.hears("READY=1")
		s := r.works(round)
		at := slices.IndexFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.ConfigRefused })
		if at < 0 {
			t.Fatalf("%s: status says %+v, want a refusal", name, s.Faults)
		}
		golden.Check(t, name, withoutExcerpts(s.Faults[at].Text))
		if text, err := os.ReadFile(r.path("log/enrich.log")); err != nil || !strings.Contains(string(text), catalog.LogReloadRejected) {
			t.Errorf("%s: the log was not opened anew: %q, %v", name, text, err)
		}
		for _, secret := range []string{"token", "password", "secret-id"} {
			r.writes(secret, secret[:1]+"\n", 0o400)
		}
		r.writes("ca.pem", string(r.vault.CAPEM), 0o644)
		r.writes("api.pem", string(r.vault.CAPEM), 0o644)
		must(t, os.RemoveAll(r.path("config.yml")))
		r.changes()
	}
	r.signals(syscall.SIGHUP)
	r.hears("RELOADING=1")
	r.hears("READY=1")
	if s := r.works(round + 1); slices.ContainsFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.ConfigRefused }) {
		t.Errorf("after a good one: %+v", s.Faults)
	}
	r.ends()
}

// Each of these happens to a daemon of its own, which goes on with what is left to it.
func TestAReloadInTheMiddleOfTroubleHurtsNothing(t *testing.T) {
	t.Parallel()
	for name, trouble := range map[string]func(*reloading){
		"the log's folder is gone":  func(r *reloading) { must(r.t, os.RemoveAll(r.path("log"))) },
		"the socket's file is gone": func(r *reloading) { must(r.t, os.Remove(r.path("control"))) },
		"Vault and the API are away": func(r *reloading) {
			r.changes("URL", "https://127.0.0.1:1")
		},
		"Vault and the API hang": func(r *reloading) {
			r.vault.Always("", r.vault.Hang())
		},
		"two signals at once": func(r *reloading) { r.signals(syscall.SIGHUP) },
		"a plan runs for a cluster that is removed": func(r *reloading) {
			r.changes("seal: observe", "seal: armed")
			r.signals(syscall.SIGHUP)
			r.hears("READY=1")
			r.alerts(alertLine("1.1", 12))
			r.until("a plan runs", func(s service.Status) bool { return s.Responses.Running == 1 })
			r.changes("name: prod", "name: renamed")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReloading(t)
			r.cmd = r.startProcess()
			trouble(r)
			r.signals(syscall.SIGHUP)
			r.hears("RELOADING=1")
			r.hears("READY=1")
			r.works(2)
			r.ends()
		})
	}
}

// What is taken when the daemon starts is a fault, which the next reload ends once it is free.
func TestAPortThatIsTakenAtTheStartIsNoReasonNotToServe(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	r.changes("unix:@/metrics", listener.Addr().String())
	r.cmd = r.startProcess()
	for round, there := range []bool{true, true, false} {
		if !there {
			listener.Close()
		}
		if round > 0 {
			r.signals(syscall.SIGHUP)
			r.hears("RELOADING=1")
			r.hears("READY=1")
		}
		s := r.works(round)
		if slices.ContainsFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.NotListening }) != there {
			t.Errorf("round %d: %+v", round, s.Faults)
		}
	}
	r.ends()
}

// Somebody holds the database, as a backup does, for longer than a commit waits. The reload waits, too.
func TestAReloadOutlastsAStoreThatFails(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	r.cmd = r.startProcess()
	r.works(1)
	db, err := sql.Open("sqlite", "file:"+r.path("state/state.db")+"?_txlock=immediate&_pragma=busy_timeout(60000)")
	must(t, err)
	defer db.Close()
	held, err := db.BeginTx(t.Context(), nil)
	must(t, err)
	r.signals(syscall.SIGHUP)
	r.hears("RELOADING=1")
	r.says(catalog.LogAlertsUnreadable)
	must(t, held.Rollback())
	r.hears("READY=1")
	r.works(2)
	r.ends()
}

func TestAReloadKeepsNobodyFromEnding(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	r.cmd = r.startProcess()
	for range 3 {
		r.signals(syscall.SIGHUP)
	}
	r.ends()
}
