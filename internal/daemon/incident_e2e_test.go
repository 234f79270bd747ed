package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/keptstory"
)

// What a person says of an incident is an event, stands in the ledger, and is shown with the incident.
func TestAnIncidentIsClosed(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	alerts, err := keptstory.Read("../../internal/pipeline/replay/testdata/stolen-approle.json.gz")
	must(t, err)
	must(t, keptstory.Keep(t.Context(), m.path("state"), alerts, "../../internal/daemon/casefile/testdata/rules.yml"))
	m.configure(fmt.Sprintf("access: {people: [{user: %q, may: [close]}]}", fmt.Sprint(os.Getuid())))
	m.moveStore()
	m.start()
	id := strings.Fields(strings.Split(m.prints("incident", "list"), "\n")[1])[2]
	for _, c := range []struct {
		code int
		args []string
	}{
		{exit.Usage, []string{id, "--verdict", "maybe", "--why", "x"}}, {exit.Usage, []string{id, "--verdict", "false"}},
		{exit.Held, []string{id, "--verdict", "false", "--why", " "}}, {exit.Unknown, []string{"inc-none", "--verdict", "false", "--why", "x"}},
		{exit.Done, []string{id[:8], "--verdict", "false", "--why", "a test of the \x1b[31mbackup"}},
	} {
		if code, said := m.quiet(append([]string{"incident", "close"}, c.args...)...); code != c.code {
			t.Errorf("%q ends with %d: %s", c.args, code, said)
		}
	}
	closed := m.event("closed", func(gjson.Result) bool { return true })
	if closed.Get("incident").String() != id || !strings.Contains(closed.Get("sentence").String(), incident.Verdict("false").Means()) {
		t.Errorf("the event says %s", closed)
	}
	for _, args := range [][]string{{"incident", "show", id}, {"ledger", "show", "--incident", id}} {
		if text := m.prints(args...); !strings.Contains(strings.Join(strings.Fields(text), " "), "a test of the") {
			t.Errorf("enrich %q does not show it: %s", args, text)
		}
	}
	if text := m.prints("ledger", "show", "--json", "--incident", id); !strings.Contains(text, `"happened":"2026-10-20T14:45:00.247Z"`) {
		t.Errorf("the ledger does not say when it began: %s", text)
	}
	if text := m.prints("incident", "list", "--open"); strings.Contains(text, id) {
		t.Errorf("it is still open: %s", text)
	}
}

// prints runs a command that must end well.
func (m *machine) prints(args ...string) string {
	m.t.Helper()
	code, text := m.quiet(args...)
	if code != exit.Done {
		m.t.Fatalf("enrich %q ends with %d: %s", args, code, text)
	}
	return text
}
