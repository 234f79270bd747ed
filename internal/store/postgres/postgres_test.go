package postgres

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/storetest"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/test/postgrestest"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func owner(name string) Owner { return Owner{Name: name, Unlock: func() error { return nil }} }

func openAs(t *testing.T, cfg config.Store, name string) (storetest.DB, *engine) {
	t.Helper()
	s, e, err := open(t.Context(), cfg, owner(name))
	must(t, err)
	t.Cleanup(func() { s.Close() })
	reopen := func(t *testing.T) storetest.DB { db, _ := openAs(t, cfg, name); return db }
	return storetest.DB{Store: s, SQL: e.writer, Reopen: reopen}, e
}

func alerts(t *testing.T, db storetest.DB) (n int) {
	t.Helper()
	must(t, db.SQL.QueryRowContext(t.Context(), `SELECT COUNT(*) FROM alerts`).Scan(&n))
	return n
}

func TestPostgresSuite(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	storetest.Run(t, func(t *testing.T) storetest.DB { db, _ := openAs(t, server.Database(), "a"); return db })
}

func TestPostgresLetsOnlyTheHolderOfTheLeaseWrite(t *testing.T) {
	t.Parallel()
	cfg := postgrestest.Start(t).Database()
	sleeper, e := openAs(t, cfg, "a")
	if _, err := Open(t.Context(), cfg, owner("b")); !errors.Is(err, store.ErrLocked) {
		t.Fatalf("a second daemon: %v", err)
	}
	e.lease.stop()
	e.lease.renewing.Wait()
	runOut := func() {
		_, err := e.reader.ExecContext(t.Context(), `UPDATE lease SET until=clock_timestamp()-INTERVAL '1 second'`)
		must(t, err)
	}
	runOut()
	must(t, sleeper.Commit(t.Context(), storetest.CommitOf("nobody has taken it")))
	runOut()
	next, _ := openAs(t, cfg, "b")
	if err := sleeper.Commit(t.Context(), storetest.CommitOf("too late")); !errors.Is(err, store.ErrTakenOver) || alerts(t, next) != 1 {
		t.Errorf("the daemon that slept: %v", err)
	}
	must(t, sleeper.Close())
	if _, err := Open(t.Context(), cfg, owner("a")); !errors.Is(err, store.ErrLocked) {
		t.Errorf("it has released the lease of the next one: %v", err)
	}
	restarted, _ := openAs(t, cfg, "b")
	must(t, restarted.Close())
	openAs(t, cfg, "a")
}

func TestPostgresGoesOnAfterACrashAndAFailover(t *testing.T) {
	t.Parallel()
	primary := postgrestest.Start(t)
	cfg := primary.Database()
	standby := primary.Standby()
	cfg.URL = strings.Replace(cfg.URL, "@", "@"+standby.Address()+",", 1)
	db, _ := openAs(t, cfg, "a")
	commit := func(name string) {
		testbed.Until(t, "the commit of "+name, func() bool { return db.Commit(t.Context(), storetest.CommitOf(name)) == nil })
	}
	commit("first")
	primary.Crash()
	if err := db.Commit(t.Context(), storetest.CommitOf("second")); err == nil {
		t.Fatal("a commit succeeds without a primary")
	}
	primary.Up()
	commit("second")
	primary.SQL("postgres", `DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_stat_replication WHERE state='streaming') LOOP
  PERFORM pg_sleep(0.05), pg_stat_clear_snapshot(); END LOOP; END $$`)
	primary.Stop()
	standby.Promote()
	testbed.Until(t, "the end of the lease", func() bool { return errors.Is(db.Check(), store.ErrTakenOver) })
	db, _ = openAs(t, cfg, "a")
	commit("third")
	if n := alerts(t, db); n != 3 {
		t.Errorf("%d of 3 alerts are there", n)
	}
}

func TestPostgresTakesAnyName(t *testing.T) {
	t.Parallel()
	db, _ := openAs(t, postgrestest.Start(t).Database(), "a")
	c, hostile := storetest.CommitOf("a"), "secret/\x00\xff'; --"
	c.Alerts[0].Subject = hostile
	c.Memories = []store.Memory{store.Replacement("prod", hostile, "entity:bob", time.Now())}
	must(t, db.Commit(t.Context(), c))
	if who, _, err := db.Reader().Replaced(t.Context(), "prod", hostile); err != nil || who != "entity:bob" {
		t.Errorf("%q, %v", who, err)
	}
}

func errOf[T any](_ T, err error) error { return err }

func errOfBoth[T, U any](_ T, _ U, err error) error { return err }

// PostgreSQL refuses a query for its types alone, so no row has to fit.
func TestPostgresTakesTheQueriesOfCommandsAndResponses(t *testing.T) {
	t.Parallel()
	db, _ := openAs(t, postgrestest.Start(t).Database(), "a")
	ctx, r, now := t.Context(), db.Reader(), time.Now()
	must(t, db.Commit(ctx, storetest.CommitOf("a")))
	must(t, errors.Join(
		errOf(r.Incidents(ctx, now)), errOf(r.IncidentsLike(ctx, "inc")), errOf(r.NewestIncident(ctx)),
		errOf(r.IncidentsAround(ctx, "prod", now, 5)), errOf(r.IncidentsOf(ctx, "prod", "a", "b")), errOf(r.Entries(ctx, ledger.Closed)),
		errOf(r.PlansOf(ctx, "prod", "inc")), errOfBoth(r.LastSeal(ctx, "prod")), errOf(r.Certificate(ctx, "plan")),
		errOfBoth(r.Find(ctx, "1.1")), errOfBoth(r.RuleSet(ctx, "hash")), errOf(r.Losses(ctx, now)),
		errOf(r.LedgerStrays(ctx)), errOf(r.LedgerOf(ctx, "inc")), r.Ledger(ctx, 0, func(ledger.Row) bool { return true }),
		r.EachIdentity(ctx, "prod", `a_%!\`, 5, func(string, time.Time) bool { return false }),
		errOf(db.Uncertified(ctx, now)), errOf(db.Questions(ctx, "prod", now)), errOf(db.WaitingApprovals(ctx)),
		errOf(db.EdgesFrom(ctx, lineage.Query{Cluster: "prod", Parents: []string{"a"}, Entity: "e", Limit: 5})),
		errOf(db.TokensSince(ctx, "prod", time.Now(), 5)), errOf(db.Dismissed(ctx, "inc-1")),
		errOf(db.GraveIncident(ctx, "prod", now)), errOf(db.Issued(ctx, "plan")), errOfBoth(db.Ordered(ctx, "plan")),
		errOfBoth(db.SealingPlan(ctx, "prod", now, now)), errOfBoth(db.LastDrill(ctx, "prod")), db.Reopened(ctx, "plan", now),
		errOf(db.ManagerNode(ctx)), db.KeepMembers(ctx, "prod", nil, now), errOf(db.Members(ctx, "prod")),
		db.KeepSeals(ctx, sealwatch.Seal{Cluster: "prod", At: now}), errOf(db.Seals(ctx)), errOf(db.Waits(ctx)),
		db.SaveGoals(ctx, response.Change{Holds: []response.Hold{{Plan: "plan"}}, Fence: 1}), errOf(db.Goals(ctx, now)),
		db.Commit(ctx, store.Commit{Approvals: []approval.Approval{{ID: "q", State: approval.Waiting}}, Late: []store.LateDecision{{}}}),
		db.ChangeApproval(ctx, "q", func(a approval.Approval) (approval.Change, error) {
			a.State = approval.Approved
			return approval.Change{Approval: &a, Intent: &response.Intent{ID: "intent"}}, nil
		}),
	))
}

func TestPostgresSaysWhyItCannotBeUsed(t *testing.T) {
	t.Parallel()
	good, other := postgrestest.Start(t).Database(), t.TempDir()
	must(t, vaultfake.WriteFiles(other))
	must(t, os.WriteFile(filepath.Join(other, "password"), []byte("not-"+postgrestest.Password), 0o600))
	for want, change := range map[string]func(*config.Store){
		"unknown authority":   func(c *config.Store) { c.CAFile = filepath.Join(other, "ca.pem") },
		"store.password_file": func(c *config.Store) { c.PasswordFile = filepath.Join(other, "password") },
		advice["3D000"]:       func(c *config.Store) { c.URL += "x" },
		"pg_hba.conf":         func(c *config.Store) { c.URL = strings.Replace(c.URL, "wazuh", "postgres", 1) },
	} {
		cfg := good
		change(&cfg)
		_, err := Open(t.Context(), cfg, owner("a"))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), postgrestest.Password) {
			t.Errorf("%s: %v", want, err)
		}
	}
	if _, err := OpenReader(t.Context(), good); !errors.Is(err, store.ErrNone) {
		t.Errorf("before the first start: %v", err)
	}
}

// PostgreSQL plans without statistics until it has analyzed a table, and may then read a whole index.
func TestPostgresReadsLittleToWriteIntoAFullStore(t *testing.T) {
	t.Parallel()
	db, _ := openAs(t, postgrestest.Start(t).Database(), "a")
	c := storetest.CommitOf("a")
	others := store.Commit{At: c.At}
	for i := range 1000 {
		name := strconv.Itoa(i)
		others.Alerts = append(others.Alerts, store.Alert{Key: alert.KeyOf([]byte(name)), At: c.At, Cluster: "prod", Subject: name})
		others.Events = append(others.Events, event.Message{Destination: event.Analysisd, EventID: name, Body: []byte{1}})
		others.Routine = append(others.Routine, store.Routine{Key: alert.KeyOf([]byte("r" + name)), At: c.At, Cluster: "prod", Subject: name, Brief: []byte{1}})
	}
	must(t, db.Commit(t.Context(), others))
	rowsRead := func() (n int) {
		_, err := db.SQL.ExecContext(t.Context(), `SELECT pg_stat_force_next_flush()`)
		must(t, err)
		must(t, db.SQL.QueryRowContext(t.Context(), `SELECT CAST(SUM(pg_stat_get_tuples_returned(oid)) AS BIGINT) FROM pg_class
  WHERE relnamespace=CAST(current_schema() AS regnamespace)`).Scan(&n))
		return n
	}
	c.LeadUps = []store.LeadUp{{Cluster: "prod", Subject: "7", Until: c.At}}
	outbox, ids := db.Outbox(event.Analysisd), []string{"7"}
	for i, write := range []func() error{
		func() error { return db.Commit(t.Context(), c) },
		func() error { return outbox.MarkSent(t.Context(), ids, c.At, c.At) },
		func() error { return outbox.MarkUnsent(t.Context(), ids) },
		func() error { return outbox.MarkLost(t.Context(), "7", "") },
	} {
		before := rowsRead()
		must(t, write())
		if n := rowsRead() - before; n == 0 || n > 100 {
			t.Errorf("write %d has read %d rows", i, n)
		}
	}
}
