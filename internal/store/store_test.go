package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	_ "modernc.org/sqlite"

	"custom-vault/internal/notify/publish"
	"custom-vault/internal/respond/ledger"
)

// Tests of behaviour are in package storetest. These need the texts of queries, or the steps of the schema.

var _ publish.Outbox = Outbox{}

// bare is an engine with nothing but a database in memory.
type bare struct{ *sql.DB }

func (bare) Name() string                         { return "memory" }
func (b bare) Dialect(schema string) string       { return schema }
func (b bare) Pools() (writer, reader *sql.DB)    { return b.DB, b.DB }
func (bare) BatchRows() int                       { return 4 }
func (bare) Check() error                         { return nil }
func (bare) Fence(context.Context, *sql.Tx) error { return nil }

func (bare) Lease() Lease                        { return Lease{} }
func (bare) Explain(err error) error             { return err }
func (bare) Size(context.Context) (int64, error) { return 0, errors.ErrUnsupported }

func openBare(t *testing.T) *Store {
	t.Helper()
	db, err := sql.Open("sqlite", ":memory:")
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(1) // each connection would have a database of its own
	s, err := New(t.Context(), bare{db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func column(t *testing.T, s *Store, query string) []string {
	t.Helper()
	all, err := list(t.Context(), s, "a column", func(text *string) []any { return []any{text} }, query)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestAnEntryIsNotKeptWithoutWhatItTells(t *testing.T) {
	t.Parallel()
	s := openBare(t)
	failed := errors.New("failed")
	err := s.write(t.Context(), func(w *transaction) error {
		return errors.Join(w.record(ledger.Entry{Kind: ledger.Closed, Incident: "inc-a"}), failed)
	})
	if !errors.Is(err, failed) || len(column(t, s, `SELECT kind FROM ledger`)) > 0 {
		t.Errorf("%v; the ledger has %q", err, column(t, s, `SELECT kind FROM ledger`))
	}
}

// A ledger is kept for years, and no entry may take longer for that.
func TestWritingAnEntryReadsNoWholeTable(t *testing.T) {
	t.Parallel()
	s := openBare(t)
	for _, query := range []string{selectEntryID, selectSize, selectHashes, selectEntries + `WHERE kind IN ($1) ORDER BY seq DESC LIMIT 1`} {
		rows, err := s.reader.QueryContext(context.Background(), `EXPLAIN QUERY PLAN `+query, 1)
		steps, err := scanned(rows, err, func(step *string) []any { var id, parent, unused int; return []any{&id, &parent, &unused, step} })
		if err != nil || strings.Contains(strings.Join(steps, "; "), "SCAN") {
			t.Errorf("%s: %s, %v", query, steps, err)
		}
	}
}

// However many events there are, those that wait are found without scanning the others, and the next ones without
// sorting.
func TestWhatWaitsIsFoundByTheIndex(t *testing.T) {
	t.Parallel()
	s := openBare(t)
	for query, args := range map[string][]any{selectDue: {"analysisd", 1, 1}, countOnTheWay: nil} {
		plan, err := list(t.Context(), s, "the plan", func(detail *string) []any { return []any{new(int), new(int), new(int), detail} }, `EXPLAIN QUERY PLAN `+query, args...)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(plan, func(step string) bool { return strings.Contains(step, "outbox_due") }) ||
			slices.ContainsFunc(plan, func(step string) bool { return strings.Contains(step, "TEMP B-TREE") }) {
			t.Errorf("%s: plan %q", query, plan)
		}
	}
}

// Whoever adds a step to the schema keeps a database of the one before it.
func TestEachSchemaHasItsDatabase(t *testing.T) {
	t.Parallel()
	known, err := steps()
	if err != nil {
		t.Fatal(err)
	}
	for version := 1; version < len(known); version++ {
		if _, err := os.Stat(fmt.Sprintf("testdata/schema-%d.db.gz", version)); err != nil {
			t.Errorf("%v: go doc ./test/storefixture says how it is made", err)
		}
	}
}

// A step runs once. One that fails leaves the schema before it, and is done when it can be.
func TestAStepIsDoneOnceAndWhole(t *testing.T) {
	t.Parallel()
	s := openBare(t)
	ctx := t.Context()
	known, err := steps()
	if err != nil {
		t.Fatal(err)
	}
	first := `CREATE TABLE later (n BIGINT NOT NULL); INSERT INTO later (n) VALUES (1)`
	broken := `INSERT INTO later (n) VALUES (2); INSERT INTO nowhere (n) VALUES (3)`
	if err := s.migrate(ctx, append(slices.Clip(known), first, broken)); err == nil || !strings.Contains(err.Error(), "nowhere") {
		t.Fatalf("error %v", err)
	}
	if got := column(t, s, `SELECT n FROM later`); !slices.Equal(got, []string{"1"}) {
		t.Errorf("after a step that failed: %v", got)
	}
	mended := `INSERT INTO later (n) VALUES (4)`
	for range 2 {
		if err := s.migrate(ctx, append(slices.Clip(known), first, mended)); err != nil {
			t.Fatal(err)
		}
	}
	if got := column(t, s, `SELECT n FROM later ORDER BY n`); !slices.Equal(got, []string{"1", "4"}) {
		t.Errorf("after the steps: %v", got)
	}
}
