package daemon_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/postgrestest"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// storeKeys name the machine's database, if it has one.
func (m *machine) storeKeys() string {
	if m.database.URL == "" {
		return ""
	}
	d := m.database
	return fmt.Sprintf("url: %q, password_file: %s, ca_file: %s, manager: %q, ", d.URL, d.PasswordFile, d.CAFile, d.Manager)
}

// firstSource is the name of the source that has all alerts.
func (m *machine) firstSource() string {
	if m.database.URL != "" {
		return "inbox"
	}
	return "alerts"
}

// moveStore takes what a test has put into SQLite to the machine's database, if it has one.
func (m *machine) moveStore() {
	if m.database.URL != "" {
		m.enrich(exit.Done, "store", "move")
	}
}

// An installation moves from SQLite to PostgreSQL, which then crashes. Each alert is handled once.
func TestPostgresTakesAnInstallationOver(t *testing.T) {
	t.Parallel()
	server, m := postgrestest.Start(t), newMachine(t)
	first := alertLine("1", 12)
	m.start()
	m.alerts(first)
	m.receives(1)
	must(t, m.end())
	views := func() string {
		return m.enrich(exit.Done, "incident", "list", "--json") + m.enrich(exit.Done, "ledger", "show", "--json") +
			gjson.Get(m.enrich(exit.Done, "explain", "1", "--json"), "decision").Raw
	}
	before := views()
	m.alerts(first + alertLine("2", 12))

	m.database = server.Database()
	m.configure("")
	if code, said := m.tries("serve"); code == exit.Done || !strings.Contains(said, "enrich store move") {
		t.Fatalf("the daemon starts beside a database that was not moved: %s", said)
	}
	m.moveStore()
	if diff := cmp.Diff(before, views()); diff != "" {
		t.Errorf("before and after the move: %s", diff)
	}
	m.start()
	got := m.receives(1)

	server.Crash()
	m.alerts(alertLine("3", 12))
	testbed.Until(t, "the fault", func() bool {
		_, s := m.status()
		return strings.Contains(codesOf(s.Faults), string(catalog.StoreFailing))
	})
	server.Up()
	for id, times := range m.receives(1) {
		got[id] += times
	}
	if len(got) != 2 || got["2"] != 1 || got["3"] != 1 {
		t.Errorf("events, by their alerts: %v", got)
	}
	if _, s := m.status(); strings.Contains(codesOf(s.Faults), string(catalog.StoreReplaced)) {
		t.Error("the moved store is taken for a copy")
	}
	m.enrich(exit.Done, "incident", "show", "last")
	m.enrich(exit.Done, "report")
	must(t, m.end())
	m.enrich(exit.Done, "ledger", "verify")
	m.enrich(exit.Usage, "store", "backup", m.path("backup"))
}

// onPostgres begins the names of tests whose machine has its store there.
const onPostgres = "TestPostgresDoesWhatSQLiteDoes/"

func TestPostgresDoesWhatSQLiteDoes(t *testing.T) {
	t.Parallel()
	t.Run("revoke", TestAPersonTakesAccessAwayAndGivesItBack)
	t.Run("rule", TestARuleTakesTheTokenWhereTheSealIsHeldBack)
	t.Run("approve", TestVaultIsSealedWhenAPersonApproves)
	t.Run("made", TestATokenIsRevokedWhenAPersonApproves)
	t.Run("seal", TestAPersonSealsByHand)
	t.Run("incident", TestAnIncidentIsClosed)
	t.Run("silence", TestWhatIsSilencedComesQuietly)
	t.Run("baseline", TestWhatAScanHasLearnedOutlivesARestartUntilItIsReset)
	t.Run("away", aPersonRevokesWhileTheDatabaseIsAway)
	t.Run("all-away", aPersonSealsWithoutDaemonAndDatabase)
	t.Run("hostile", TestHostileAlertsEndAsEventsInBoundsOrAsCountedRefusals)
}

// Without the database nobody knows what was made with the token, so the answer is partly.
func aPersonRevokesWhileTheDatabaseIsAway(t *testing.T) {
	t.Parallel()
	m, fake := revokingMachine(t)
	m.start()
	m.server.Crash()
	m.enrich(exit.Unproved, "revoke", "bobs", "--reason", "it is on a paste site")
	if fake.Count("auth/token/revoke-accessor") == 0 {
		t.Error("bob keeps his token")
	}
	m.server.Up()
	testbed.Until(t, "it is in the ledger", func() bool { return strings.Contains(m.enrich(exit.Done, "ledger", "show"), "a paste site") })
	must(t, m.end())
}

func aPersonSealsWithoutDaemonAndDatabase(t *testing.T) {
	t.Parallel()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	m := newMachine(t)
	m.arm(newWazuhAPI(t, func(string) string { node.Seal(true); return orderSent }), "armed", node)
	m.allow("seal")
	m.server.Crash()
	m.enrich(exit.Done, "seal", "--cluster", "c1", "--reason", "a stolen token", "--yes")
	m.server.Up()
	m.start()
	testbed.Until(t, "it is in the ledger", func() bool { return strings.Contains(m.enrich(exit.Done, "ledger", "show"), "a stolen token") })
	must(t, m.end())
}
