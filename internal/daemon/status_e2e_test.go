package daemon_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

// statusSays runs enrich status as a command, and gives its exit code and all that it prints.
func (m *machine) statusSays(args ...string) (code int, said string) {
	m.t.Helper()
	var out bytes.Buffer
	code = run(m.t.Context(), append([]string{"-c", m.path("config.yml"), "status"}, args...), strings.NewReader(""), &out, &out)
	return code, out.String()
}

// status runs enrich status --json.
func (m *machine) status() (code int, s service.Status) {
	m.t.Helper()
	code, said := m.statusSays("--json")
	if err := json.Unmarshal([]byte(said), &s); err != nil {
		m.t.Fatalf("exit code %d: %s", code, said)
	}
	return code, s
}

// hasFault fails the test unless status fails and names a fault, which it returns.
func (m *machine) hasFault(want catalog.Code) health.Fault {
	m.t.Helper()
	code, s := m.status()
	at := slices.IndexFunc(s.Faults, func(f health.Fault) bool { return f.Code == want })
	if at < 0 || code != exit.Failed || s.Healthy {
		m.t.Fatalf("exit code %d with the faults %q, want %s", code, codesOf(s.Faults), want)
	}
	return s.Faults[at]
}

func codesOf(faults []health.Fault) string {
	var codes []string
	for _, f := range faults {
		codes = append(codes, string(f.Code))
	}
	return strings.Join(codes, " ")
}

// planned leaves a plan in the store of a daemon that does not run, as its responder does.
func (m *machine) planned(id, cluster, state string, ended time.Time, nodes string) {
	m.t.Helper()
	s, err := sqlite.Open(m.t.Context(), m.path("state"))
	must(m.t, err)
	detail := `{"ground":{"name":"bob\u001b[2J","incident":"inc-7","alert_id":"1.7"},"ordered_by":"rule leaver","nodes":[` + nodes + `]}`
	plan := response.Plan{ID: id, Intent: "int-" + id, Cluster: cluster, Action: escalation.Seal, Started: ended.Add(-time.Minute), Deadline: ended, Detail: detail}
	must(m.t, s.Commit(m.t.Context(), store.Commit{At: ended, Intents: []response.Intent{{ID: plan.Intent, Cluster: cluster, Action: escalation.Seal, Created: ended}}}))
	plan.State, plan.Ended = state, ended
	storetest.SavePlan(m.t, s, plan)
	must(m.t, s.Close())
}

// A plan ended failed, and Vault serves. A plan that closed for another cluster does not make up for it, and neither
// does a restart.
func TestAFailedResponseOutlivesARestart(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	now := time.Now()
	m.planned("plan-1", "prod", "failed", now.Add(-2*time.Hour), `{"name":"vault-1","state":"serving","agent":"001","delivery":"refused","reason":"agent-not-active"}`)
	m.planned("plan-2", "staging", "closed", now.Add(-time.Hour), `{"name":"vault-9","state":"sealed"}`)
	for range 2 {
		daemon := m.startProcess()
		if f := m.hasFault("response-incomplete"); f.Of != "prod" || f.Since.Sub(now).Round(time.Minute) != -2*time.Hour {
			t.Errorf("%+v", f)
		}
		code, said := m.statusSays()
		for _, want := range []string{`bob\x1b[2J`, "plan-1", "inc-7", "vault-1: serving"} {
			if !strings.Contains(said, want) {
				t.Errorf("status does not say %q: %s", want, said)
			}
		}
		if code != exit.Failed || strings.Contains(said, "healthy") || strings.Contains(said, "staging") {
			t.Errorf("exit code %d: %s", code, said)
		}
		must(t, daemon.Process.Kill())
		_ = daemon.Wait()
	}
}

// Alerts are lost, the daemon is killed as soon as it has told so, and its successor still says so.
func TestLostAlertsOutliveAKill(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	daemon := m.startProcess()
	m.alerts(`{"vault":"` + strings.Repeat("x", alert.MaxLine) + "\"}\n")
	for b := make([]byte, 1<<16); !bytes.Contains(b, []byte(`"event":"gap"`)); {
		must(t, m.queue.SetReadDeadline(time.Now().Add(patience)))
		_, err := m.queue.Read(b)
		must(t, err)
	}
	must(t, daemon.Process.Kill())
	_ = daemon.Wait()
	m.startProcess()
	m.hasFault("alerts-lost")
}

// troubleWords is what no line may say below the word healthy.
var troubleWords = regexp.MustCompile(`not answer|does not take|halted|given up|has ended|is sealed`)

// Vault goes away and comes back while status is asked all the time: the verdict is never better than the lines below
// it.
func TestTheVerdictIsThatOfTheLinesBelowIt(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	r.cmd = r.startProcess()
	until := func(what string, holds func(code int, said string) bool) {
		t.Helper()
		for deadline := time.Now().Add(patience); ; {
			code, said := r.statusSays()
			if healthy := strings.HasPrefix(said, "healthy"); healthy && troubleWords.MatchString(said) || healthy != (code == exit.Done) {
				t.Fatalf("%s: exit code %d: %s", what, code, said)
			}
			if holds(code, said) {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("%s does not show: %s", what, said)
			}
		}
	}
	until("Vault takes our token", func(code int, _ string) bool {
		_, s := r.status()
		return code == exit.Done && len(s.Clusters) == 2 && s.Clusters[0].TokenValid && s.Clusters[1].TokenValid
	})
	r.vault.Seal(true)
	until("Vault is sealed", func(code int, said string) bool {
		_, s := r.status()
		isShown := func(cluster string) bool {
			return slices.ContainsFunc(s.Faults, func(f health.Fault) bool {
				return f.Code == catalog.VaultUnreachable && f.Of == cluster && strings.Contains(said, f.Text)
			})
		}
		return code == exit.Failed && isShown("prod") && isShown("other")
	})
	golden.CheckLines(t, "sealed", r.enrich(exit.Failed, "status"), "(vault-unreachable")
	r.vault.Seal(false)
	until("Vault is unsealed", func(code int, _ string) bool { return code == exit.Done })
	r.ends()
}

func TestATokenThatNobodyHasTriedIsNotCalledValid(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	r.changes("URL", "https://127.0.0.1:1")
	r.cmd = r.startProcess()
	for deadline := time.Now().Add(patience); ; {
		code, s := r.status()
		if slices.ContainsFunc(s.Clusters, func(c service.Cluster) bool { return c.TokenTried || c.TokenValid }) {
			t.Fatalf("Vault was never reached: %+v", s.Clusters)
		}
		away := func(f health.Fault) bool { return f.Code == catalog.VaultUnreachable && f.Of == "prod" }
		if code == exit.Failed && slices.ContainsFunc(s.Faults, away) {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("exit code %d: %+v", code, s)
		}
	}
	r.ends()
}

// The configuration breaks in every way; the daemon is asked all the same, and status says that it could not start
// again.
func TestTheDaemonIsAskedAlthoughItsConfigurationIsBroken(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	r.cmd = r.startProcess()
	for name, change := range map[string]func(*reloading){
		"unknown key": changed("decide: {", "decide: {sael: armed, "),
		"no YAML":     func(r *reloading) { r.replace("a: [\ncontrol: {socket: \"" + r.path("control") + "\"}\n") },
	} {
		change(r)
		code, said := r.statusSays()
		if code != exit.Failed || !strings.Contains(said, "daemon ") {
			t.Errorf("%s: exit code %d: %s", name, code, said)
		}
		r.hasFault(catalog.ConfigRefused)
	}
	r.replace("control: {}\nstore: {dir: " + r.path("state") + "}\n") // good, and of another daemon
	unreachable := func(label, datum string) {
		t.Helper()
		code, said := r.statusSays()
		if code != exit.Unreachable || !strings.Contains(said, datum) {
			t.Errorf("%s: exit code %d: %s", label, code, said)
		}
		golden.Check(t, label, withoutExcerpts(said))
	}
	unreachable("it listens elsewhere", "--socket")
	r.replace("clusters: [\n") // where it listens is lost, and it runs
	unreachable("the configuration is cut", "--socket")
	if code, said := r.statusSays("--socket", r.path("control")); code == exit.Unreachable || !strings.Contains(said, "daemon ") {
		t.Errorf("with --socket: exit code %d: %s", code, said)
	}
	r.changes()
	r.ends()
	unreachable("it has ended", "systemctl start custom-vault")
	r.changes("seal: observe", "seal: armde")
	unreachable("it cannot start", "armde")
}

// Root and the daemon's user are answered, and nobody else.
func TestRootAndTheDaemonsUserAreAnswered(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can be several users")
	}
	const daemon, stranger = 64321, 64322 // nobody has these ids
	m := newMachine(t)
	built, err := exec.LookPath("enrich") // in a folder that is root's alone
	must(t, err)
	program, err := os.ReadFile(built)
	must(t, err)
	must(t, os.WriteFile(m.path("enrich"), program, 0o600))
	must(t, os.Chmod(m.path("enrich"), 0o755))
	must(t, exec.CommandContext(t.Context(), "chown", "-R", "64321:64321", m.dir).Run())
	must(t, os.Chmod(m.dir, 0o755))
	as := func(uid uint32, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), m.path("enrich"), append([]string{"-c", m.path("config.yml")}, args...)...)
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid}}
		return cmd
	}
	serve := as(daemon, "serve")
	serve.Env, serve.Stderr = append(os.Environ(), "NOTIFY_SOCKET="+m.path("notify")), m.said
	must(t, serve.Start())
	t.Cleanup(func() { _ = serve.Process.Kill(); _ = serve.Wait() })
	m.hears("READY=1")
	must(t, os.Chown(m.path("config.yml"), 0, daemon)) // as it is installed
	for uid, want := range map[uint32]int{0: exit.Done, daemon: exit.Done, stranger: exit.NotPermitted} {
		said, err := as(uid, "status").CombinedOutput()
		code := 0
		if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
			code = exit.ExitCode()
		} else {
			must(t, err)
		}
		if code != want {
			t.Errorf("user %d: exit code %d, want %d: %s", uid, code, want, said)
		}
	}
}

// The daemon seals Vault. Until somebody unseals it, status says who was the cause and what comes first, also after a
// restart, and does not wonder why Vault does not answer.
func TestOurOwnSealIsNoMystery(t *testing.T) {
	t.Parallel()
	r := newReloading(t)
	r.vault.Always("/active-response", func(w http.ResponseWriter, _ *http.Request) {
		r.vault.Seal(true)
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"data":{"affected_items":["001"],"failed_items":[]},"error":0}`)
	})
	r.changes("seal: observe", "seal: armed")
	r.cmd = r.startProcess()
	r.alerts(alertLine("1.1", 12))
	sealed := func(s service.Status) bool {
		return slices.ContainsFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.SealedByUs && f.Of == "prod" })
	}
	r.until("the plan has ended", func(s service.Status) bool {
		return sealed(s) && !slices.ContainsFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.PlanRunning }) && s.Responses.Running == 0
	})
	for range 2 {
		code, said := r.statusSays()
		fault := r.hasFault(catalog.SealedByUs)
		golden.Check(t, "", golden.MaskTimes(fault.Text))
		_, s := r.status()
		mystery := slices.ContainsFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.VaultUnreachable && f.Of == "prod" })
		if code != exit.Failed || !strings.Contains(said, fault.Text) || !strings.Contains(said, "enrich texts sealed-by-us") || mystery {
			t.Errorf("exit code %d: %s", code, said)
		}
		must(t, r.cmd.Process.Kill())
		_ = r.cmd.Wait()
		r.cmd = r.startProcess()
	}
	r.vault.Seal(false)
	r.until("it is over", func(s service.Status) bool { return !sealed(s) })
	r.ends()
}

// A process that may open few files has hundreds of idle connections at its metrics. It is asked all the same, and
// still follows alerts.
func TestIdleConnectionsLeaveTheDaemonItsDescriptors(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.configure("metrics: {listen: \"unix:" + m.path("metrics") + "\"}")
	m.startProcess("sh", "-c", `ulimit -n 100 && exec "$0" "$@"`)
	for range 200 {
		conn, err := net.Dial("unix", m.path("metrics"))
		must(t, err)
		t.Cleanup(func() { conn.Close() })
	}
	if code, said := m.statusSays(); code != exit.Done {
		t.Errorf("exit code %d: %s", code, said)
	}
	if text := m.metrics(); !strings.Contains(text, "custom_vault_") {
		t.Errorf("the metrics are %q", text)
	}
	m.alerts(alertLine("1.1", 12))
	m.receives(1)
}
