package daemon_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
	"custom-vault/test/postgrestest"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// twoManagers share a database, and are named a and b. None runs yet; the first to start leads.
func twoManagers(t *testing.T) (a, b *machine) {
	t.Helper()
	server := postgrestest.Start(t)
	database := server.Database()
	named := func(name string) *machine {
		m := newMachine(t)
		m.server, m.database, m.database.Manager = server, database, name
		m.configure("")
		return m
	}
	return named("a"), named("b")
}

// twoArmed can seal one node, for which they count the orders.
func twoArmed(t *testing.T, mode string) (a, b *machine, orders *atomic.Int32) {
	t.Helper()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	orders = new(atomic.Int32)
	api := newWazuhAPI(t, func(string) string { orders.Add(1); node.Seal(true); return orderSent })
	a, b = twoManagers(t)
	for _, m := range []*machine{a, b} {
		m.arm(api, mode, node)
		m.edit("store:", fmt.Sprintf("access: {people: [{user: \"%d\", may: [seal, halt, resume], approve: seal}]}\nstore:", os.Getuid()))
	}
	return a, b, orders
}

func (m *machine) edit(old, replacement string) {
	m.t.Helper()
	text, err := os.ReadFile(m.path("config.yml"))
	must(m.t, err)
	m.replace(strings.Replace(string(text), old, replacement, 1))
}

func (m *machine) awaits(what string, holds func(service.Status) bool) (s service.Status) {
	m.t.Helper()
	testbed.Until(m.t, what, func() bool {
		_, said := m.statusSays("--json")
		s = service.Status{}
		return json.Unmarshal([]byte(said), &s) == nil && holds(s)
	})
	return s
}

func leads(name string) func(service.Status) bool {
	return func(s service.Status) bool {
		return len(s.Sources) > 0 && slices.ContainsFunc(s.Managers, func(m service.Manager) bool { return m.Name == name && m.Leads })
	}
}

func has(code catalog.Code) func(service.Status) bool {
	return func(s service.Status) bool { return strings.Contains(codesOf(s.Faults), string(code)) }
}

func TestPostgresManagersHandleEachAlertOnceWhoeverLeads(t *testing.T) {
	t.Parallel()
	a, b := twoManagers(t)
	a.start()
	b.start()
	both := alertLine("2", 12)
	a.alerts(alertLine("1", 12))
	b.alerts(both)
	b.journal(both + alertLine("3", 12))
	got := a.receives(3)
	s := b.awaits("both managers", func(s service.Status) bool { return leads("a")(s) && len(s.Managers) == 2 })
	if s.Manager != "b" || s.Config != b.path("config.yml") {
		t.Errorf("the follower answers as %s, with %s", s.Manager, s.Config)
	}

	must(t, a.end())
	a.alerts(alertLine("4", 12))
	b.alerts(both + alertLine("5", 12))
	b.awaits("the takeover", leads("b"))
	b.awaits("the fault", has(catalog.ManagerSilent))
	b.enrich(exit.Failed, "store", "retire", "b")
	b.enrich(exit.Done, "store", "retire", "a")
	b.awaits("its end", func(s service.Status) bool { return !has(catalog.ManagerSilent)(s) && len(s.Managers) == 1 })
	a.start()
	for id, times := range b.receives(2) {
		got[id] += times
	}
	if fmt.Sprint(got) != "map[1:1 2:1 3:1 4:1 5:1]" {
		t.Errorf("events, by their alerts: %v", got)
	}

	a.configure("publish: {what: notable, pace: 5000}")
	a.reload <- syscall.SIGHUP
	s = b.awaits("the difference", func(s service.Status) bool {
		return has(catalog.ManagerDiffers)(s) && len(s.Managers) == 2 && len(s.Managers[0].Differs) > 0
	})
	if differs := s.Managers[0].Differs; !slices.Equal(differs, []string{"publish"}) || has(catalog.StoreReplaced)(s) {
		t.Errorf("a differs in %v; faults: %s", differs, codesOf(s.Faults))
	}
	must(t, a.end())
	must(t, b.end())
	a.enrich(exit.Done, "ledger", "verify")
}

func TestPostgresManagersShareTheHalt(t *testing.T) {
	t.Parallel()
	a, b, _ := twoArmed(t, "armed")
	halted := func(want bool) func(service.Status) bool {
		return func(s service.Status) bool { return len(s.Sources) > 0 && s.Halted == want }
	}
	a.start()
	b.start()
	b.enrich(exit.Done, "halt")
	must(t, a.end())
	if s := b.awaits("the takeover", leads("b")); !s.Halted {
		t.Fatal("the halt has ended with the leader")
	}
	path := b.path("state/halt.shared")
	mirror, err := os.Stat(path)
	must(t, err)
	b.server.SQL("store1", `DELETE FROM halts; COMMIT; DO $$ BEGIN FOR i IN 1..600 LOOP
  EXIT WHEN EXISTS (SELECT FROM halts); PERFORM pg_sleep(0.05); END LOOP; END $$`) // as a restore does
	a.start()
	if after, err := os.Stat(path); err != nil || !os.SameFile(mirror, after) || !b.awaits("the leader", leads("b")).Halted {
		t.Fatalf("the halt has ended with its row: %v", err)
	}
	a.enrich(exit.Done, "resume")
	if _, s := b.status(); s.Halted {
		t.Fatal("the leader is still halted")
	}

	must(t, os.WriteFile(a.path("halt"), nil, 0o644))
	b.awaits("the halt file of another manager", halted(true))
	code, said := b.tries("resume")
	if code != exit.Held {
		t.Errorf("resume elsewhere ends with %d: %s", code, said)
	}
	if !regexp.MustCompile(`\ba\b`).MatchString(said) {
		t.Errorf("the manager with the halt file is not named: %s", said)
	}
	golden.Check(t, "resume elsewhere", golden.MaskTimes(said))
	a.enrich(exit.Done, "resume")
	b.awaits("its end", halted(false))

	must(t, a.end())
	a.enrich(exit.Done, "halt")
	b.awaits("the halt of a manager without a daemon", halted(true))
	must(t, b.end())
}

func TestPostgresManagersTakeAnApprovalAnywhere(t *testing.T) {
	t.Parallel()
	a, b, orders := twoArmed(t, "approve")
	a.start()
	b.start()
	b.alerts(alertLine("1", 12))
	b.enrich(exit.Done, "approve", a.asked())
	if a.responded("sealed"); orders.Load() != 1 {
		t.Errorf("%d orders", orders.Load())
	}
	must(t, b.end())
	must(t, a.end())
}

func TestPostgresManagersLeaveTheActsToTheArmedNode(t *testing.T) {
	t.Parallel()
	a, b, orders := twoArmed(t, "armed")
	for _, m := range []*machine{a, b} {
		m.edit("stale_after:", "armed_node: b, stale_after:")
	}
	a.start()
	a.alerts(alertLine("1", 12))
	a.receives(1)
	a.awaits("the fault", has(catalog.NotArmedNode))
	b.start()
	if a.awaits("the armed node", leads("b")); orders.Load() > 0 {
		t.Fatal("another manager has given an order")
	}
	a.alerts(strings.ReplaceAll(alertLine("2", 12), "acc-1", "acc-2"))
	b.responded("sealed")
	must(t, a.end())
	must(t, b.end())
}

func TestPostgresManagersOutlastTheDatabase(t *testing.T) {
	t.Parallel()
	a, b, orders := twoArmed(t, "observe")
	a.start()
	b.start()
	a.server.Crash()
	now := time.Now()
	for i, m := range []*machine{b, a, b, a} {
		m.alerts(strings.ReplaceAll(alertAt(fmt.Sprint(i), 12, now.Add(time.Duration(i)*time.Millisecond)), "acc-1", fmt.Sprint("acc-", i)))
	}
	a.reload <- syscall.SIGHUP // the term has to end all the same
	b.awaits("the fault", has(catalog.StoreFailing))
	b.enrich(exit.Unproved, "halt") // a manager that is cut off cannot know whether another one leads
	b.enrich(exit.Unreachable, "resume")
	if b.enrich(exit.Done, "seal", "--cluster", "c1", "--reason", "a stolen token", "--yes"); orders.Load() != 1 {
		t.Errorf("%d orders", orders.Load())
	}
	b.event("fault", func(e gjson.Result) bool { return e.Get("fault.code").String() == string(catalog.StoreFailing) })
	a.says("this manager leads no more")
	must(t, b.end()) // so that the events have one way to go
	a.server.Up()
	a.awaits("a leader", leads("a"))
	b.start()
	if got := a.receives(4); fmt.Sprint(got) != "map[0:1 1:1 2:1 3:1]" {
		t.Errorf("events, by their alerts: %v", got)
	}
	testbed.Until(t, "the seal in the ledger", func() bool { return strings.Contains(a.enrich(exit.Done, "ledger", "show"), "a stolen token") })
	must(t, b.end())
	must(t, a.end())
}
