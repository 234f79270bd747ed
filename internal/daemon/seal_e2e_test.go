package daemon_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

// allow gives the user who runs the test some rights.
func (m *machine) allow(rights string) {
	m.t.Helper()
	m.append("config.yml", fmt.Sprintf("access: {people: [{user: %q, may: [%s]}]}\n", fmt.Sprint(os.Getuid()), rights))
}

// A person seals a cluster in which nothing is armed. Whoever may not, does not, and neither does anybody after enrich
// halt.
func TestAPersonSealsByHand(t *testing.T) {
	t.Parallel()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	api := newWazuhAPI(t, func(string) string { node.Seal(true); return orderSent })
	m := newMachine(t)
	m.arm(api, "observe", node)
	m.allow("seal, halt, resume")
	m.start()
	for _, c := range []struct {
		code int
		args []string
	}{
		{exit.Held, nil},
		{exit.Held, []string{"--yes", "--cluster", "c2"}},
		{exit.Done, []string{"--dry-run"}},
	} {
		code, said := m.process(append([]string{"seal", "--reason", "a stolen token"}, c.args...)...)
		if code != c.code {
			t.Errorf("%q ends with %d: %s", c.args, code, said)
		}
		golden.Check(t, fmt.Sprint(c.args), golden.MaskTimes(said))
	}
	m.prints("halt")
	if code, said := m.quiet("seal", "--reason", "a stolen token", "--yes"); code != exit.Held ||
		!strings.Contains(said, escalation.ReasonHalted) {
		t.Errorf("halted: %d, %s", code, said)
	}
	m.prints("resume")
	if n := api.count(); n != 0 {
		t.Fatalf("%d orders before anybody has said yes", n)
	}
	said := m.prints("seal", "--reason", "a stolen \x1b[31mtoken", "--yes", "--json")
	if s := gjson.Parse(said); s.Get("state").String() != "closed" || s.Get("nodes.0.state").String() != "sealed" || api.count() != 1 {
		t.Errorf("%d orders, %s", api.count(), said)
	}
	if e := m.responded("sealed"); !strings.Contains(e.Get("sentence").String(), ": a stolen") || strings.Contains(e.Raw, `\u001b`) {
		t.Errorf("told %s", e)
	}
	m.certified(gjson.Get(said, "plan").String())
	if text := m.prints("ledger", "show"); !strings.Contains(text, "c1: a stolen") {
		t.Errorf("the ledger says %s", text)
	}
	code, said := m.quiet("seal", "--reason", "again", "--yes")
	if code != exit.Done || api.count() != 1 {
		t.Errorf("sealed again: %d, %d orders, %s", code, api.count(), said)
	}
	golden.Check(t, "sealed again", withoutUser(t, said))
	must(t, m.end())
}

// The daemon does not run, and left another seal behind that only a daemon may carry out. What a person orders is done
// all the same, and the next daemon knows of it.
func TestAPersonSealsWhileTheDaemonDoesNotRun(t *testing.T) {
	t.Parallel()
	var nodes []*vaultfake.Server
	for range 2 {
		node, err := vaultfake.Start(vaultfake.Good, "t", "own")
		must(t, err)
		t.Cleanup(node.Close)
		nodes = append(nodes, node)
	}
	api := newWazuhAPI(t, func(string) string { nodes[0].Seal(true); return orderSent })
	m := newMachine(t)
	m.arm(api, "armed", nodes...)
	m.allow("seal")
	s, err := sqlite.Open(t.Context(), m.path("state"))
	must(t, err)
	waits := response.Intent{ID: "int-1", Cluster: "c2", Action: escalation.Seal, Severity: 14, Created: time.Now(), Detail: `{"decision":{"action":"seal","wanted":"seal"}}`}
	must(t, errors.Join(s.Commit(t.Context(), store.Commit{At: time.Now(), Intents: []response.Intent{waits.Summed()}}), s.Close()))

	code, said := m.quiet("seal", "--cluster", "c1", "--reason", "a stolen token", "--dry-run")
	if code != exit.Done || api.count() != 0 {
		t.Errorf("--dry-run ends with %d: %s", code, said)
	}
	golden.CheckLines(t, "dry run", said, "vault-1:")
	said = m.prints("seal", "--cluster", "c1", "--reason", "a stolen token", "--yes", "--json")
	if s := gjson.Parse(said); s.Get("state").String() != "closed" || s.Get("nodes.0.state").String() != "sealed" {
		t.Error(said)
	}
	if e := m.responded("sealed"); !strings.Contains(e.Get("sentence").String(), "a stolen token") {
		t.Errorf("told %s", e)
	}
	m.prints("incident", "certificate", gjson.Get(said, "plan").String())
	api.mu.Lock()
	orders := maps.Clone(api.orders)
	api.mu.Unlock()
	if len(orders) != 1 || orders["001"] != 1 {
		t.Errorf("orders were sent: %v", orders)
	}
	m.start()
	m.hasFault(catalog.SealedByUs)
	must(t, m.end())
}
