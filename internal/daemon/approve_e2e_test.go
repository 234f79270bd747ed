package daemon_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// newAsking is a daemon that asks people before it seals. The user of this test may answer; orders counts what the
// Wazuh API was asked to do, and Vault is sealed by it.
func newAsking(t *testing.T) (r *reloading, orders *atomic.Int32) {
	t.Helper()
	r, orders = newReloading(t), new(atomic.Int32)
	r.vault.Always("/active-response", func(w http.ResponseWriter, _ *http.Request) {
		orders.Add(1)
		r.vault.Seal(true)
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"data":{"affected_items":["001"],"failed_items":[]},"error":0}`)
	})
	r.changes("seal: observe", "seal: approve", "log: {", fmt.Sprintf("access: {people: [{user: %q, may: [halt, resume, silence], approve: seal}]}\nlog: {", fmt.Sprint(os.Getuid())))
	return r, orders
}

// asked waits for the question, and returns the id of the approval.
func (m *machine) asked() string {
	m.t.Helper()
	return m.event("approval", func(e gjson.Result) bool { return e.Get("approval.state").String() == "waiting" }).Get("approval.id").String()
}

// process runs a command as a process of its own.
func (m *machine) process(args ...string) (code int, said string) {
	cmd := exec.CommandContext(m.t.Context(), "enrich", append([]string{"-c", m.path("config.yml")}, args...)...)
	text, err := cmd.CombinedOutput()
	if exit := (*exec.ExitError)(nil); err != nil && !errors.As(err, &exit) {
		m.t.Error(err)
	}
	return cmd.ProcessState.ExitCode(), string(text)
}

// The daemon asks, is restarted while it waits, and seals when a person approves.
func TestVaultIsSealedWhenAPersonApproves(t *testing.T) {
	t.Parallel()
	r, orders := newAsking(t)
	r.cmd = r.startProcess()
	r.alerts(alertLine("1.1", 12))
	id := r.asked()
	must(t, r.cmd.Process.Kill())
	_ = r.cmd.Wait()
	r.cmd = r.startProcess()
	if code, said := r.quiet("approvals"); code != exit.Done || !strings.Contains(said, id) || !strings.Contains(said, "vault-1: agent 001") || !strings.Contains(said, "enrich approve "+id) {
		t.Errorf("exit code %d: %s", code, said)
	}
	r.hasFault("approval-waiting")
	for args, want := range map[string]int{"approve apr-0": exit.Unknown, "deny " + id: exit.Usage, "approve": exit.Usage} {
		if code, said := r.quiet(strings.Fields(args)...); code != want {
			t.Errorf("enrich %s ends with %d, want %d: %s", args, code, want, said)
		}
	}
	if n := orders.Load(); n > 0 {
		t.Fatalf("%d orders before anybody has approved it", n)
	}
	if code, said := r.quiet("approve", id, "--why", "I see it, too", "--json"); code != exit.Done || gjson.Get(said, "state").String() != "approved" {
		t.Fatalf("exit code %d: %s", code, said)
	}
	golden.Check(t, "ordered by", withoutUser(t, r.responded("sealed").Get("response.ordered_by").String()))
	if code, said := r.quiet("approve", id); code != exit.Held || orders.Load() != 1 {
		t.Errorf("a second time: exit code %d, %d orders: %s", code, orders.Load(), said)
	}
	r.ends()
}

// Twenty processes approve, deny, halt, resume, silence and read at once. One answer is taken.
func TestOneAnswerIsTakenOfManyProcesses(t *testing.T) {
	t.Parallel()
	r, orders := newAsking(t)
	r.cmd = r.startProcess()
	r.alerts(alertLine("1.1", 12))
	id := r.asked()
	var all sync.WaitGroup
	taken := make(chan string, 20)
	for i := range cap(taken) {
		args := [][]string{{"approve", id}, {"deny", id, "--why", "no"}, {"approvals"}, {"halt"}, {"resume"}, {"silence", "add", "--subject", "svc", "--why", "x"}}[i%6]
		all.Go(func() {
			code, said := r.process(args...)
			answers := args[0] == "approve" || args[0] == "deny"
			switch {
			case answers && code == exit.Done:
				taken <- args[0]
			case answers && code != exit.Held, !answers && code != exit.Done:
				t.Errorf("enrich %q ends with %d: %s", args, code, said)
			}
		})
	}
	all.Wait()
	if len(taken) != 1 {
		t.Fatalf("%d answers were taken", len(taken))
	}
	want := map[string]string{"approve": "approved", "deny": "denied"}[<-taken]
	r.event("approval", func(e gjson.Result) bool {
		if state := e.Get("approval.state").String(); state != want && state != "waiting" {
			t.Errorf("told that it is %s, and it was %s", state, want)
		}
		return e.Get("approval.state").String() == want
	})
	if want == "denied" && orders.Load() > 0 {
		t.Error("denied, and orders left")
	}
	r.ends()
}

// Each person counts once, whichever users he becomes. Who may answer changes with a reload.
func TestTwoPeopleApproveAndOneIsNotTwo(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can be several people")
	}
	r, orders := newAsking(t)
	people := func(access string) {
		r.changes("seal: observe", "seal: approve", "log: {", "access: {"+access+"}\nlog: {")
	}
	people(`approvers: {seal: 2}`)
	r.cmd = r.startProcess()
	r.alerts(alertLine("1.1", 12))
	id := r.asked()
	approve := func(login string) (code int, said string) {
		become := "exec"
		if login != "" {
			become = "echo " + login + " > /proc/self/loginuid && exec"
		}
		cmd := exec.CommandContext(t.Context(), "sh", "-c", become+` enrich -c "$0" approve "$1"`, r.path("config.yml"), id)
		text, _ := cmd.CombinedOutput()
		return cmd.ProcessState.ExitCode(), string(text)
	}
	if code, said := approve("64341"); strings.Contains(said, "loginuid") && code != exit.Done {
		t.Skipf("this kernel knows no logins: %s", said)
	}
	for _, c := range []struct {
		login string
		want  int
	}{{"64341", exit.NotPermitted}, {"", exit.NotPermitted}, {"64342", exit.Done}, {"64343", exit.Held}} {
		if n := orders.Load(); c.want == exit.NotPermitted && n > 0 {
			t.Errorf("%d orders for one person", n)
		}
		if code, said := approve(c.login); code != c.want {
			t.Errorf("login %q: exit code %d, want %d: %s", c.login, code, c.want, said)
		}
	}
	r.responded("sealed")
	r.ends()
}

// Whoever may not is told so, and nothing is done for him.
func TestOthersMayOnlyWhatIsWritten(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can be several users")
	}
	const bob, oncall, stranger = 64331, 64332, 64333 // nobody has these ids
	r, _ := newAsking(t)
	r.changes("seal: observe", "seal: approve", "log: {", fmt.Sprintf("access: {people: [{group: %q, may: [halt], approve: seal}]}\nlog: {", fmt.Sprint(oncall)))
	r.cmd = r.startProcess()
	r.alerts(alertLine("1.1", 12))
	id := r.asked()
	must(t, os.Chmod(r.dir, 0o755))
	built, err := exec.LookPath("enrich") // in a folder that is root's alone
	must(t, err)
	program, err := os.ReadFile(built)
	must(t, err)
	r.writes("enrich", string(program), 0o755)
	for _, c := range []struct {
		uid, group uint32
		args       string
		want       int
	}{
		{stranger, stranger, "status", exit.NotPermitted},
		{stranger, stranger, "approve " + id, exit.NotPermitted},
		{stranger, oncall, "halt", exit.Done},
		{bob, oncall, "resume", exit.NotPermitted},
		{bob, stranger, "approvals", exit.NotPermitted},
		{bob, oncall, "approvals", exit.Done},
		{bob, oncall, "deny " + id + " --why no", exit.Done},
		{stranger, oncall, "approve " + id, exit.Held},
	} {
		cmd := exec.CommandContext(t.Context(), r.path("enrich"), append(strings.Fields(c.args), "--socket", r.path("control"))...)
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: c.uid, Gid: c.group}}
		said, _ := cmd.CombinedOutput()
		if code := cmd.ProcessState.ExitCode(); code != c.want {
			t.Errorf("user %d of group %d: enrich %s ends with %d, want %d: %s", c.uid, c.group, c.args, code, c.want, said)
		}
	}
	r.changes("seal: observe", "seal: approve", "log: {", fmt.Sprintf("access: {people: [{user: %q, may: [resume]}]}\nlog: {", fmt.Sprint(stranger)))
	r.signals(syscall.SIGHUP)
	r.says(catalog.LogReloaded)
	for uid, want := range map[uint32]int{bob: exit.NotPermitted, stranger: exit.Done} {
		cmd := exec.CommandContext(t.Context(), r.path("enrich"), "approvals", "--socket", r.path("control"))
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: oncall}}
		if said, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != want {
			t.Errorf("after the reload user %d ends with %d, want %d: %s", uid, cmd.ProcessState.ExitCode(), want, said)
		}
	}
	r.until("it is halted", func(s service.Status) bool { return s.Halted })
	golden.Check(t, "root resumes", golden.MaskTimes(r.enrich(exit.Done, "resume")))
	r.until("it is not halted", func(s service.Status) bool { return !s.Halted })
	r.ends()
}
