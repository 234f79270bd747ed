package store

import (
	"strings"
	"testing"
)

// On a full disk SQLite rolls back by itself. A statement behind that would be a transaction of its own.
func TestNothingIsWrittenBehindAStatementThatFailed(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	if _, err := s.writer.ExecContext(t.Context(), `PRAGMA max_page_count=1`); err != nil { // it stays as large as it is
		t.Fatal(err)
	}
	c := commitOf("a")
	c.Intents[0].Detail = `{"x":"` + strings.Repeat("x", 1<<16) + `"}`
	if s.Commit(t.Context(), c) == nil {
		t.Fatal("the intent has found room")
	}
	for _, table := range []string{"alerts", "intents", "ledger"} {
		var rows int
		if err := s.reader.QueryRowContext(t.Context(), `SELECT COUNT(*) FROM `+table).Scan(&rows); err != nil || rows > 0 {
			t.Errorf("%s has %d rows: %v", table, rows, err)
		}
	}
	if err := s.Commit(t.Context(), commitOf("b")); err != nil {
		t.Errorf("the next commit, which fits: %v", err)
	}
}
