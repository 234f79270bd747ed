package daemon_test

import (
	"bytes"
	"database/sql"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/exit"

	"github.com/tidwall/gjson"

	"custom-vault/test/golden"
)

// enrich runs a command on the machine, and holds its exit code.
func (m *machine) enrich(code int, args ...string) string {
	m.t.Helper()
	var out, said bytes.Buffer
	if got := run(m.t.Context(), append([]string{"-c", m.path("config.yml")}, args...), nil, &out, &said); got != code {
		m.t.Errorf("enrich %s: exit code %d, want %d\n%s%s", strings.Join(args, " "), got, code, &out, &said)
	}
	return out.String()
}

// kinds are those of the ledger's entries.
func (m *machine) kinds() (kinds []string) {
	m.t.Helper()
	for _, line := range regexp.MustCompile(`(?m)^\d+  \S+  (\w+)`).FindAllStringSubmatch(m.enrich(exit.Done, "ledger", "show"), -1) {
		kinds = append(kinds, line[1])
	}
	return kinds
}

// A daemon seals a cluster, is halted and goes on. The ledger has all of it, and its heads, which went out as events,
// show later that somebody has cut it.
func TestADayInTheLedger(t *testing.T) {
	t.Parallel()
	p := newPast(t)
	heads := p.path("heads.json")
	head := func(kind string) { // waits for the one behind an entry, and keeps all as Wazuh does
		t.Helper()
		p.untilEvent("with the head of the ledger behind "+kind, func(e gjson.Result) bool {
			if !ofKind("ledger")(e) {
				return false
			}
			p.append("heads.json", fmt.Sprintf(`{"timestamp":%q,"id":"1.9","rule":{"id":"100657","groups":["vault_enriched"]},"location":"custom-vault","data":{"integration":"custom-vault","custom_vault":%s}}`+"\n",
				time.Now().Format("2006-01-02T15:04:05.000-0700"), e.Raw))
			kinds := p.kinds()
			return int(e.Get("ledger.size").Int()) == len(kinds) && kinds[len(kinds)-1] == kind
		})
	}
	p.start()
	p.until("with the modes in the ledger", func(service.Status) bool { return slices.Contains(p.kinds(), "armed") })
	p.alerts(alertLine("1.1", 12))
	head("proved")
	p.rests()
	for _, file := range []string{"halt", "state/halt"} {
		must(t, os.WriteFile(p.path(file), []byte("exercise\n"), 0o600))
		head("halted")
		must(t, os.Remove(p.path(file)))
		head("resumed")
		golden.CheckLines(t, file, p.enrich(exit.Done, "ledger", "show"), p.path(file)+" ")
	}
	must(t, p.end())

	kinds := p.kinds()
	if got := strings.Join(kinds, " "); !regexp.MustCompile(`^began configured armed decided planned (sent )+proved( halted resumed){2}$`).MatchString(got) {
		t.Errorf("the ledger has: %s", got)
	}
	covered := regexp.MustCompile(fmt.Sprintf(`(?m)^heads .* %d entries`, len(kinds)))
	if got := p.enrich(exit.Done, "ledger", "verify", "--anchors", heads); !covered.MatchString(got) {
		t.Errorf("verify says:\n%s", got)
	}
	must(t, os.WriteFile(p.path("head"), []byte(p.enrich(exit.Done, "ledger", "head")), 0o600))

	incident := regexp.MustCompile(`inc-\w+`).FindString(p.enrich(exit.Done, "ledger", "show"))
	if got := p.enrich(exit.Done, "ledger", "show", "--incident", incident, "--json"); strings.Contains(got, `"kind":"began"`) || !strings.Contains(got, `"kind":"proved"`) {
		t.Errorf("about %s the ledger says:\n%s", incident, got)
	}

	db, err := sql.Open("sqlite", p.path("state/state.db"))
	must(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), `DELETE FROM ledger WHERE kind IN ('halted', 'resumed')`)
	must(t, err)
	p.enrich(exit.Done, "ledger", "verify")
	for _, file := range []string{heads, p.path("head")} {
		got := p.enrich(exit.Failed, "ledger", "verify", "--json", "--anchors", file)
		if gjson.Get(got, "problems.#.fault").Raw != `["cut"]` {
			t.Errorf("verify says:\n%s", got)
		}
	}
}
