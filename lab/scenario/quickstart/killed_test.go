package quickstart

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/testbed/phrase"
)

var (
	kills     = flag.Int("kills", 0, "how often enrich setup is killed at a random moment")
	workerToo = flag.Bool("worker", false, "these kills hit the worker, too")
)

// fresh finds what differs in each run: tokens, keys, passwords and ids.
var fresh = regexp.MustCompile(`[\w+/=.!-]{16,}`)

// files are the manager's settings and secrets.
func (d *day) files() string {
	var out strings.Builder
	for _, root := range []string{filepath.Join(d.home(), "etc"), filepath.Dir(d.config())} {
		_ = filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
			if err == nil && !strings.HasSuffix(path, ".xml") { // the worker may be renaming it
				text, _ := os.ReadFile(path) // a folder has none
				if strings.HasPrefix(info.Name(), "order.") {
					text = fmt.Append(nil, len(text) > 0)
				}
				fmt.Fprintf(&out, "%s %s %s\n", path, info.Mode(), fresh.ReplaceAll(text, []byte("?")))
			}
			return nil
		})
	}
	return out.String()
}

// inVault is what setup can add to Vault.
func (d *day) inVault(t *testing.T) string {
	t.Helper()
	names := func(path string) []string { return slices.Sorted(maps.Keys(d.get(t, path).Map())) }
	return fmt.Sprint(names("sys/audit"), names("sys/auth"), d.get(t, "sys/policy").Get("keys"), d.get(t, "auth/token/accessors?list=true").Get("keys.#"))
}

// blow says when SIGKILL comes, and whom it hits.
type blow struct {
	line   string        // that setup has printed
	after  time.Duration // that line
	group  bool
	worker bool
	hangUp bool // nobody reads the output any more
}

// kill runs a command and kills it. It returns the files as they are at that moment, and waits for the worker's end.
func (d *day) kill(t *testing.T, command []string, b blow) (files string, killed bool) {
	t.Helper()
	out, stdout, err := os.Pipe()
	must(t, err)
	defer out.Close()
	ended, stderr, err := os.Pipe()
	must(t, err)
	defer ended.Close()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env, cmd.SysProcAttr = stdout, stderr, []string{"PATH=" + os.Getenv("PATH")}, &syscall.SysProcAttr{Setpgid: true}
	must(t, cmd.Start())
	stdout.Close()
	stderr.Close()
	for lines := bufio.NewScanner(out); b.line != "" && !strings.Contains(lines.Text(), b.line); {
		if !lines.Scan() {
			t.Fatalf("setup does not say %q", b.line)
		}
	}
	time.Sleep(b.after)
	pid := cmd.Process.Pid
	if b.worker {
		_ = exec.Command("pkill", "-KILL", "-P", fmt.Sprint(pid)).Run() // it may not be there
	}
	if b.group {
		pid = -pid
	}
	_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
	if b.hangUp {
		out.Close()
	}
	killed, files = cmd.Wait() != nil, d.files()
	_, _ = io.Copy(io.Discard, out) // it may be closed
	_, err = io.Copy(io.Discard, ended)
	must(t, err)
	return files, killed
}

// trial knows the old and the new state of an installation.
type trial struct {
	*day
	stateOf map[string]string // by the files
	vaultIn map[string]string // by the state
	whole   time.Duration     // a run
	seen    map[string]int
}

func newTrial(t *testing.T, answers string) *trial {
	t.Helper()
	d := installed(t, (*day).startVault)
	d.more = answers
	must(t, d.answers())
	r := &trial{day: d, stateOf: map[string]string{d.files(): "old"}, vaultIn: map[string]string{"old": d.inVault(t)}, seen: make(map[string]int)}
	began := time.Now()
	d.says(t, d.setup())
	r.whole = time.Since(began)
	r.stateOf[d.files()], r.vaultIn["new"] = "new", d.inVault(t)
	d.says(t, d.setup("--undo"))
	return r
}

// namesState reports whether a run of setup says that it has found the files in a state.
func namesState(output, state string) bool {
	phrases := map[string][]string{
		"old": {"setup-old", "setup-first-run"},
		"new": {"setup-new", "setup-no-change"},
		"":    {"setup-mixed"},
	}
	if state == "new" && strings.HasPrefix(output, phrase.Text("setup-undone")) {
		return true
	}
	return slices.ContainsFunc(phrases[state], func(name string) bool { return strings.Contains(output, phrase.Text(name)) })
}

// play kills a command, looks at what it has left, and runs it again, which has to lead to the state want.
func (r *trial) play(t *testing.T, command []string, b blow, want string) {
	t.Helper()
	files, killed := r.kill(t, command, b)
	state := r.stateOf[r.files()]
	if killed {
		r.seen["kills"]++
		r.seen[fmt.Sprintf("towards %s: %q at once, %q in the end", want, r.stateOf[files], state)]++
	}
	if !b.worker && r.inVault(t) != r.vaultIn[state] {
		t.Fatalf("%+v: Vault has %s, and the files are %q:\n%s", b, r.inVault(t), state, r.files())
	}
	if !b.worker && state == "old" {
		r.undone(t) // also at the Wazuh API
	}
	said, err := r.run(t.Context(), command...)
	if b.worker && err != nil && strings.Contains(err.Error(), "vault operator step-down") {
		r.seen["half an audit device"]++
		must(t, r.vault.Restart(t.Context()))
		must(t, r.vault.Unseal(t.Context()))
		_, err = r.run(t.Context(), command...)
	} else if !namesState(said, state) {
		t.Errorf("%+v: the state is %q, and the next run says\n%s", b, state, said)
	}
	must(t, err)
	if r.stateOf[r.files()] != want {
		t.Fatalf("%+v, and run again: the files are not %s:\n%s", b, want, r.files())
	}
	if want == "new" {
		r.changesNothing(t, command) // so tokens and password work
	}
}

// A killed setup leaves files, Vault and the Wazuh API all old or all new.
func TestKilledInEachPhase(t *testing.T) {
	r := newTrial(t, "")
	for _, b := range []blow{
		{line: "done: Vault policy wazuh-seal", group: true}, // the audit device is next
		{line: "done: Vault audit device", hangUp: true},
		{line: "done: user"},
		{line: "done: /", group: true, hangUp: true},
	} {
		r.play(t, r.setup(), b, "new")
		r.says(t, r.setup("--undo"))
	}
}

func TestKilledAtRandom(t *testing.T) {
	if *kills == 0 {
		t.Skip("it runs with -kills N")
	}
	for _, answers := range []string{"approle: false", "approle: true"} {
		r := newTrial(t, answers)
		random := func() blow {
			return blow{after: rand.N(r.whole), group: rand.N(2) == 0, hangUp: rand.N(2) == 0, worker: *workerToo}
		}
		for 2*r.seen["kills"] < *kills {
			r.play(t, r.setup(), random(), "new")
			r.play(t, r.setup("--undo"), random(), "old")
			r.undone(t)
		}
		for _, what := range slices.Sorted(maps.Keys(r.seen)) {
			t.Logf("%s: %4d %s", answers, r.seen[what], what)
		}
	}
}
