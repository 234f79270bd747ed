package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"custom-vault/internal/platform/exit"

	"github.com/tidwall/gjson"

	"custom-vault/test/golden"
)

// An event that somebody has silenced comes all the same, says so, and calls nobody. A restart forgets no silence.
func TestWhatIsSilencedComesQuietly(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.configure(fmt.Sprintf("access: {people: [{user: %q, may: [silence]}]}", fmt.Sprint(os.Getuid())))
	m.start()
	comes := func(id string) gjson.Result {
		t.Helper()
		m.alerts(alertLine(id, 10))
		return m.event("enriched", func(e gjson.Result) bool { return e.Get("alert_id").String() == id })
	}
	if e := comes("1.1"); e.Get("level").Int() != 10 || e.Get("silence").Exists() {
		t.Errorf("before: %s", e)
	}
	for _, c := range []struct {
		code int
		args []string
	}{
		{exit.Held, []string{"--why", "x"}}, {exit.Held, []string{"--why", " ", "--subject", "a"}}, {exit.Held, []string{"--why", "x", "--rule", "nothing"}},
		{exit.Held, []string{"--why", "x", "--subject", "a", "--cluster", "none"}}, {exit.Held, []string{"--why", "x", "--subject", "a", "--until", "31d"}},
	} {
		if code, said := m.quiet(append([]string{"silence", "add"}, c.args...)...); code != c.code {
			t.Errorf("%q ends with %d: %s", c.args, code, said)
		}
	}
	id := gjson.Get(m.prints("silence", "add", "--json", "--subject", "accessor:acc-1", "--why", "the \x1b[31mbackup"), "0.id").String()
	must(t, m.end())
	m.start()
	silenced := comes("1.2")
	if silenced.Get("level").Int() != 3 || silenced.Get("silence.id").String() != id {
		t.Errorf("silenced: %s", silenced)
	}
	golden.Check(t, "silenced", strings.ReplaceAll(withoutUser(t, silenced.Get("sentence").String()), id, "ID"))
	for _, args := range [][]string{{"silence", "list"}, {"incident", "show", "last"}, {"ledger", "show"}} {
		if text := m.prints(args...); !strings.Contains(text, id) || strings.Contains(text, "\x1b") {
			t.Errorf("enrich %q says %q", args, text)
		}
	}
	m.prints("silence", "remove", id)
	if code, said := m.quiet("silence", "remove", id); code != exit.Unknown {
		t.Errorf("removed twice: %d, %s", code, said)
	}
	if e := comes("1.3"); e.Get("level").Int() != 10 || e.Get("silence").Exists() {
		t.Errorf("afterwards: %s", e)
	}
}
