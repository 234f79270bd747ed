package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"custom-vault/lab/scenario/site"
)

// oldProgram builds a command as it was at a commit. The test is skipped in a checkout without that history.
func oldProgram(t *testing.T, commit, command string) []byte {
	t.Helper()
	if exec.CommandContext(t.Context(), "git", "-C", repository(t), "cat-file", "-e", commit+"^{commit}").Run() != nil {
		t.Skipf("this checkout does not have commit %s", commit)
	}
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "bash", "-ec",
		`git -C "$0" archive "$1" go.mod go.sum cmd internal ossec-snippets packaging | tar -x; go build -trimpath -o old "./cmd/$2"`,
		repository(t), commit, command)
	build.Dir, build.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s of %s: %v\n%s", command, commit, err, out)
	}
	program, err := os.ReadFile(filepath.Join(dir, "old"))
	must(t, err)
	return program
}

func replaceProgram(t *testing.T, path string, program []byte) {
	t.Helper()
	must(t, os.WriteFile(path+".new", program, 0o750))
	must(t, os.Rename(path+".new", path))
}

// The vault-seal of 9a2badf ignores all arguments but the plan, and seals.
func TestOldVersionNeverTakesARollCallForASeal(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it builds an old program, and waits for a roll call and a drill")
	}
	old := oldProgram(t, "9a2badf6", "vault-seal")
	s := install(t, site.Config{}, "armed")
	must(t, s.Configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"check_every": "10s"}}}))
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.alerted(t, ruleInfo, "roll call")
	replaceProgram(t, s.program("vault-seal.installed"), old)
	s.configureSealer(t, "unsigned: refuse\ncluster: "+site.Cluster+"\n", "") // keys that it does not know
	s.configureSealer(t, "order_keys:", "# order_keys:")
	s.responded(t, "unready") // the drill that follows an unanswered roll call
	wantText(t, s.enrich(t, failed, "status"), "agent-mute")
	s.wantSealed(t, false)
	s.seal(t, 0) // so the old program was able to seal all the time
	s.wantSealed(t, true)
}

func TestOldVersionOfTheAgentServesANewManager(t *testing.T) {
	t.Parallel()
	old := oldProgram(t, "1385fcef", "vault-seal")
	s := install(t, site.Config{}, "armed")
	replaceProgram(t, s.program("vault-seal.installed"), old)
	must(t, os.Remove(s.program("vault-seal-drill")))
	must(t, s.Configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"drill_command": "!vault-seal"}}}))
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.wantSealed(t, false)
	s.seal(t, 0)
	s.wantSealed(t, true)
}

func TestOldVersionOfTheManagerCommandsANewAgent(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it builds an old daemon")
	}
	old := oldProgram(t, "1385fcef", "enrich")
	s := install(t, site.Config{}, "armed")
	replaceProgram(t, s.Enrich(), old)
	must(t, s.Daemon.Start(t.Context()))
	s.enrich(t, 0, "drill", "--yes")
	s.wantSealed(t, false)
	s.seal(t, 0)
	s.wantSealed(t, true)
}
