package testbed

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The commits of the releases.
const (
	Release010 = "1385fcef"
	Release020 = "b74f1de0"
)

// OldProgram builds a command as it was at a commit. It skips the test in a checkout without that history.
func OldProgram(t testing.TB, checkout, commit, command string) []byte {
	t.Helper()
	checkout, err := filepath.Abs(checkout)
	if err != nil {
		t.Fatal(err)
	}
	if exec.CommandContext(t.Context(), "git", "-C", checkout, "cat-file", "-e", commit+"^{commit}").Run() != nil {
		t.Skipf("this checkout does not have commit %s", commit)
	}
	dir := t.TempDir()
	build := exec.CommandContext(t.Context(), "bash", "-ec",
		`git -C "$0" archive "$1" go.mod go.sum cmd internal ossec-snippets packaging | tar -x; go build -trimpath -o old "./cmd/$2"`,
		checkout, commit, command)
	build.Dir, build.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s of %s: %v\n%s", command, commit, err, out)
	}
	program, err := os.ReadFile(filepath.Join(dir, "old"))
	if err != nil {
		t.Fatal(err)
	}
	return program
}
