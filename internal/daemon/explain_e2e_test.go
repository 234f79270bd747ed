package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// What the daemon knew, and by which rules it decided, is explained later, also when the rules are others.
func TestAnAlertIsExplainedAsTheDaemonSawIt(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.start()
	lines := alertLine("1792507940.1", 12) + alertLine("1792507940.2", 12)
	m.alerts(lines)
	m.receives(2)
	explain := func(args ...string) string {
		t.Helper()
		return m.enrich(exit.Done, append([]string{"explain", "1792507940.2"}, args...)...)
	}
	said := explain()
	for _, want := range []string{"  notable (watch)\n      rule.level >= 8: true ", "  seal\n      mode: "} {
		if !strings.Contains(said, want) {
			t.Errorf("without %q:\n%s", want, said)
		}
	}
	golden.CheckLines(t, "what was seen", said, " 2 ")
	if notes := gjson.Get(explain("--json"), "notes").Array(); len(notes) != 0 {
		t.Errorf("something is said to have changed: %v", notes)
	}
	golden.CheckLines(t, "why not seal", explain("--why-not", "seal"), "mode: ")

	// What the daemon has decided, a replay decides again.
	must(t, os.WriteFile(m.path("alerts"), []byte(lines), 0o600))
	golden.CheckLines(t, "replay", m.enrich(exit.Done, "replay", "--as-set", m.path("alerts")), " 0")
	if err := m.end(); err != nil {
		t.Error(err)
	}
	m.configure("decide: {rules: article}")
	said = explain()
	notes := gjson.Get(explain("--json"), "notes").Array()
	if len(notes) != 2 || !strings.Contains(said, "  notable (watch)\n") {
		t.Errorf("want the old rule, and a note each on the rules and the configuration:\n%s", said)
	}
	for i, note := range notes {
		golden.CheckLines(t, fmt.Sprint("note ", i), said, note.Str)
	}
}

func TestARoutineAlertIsExplainedFromWazuhsFile(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.configure("publish: {what: notable}")
	m.start()
	m.alerts(alertLine("1792507940.1", 3) + alertLine("1792507940.2", 3) + alertLine("1792507940.3", 12))
	m.receives(2) // the first of the day, and the notable one
	code, said := m.quiet("explain", "--json", "1792507940.2")
	if code != exit.Done || gjson.Get(said, "alert_id").Str != "1792507940.2" || gjson.Get(said, "decision.action").Str != "record" {
		t.Errorf("exit code %d:\n%s", code, said)
	}
	golden.CheckLines(t, "the note", gjson.Get(said, "notes.0").Str, "alerts.json")
	if code, said := m.quiet("explain", "1792507940.4"); code != exit.Unknown {
		t.Errorf("exit code %d:\n%s", code, said)
	}
}
