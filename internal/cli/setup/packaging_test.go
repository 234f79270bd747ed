package setup

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// runScript runs a script of the packages with its absolute paths below root, and without a change of user.
func runScript(t *testing.T, root, role, name string) {
	t.Helper()
	text, err := os.ReadFile("../../../packaging/" + name)
	must(t, err)
	script := regexp.MustCompile(`([ =])/(var|etc|run|usr)/`).ReplaceAllString(string(text), "${1}"+root+"/${2}/")
	const stubs = "getent() { false; }; setpriv() { shift 5; \"$@\"; }\n" +
		"install() { case $* in *custom-vault*) ;; *) command install \"$@\" ;; esac; }; mv() { :; }\n" // make test-packages checks the hook
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", "role="+role+"; "+stubs+script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", name, err, out)
	}
}

func TestThePackageEnlargesLogcollectorsQueue(t *testing.T) {
	t.Parallel()
	for before, want := range map[string]string{
		"": "100000", "# local\n": "100000", "logcollector.queue_size=2048\n": "100000", "logcollector.queue_size=220000\n": "220000",
	} {
		root := t.TempDir()
		options := filepath.Join(root, "var/ossec/etc/local_internal_options.conf")
		must(t, os.MkdirAll(filepath.Dir(options), 0o700))
		must(t, os.WriteFile(options, []byte(before), 0o600))
		runScript(t, root, "agent", "scripts/after.sh")
		runScript(t, root, "agent", "scripts/after.sh") // an upgrade
		text, err := os.ReadFile(options)
		if _, first, _ := strings.Cut(string(text), "queue_size="); err != nil || !strings.HasPrefix(first, want+"\n") {
			t.Errorf("%q became %q, %v", before, text, err)
		}
		if strings.Count(string(text), "\nlogcollector.vcheck_files=2\n") != 1 {
			t.Errorf("%q does not look for a rotated log every 2 s", text)
		}
		runScript(t, root, "agent", "purge.sh")
		if text, err = os.ReadFile(options); err != nil || string(text) != before {
			t.Errorf("after the purge %q is %q, %v", before, text, err)
		}
	}
}

func TestTheDaemonMayWriteItsLogAndNotCommandAgents(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	log := filepath.Join(root, "var/ossec/logs/integrations.log")
	must(t, os.MkdirAll(filepath.Dir(log), 0o700))
	must(t, os.MkdirAll(filepath.Join(root, "var/ossec/queue/custom-vault"), 0o700))
	must(t, os.WriteFile(log, nil, 0o640))
	runScript(t, root, "manager", "scripts/after.sh")
	if info, err := os.Stat(log); err != nil || info.Mode()&0o020 == 0 {
		t.Errorf("the group may not write integrations.log: %v", err)
	}
	if unit, err := os.ReadFile("../../../packaging/custom-vault.service"); !strings.Contains(string(unit), "\nInaccessiblePaths=-/var/ossec/queue/alerts\n") {
		t.Errorf("the unit does not hide queue/alerts/ar: %v", err)
	}
}

func TestAPurgeRestoresTheModeOfWazuhsLog(t *testing.T) {
	t.Parallel()
	for _, mode := range []os.FileMode{0o600, 0o640, 0o660} {
		root := t.TempDir()
		log := filepath.Join(root, "var/ossec/logs/integrations.log")
		must(t, os.MkdirAll(filepath.Dir(log), 0o700))
		must(t, os.MkdirAll(filepath.Join(root, "var/ossec/queue/custom-vault"), 0o700))
		must(t, os.WriteFile(log, nil, mode))
		must(t, os.Chmod(log, mode))
		runScript(t, root, "manager", "scripts/after.sh")
		runScript(t, root, "manager", "scripts/after.sh") // an upgrade
		runScript(t, root, "manager", "purge.sh")
		info, err := os.Stat(log)
		must(t, err)
		if info.Mode() != mode {
			t.Errorf("mode %v became %v", mode, info.Mode())
		}
	}
}
