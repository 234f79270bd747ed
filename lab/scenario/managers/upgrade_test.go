package managers

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/scratch"
)

// beforeSchema21 is a commit whose managers share a store of schema 20.
const beforeSchema21 = "86540b48"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func needPostgres(t testing.TB) {
	t.Helper()
	if os.Getenv("POSTGRES_BIN") == "" {
		t.Skip("needs PostgreSQL: make test-postgres")
	}
}

// running is a group whose daemons run a program, by default today's, and whose master leads.
func running(t testing.TB, program string) *group {
	t.Helper()
	g, err := startGroup(t.Context(), setting{repository: "../../..", dir: filepath.Join(testbed.Home(t), "run"), sealsPerDay: 1, program: program})
	must(t, err)
	t.Cleanup(func() { must(t, g.stop()) })
	for _, n := range g.nodes {
		must(t, n.daemon.Start(t.Context()))
		g.awaitLeader(t, n, g.nodes[0])
	}
	return g
}

func (g *group) awaitLeader(t testing.TB, asked, want *node) {
	t.Helper()
	if !within(t.Context(), patience, func() bool { return g.leader(t.Context(), asked) == want }) {
		t.Fatalf("%s does not say that %s leads:\n%s\n%s", asked.name, want.name, asked.daemon.LastWords(), want.daemon.LastWords())
	}
}

// One manager is upgraded, leads, and migrates the store. Only the others, of the version before, see the theft.
func TestPostgresTwoVersionsRunSideBySide(t *testing.T) {
	needPostgres(t)
	ctx, program := t.Context(), filepath.Join(testbed.Home(t), "enrich")
	install := func(text []byte) {
		must(t, scratch.WriteProgram(program+".new", text, 0o755))
		must(t, os.Rename(program+".new", program))
	}
	before := testbed.OldProgram(t, "../../..", beforeSchema21, "enrich")
	install(before)
	g := running(t, program)
	master, worker, upgraded := g.nodes[0], g.nodes[1], g.nodes[2]
	today, err := os.ReadFile(g.Enrich())
	must(t, err)
	for _, n := range []*node{upgraded, worker, master} {
		must(t, n.daemon.Stop())
	}
	install(today)
	must(t, upgraded.daemon.Start(ctx))
	g.awaitLeader(t, upgraded, upgraded)
	install(before)
	for _, n := range []*node{worker, master} {
		must(t, n.daemon.Start(ctx))
		g.awaitLeader(t, n, upgraded) // it passes the command on
	}
	differs := func() bool {
		status, _ := g.enrich(ctx, master, "status", "--json") // it fails for that fault
		return strings.Contains(status, "manager-differs")
	}
	if !within(ctx, patience, differs) {
		t.Error("status does not name the difference")
	}

	thief, err := g.Vault.Root().AddPerson(ctx, "mallory", story.UserPolicy)
	must(t, err)
	g.inTurn(master, worker, worker) // an odd number, so that both get requests
	_, _, err = g.Story.Visit(ctx, thief, story.Reads)
	must(t, err)
	must(t, g.proveOneResponse(ctx, worker, t.Logf))
}
