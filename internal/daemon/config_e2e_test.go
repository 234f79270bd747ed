package daemon_test

import (
	"os"
	"os/exec"
	"testing"

	"custom-vault/test/golden"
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
	check := func(label string, good bool) {
		t.Helper()
		said, err := exec.CommandContext(t.Context(), "enrich", "-c", r.path("config.yml"), "config", "check").CombinedOutput()
		if (err == nil) != good {
			t.Errorf("%s: %v: %s", label, err, said)
		}
		golden.Check(t, label, withoutExcerpts(string(said)))
	}
	must(t, os.Chmod(r.path("config.yml"), 0o644))
	check("all is root's", true)
	must(t, os.Chown(r.path("state"), daemon, daemon))
	check("the secrets are root's", false)
	for _, name := range []string{"token", "password", "secret-id"} {
		must(t, os.Chown(r.path(name), daemon, daemon))
	}
	check("the secrets are the daemon's", true)
	must(t, os.Chmod(r.path("config.yml"), 0o640))
	check("only root reads the configuration", true)
}
