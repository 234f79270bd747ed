package daemon_test

import (
	"os"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/exit"
)

// What the daemon knew, and by which rules it decided, is explained later, also when the rules are others.
func TestAnAlertIsExplainedAsTheDaemonSawIt(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.start()
	lines := alertLine("1792507940.1", 12) + alertLine("1792507940.2", 12)
	m.alerts(lines)
	m.receives(2)
	explained := func(want ...string) {
		t.Helper()
		code, said := m.quiet("explain", "1792507940.2")
		for _, text := range want {
			if code != exit.Done || !strings.Contains(said, text) {
				t.Errorf("exit code %d, without %q:\n%s", code, text, said)
			}
		}
	}
	explained("\nrules that matched:\n  notable (watch)\n      rule.level >= 8: true (rule.level is 12)\n", "\nseen ", "  seal\n      mode: ")
	if _, said := m.quiet("explain", "1792507940.2"); strings.Contains(said, "since") {
		t.Errorf("something is said to have changed:\n%s", said)
	}
	if code, said := m.quiet("explain", "--why-not", "seal", "1792507940.2"); code != exit.Done || !strings.Contains(said, "mode: the seal is not armed") {
		t.Errorf("exit code %d:\n%s", code, said)
	}

	// What the daemon has decided, a replay decides again.
	must(t, os.WriteFile(m.path("alerts"), []byte(lines), 0o600))
	if code, said := m.quiet("replay", "--as-set", m.path("alerts")); code != exit.Done || !strings.Contains(said, "the daemon had decided the same about 2 alerts, and something else about 0") {
		t.Errorf("exit code %d:\n%s", code, said)
	}
	if err := m.end(); err != nil {
		t.Error(err)
	}
	m.configure("decide: {rules: article}")
	explained("\nrules that matched:\n  notable (watch)\n", "the rules have changed since", "the configuration has changed since")
}

func TestARoutineAlertIsExplainedFromWazuhsFile(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.configure("publish: {what: notable}")
	m.start()
	m.alerts(alertLine("1792507940.1", 3) + alertLine("1792507940.2", 3) + alertLine("1792507940.3", 12))
	m.receives(2) // the first of the day, and the notable one
	code, said := m.quiet("explain", "--json", "1792507940.2")
	if code != exit.Done || gjson.Get(said, "alert_id").Str != "1792507940.2" || gjson.Get(said, "decision.action").Str != "record" ||
		!strings.Contains(gjson.Get(said, "notes.0").Str, "alerts.json and the 1 alert before it") {
		t.Errorf("exit code %d:\n%s", code, said)
	}
	if code, said := m.quiet("explain", "1792507940.4"); code != exit.Unknown {
		t.Errorf("exit code %d:\n%s", code, said)
	}
}
