package daemon_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Root can read every file. It has to find what the daemon cannot read.
func TestRootChecksWithTheRightsOfTheDaemon(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can give files to another user")
	}
	const daemon = 64321 // nobody has that id
	r := newReloading(t)
	must(t, os.Chmod(r.dir, 0o755))
	check := func(says string, good bool) {
		t.Helper()
		said, err := exec.CommandContext(t.Context(), "enrich", "-c", r.path("config.yml"), "config", "check").CombinedOutput()
		if (err == nil) != good || !strings.Contains(string(said), says) {
			t.Errorf("%v, want %q: %s", err, says, said)
		}
	}
	must(t, os.Chmod(r.path("config.yml"), 0o644))
	check("is good", true) // all is root's
	must(t, os.Chown(r.path("state"), daemon, daemon))
	check("let user id 64321 read it", false)
	for _, name := range []string{"token", "password", "secret-id"} {
		must(t, os.Chown(r.path(name), daemon, daemon))
	}
	check("is good", true)
	must(t, os.Chmod(r.path("config.yml"), 0o640))
	check("the daemon's user cannot read the configuration", true)
}
