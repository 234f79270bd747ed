package store

import (
	"context"
	"errors"
	"strings"
	"testing"

	"custom-vault/internal/respond/ledger"
)

// entriesOf tells the kinds of the entries that the store's ledger has about an incident.
func entriesOf(t *testing.T, s *Store, incident string) string {
	t.Helper()
	rows, err := (&Reader{s.reader}).LedgerOf(t.Context(), incident)
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, row := range rows {
		kinds = append(kinds, row.Kind)
	}
	return strings.Join(kinds, " ")
}

// Whoever keeps an intent or a plan writes it into the ledger, in the same transaction.
func TestWhatIsDoneIsInTheLedger(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	commit := commitOf("a")
	commit.Intents[0].Detail = `{"incident":"inc-a","plan":"plan-a"}`
	for range 2 { // the line may be read again after a crash
		if err := s.Commit(t.Context(), commit); err != nil {
			t.Fatal(err)
		}
	}
	if got := entriesOf(t, s, "inc-a"); got != "decided" {
		t.Errorf("the ledger has %q", got)
	}
	for range 2 {
		if err := s.DropIntent(t.Context(), "int-a", "the halt file is there", now); err != nil {
			t.Fatal(err)
		}
	}
	if got := entriesOf(t, s, "inc-a"); got != "decided dropped" {
		t.Errorf("the ledger has %q", got)
	}
}

func TestAnEntryIsNotKeptWithoutWhatItTells(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	failed := errors.New("failed")
	err := s.write(t.Context(), func(w *transaction) error {
		return errors.Join(w.record(ledger.Entry{Kind: ledger.Closed, Incident: "inc-a"}), failed)
	})
	if !errors.Is(err, failed) || entriesOf(t, s, "inc-a") != "" {
		t.Errorf("%v; the ledger has %q", err, entriesOf(t, s, "inc-a"))
	}
}

// A ledger is kept for years, and no entry may take longer for that.
func TestWritingAnEntryReadsNoWholeTable(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	for _, query := range []string{selectEntryID, selectSize, selectHashes, selectEntries + `WHERE kind IN ($1) ORDER BY seq DESC LIMIT 1`} {
		rows, err := s.reader.QueryContext(context.Background(), `EXPLAIN QUERY PLAN `+query, 1)
		steps, err := scanned(rows, err, func(step *string) []any { var id, parent, unused int; return []any{&id, &parent, &unused, step} })
		if err != nil || strings.Contains(strings.Join(steps, "; "), "SCAN") {
			t.Errorf("%s: %s, %v", query, steps, err)
		}
	}
}
