package sqlite

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/store"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

func TestSuite(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t *testing.T) storetest.DB { return openIn(t, folder(t)) })
}

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// Room that was given free is used again: a store that forgets as fast as it takes does not grow.
func TestForgottenRoomIsUsedAgain(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	empty, err := s.Size(t.Context()) // each table and index takes a page
	if err != nil {
		t.Fatal(err)
	}
	sizes := make([]int64, 2)
	for i := range sizes {
		c := store.Commit{At: now}
		for j := range store.PruneRows {
			c.Alerts = append(c.Alerts, store.Alert{Key: alert.KeyOf(fmt.Append(nil, i, j)), Decision: fmt.Sprintf("%02000d", j)})
		}
		if err := s.Commit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		if sizes[i], err = s.Size(t.Context()); err != nil {
			t.Fatal(err)
		}
		storetest.ForgetAll(t, s, now.Add(time.Second))
	}
	if small, err := s.Size(t.Context()); err != nil || small-empty > (sizes[0]-empty)/10 {
		t.Errorf("%d bytes in use after everything was forgotten, %d before: %v", small, sizes[0], err)
	}
	if sizes[1] > sizes[0]*5/4 {
		t.Errorf("grew from %d to %d bytes", sizes[0], sizes[1])
	}
}

// folder is one that a store may be in.
func folder(t testing.TB) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	return dir
}

func openIn(t *testing.T, dir string) storetest.DB {
	t.Helper()
	s, e, err := open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return storetest.DB{Store: s, SQL: e.writer, Reopen: func(t *testing.T) storetest.DB { return openIn(t, dir) }}
}

// Whichever row fails, nothing of its commit stays, and the same commit succeeds once the fault is gone.
func TestACommitThatFailsLeavesNothing(t *testing.T) {
	t.Parallel()
	for _, table := range []string{"alerts", "incidents", "outbox", "intents", "approvals", "suspects", "bookmarks"} {
		t.Run(table, func(t *testing.T) {
			t.Parallel()
			s := openIn(t, folder(t))
			ctx := t.Context()
			refuse := `CREATE TRIGGER refuse BEFORE INSERT ON ` + table + ` BEGIN SELECT RAISE(ABORT, 'refused by the test'); END`
			if _, err := s.SQL.ExecContext(ctx, refuse); err != nil {
				t.Fatal(err)
			}
			err := s.Commit(ctx, storetest.CommitOf("a"))
			if err == nil || !strings.Contains(err.Error(), "refused by the test") {
				t.Fatalf("error %v", err)
			}
			if got := storetest.Kept(t, s, "a"); got != nil {
				t.Errorf("kept %v", got)
			}
			if _, err := s.SQL.ExecContext(ctx, `DROP TRIGGER refuse`); err != nil {
				t.Fatal(err)
			}
			if err := s.Commit(ctx, storetest.CommitOf("a")); err != nil {
				t.Fatal(err)
			}
			if got := storetest.Kept(t, s, "a"); len(got) != storetest.Parts {
				t.Errorf("kept in the end %v", got)
			}
		})
	}
}

func TestOneProcessOwnsTheStore(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	first := openIn(t, dir)
	second, err := Open(t.Context(), dir)
	if !errors.Is(err, store.ErrLocked) || second != nil {
		t.Fatalf("a second opening: %v", err)
	}
	if !strings.Contains(err.Error(), "enrich serve") {
		t.Errorf("the error does not say who may hold it: %v", err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	openIn(t, dir)
}

func TestTheFolderMustBeOurs(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, mode := range []os.FileMode{0o755, 0o750, 0o701, 0o770} {
		dir := folder(t)
		if err := os.Chmod(dir, mode); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(t.Context(), dir); err == nil || !strings.Contains(err.Error(), "chmod 0700") {
			t.Errorf("mode %04o: %v", mode, err)
		}
	}
	for name, dir := range map[string]string{"missing": filepath.Join(t.TempDir(), "none"), "a file": file} {
		_, err := Open(t.Context(), dir)
		golden.CheckError(t, name, err)
	}
	// Root can open every folder, and would leave files behind that the daemon cannot.
	if err := checkOwner("dir", 998, 0); err == nil || !strings.Contains(err.Error(), "sudo -u") {
		t.Errorf("root in the daemon's folder: %v", err)
	}
	if err := checkOwner("dir", 998, 998); err != nil {
		t.Error(err)
	}
}

func TestEveryConnectionIsDurable(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	for pragma, want := range map[string]string{"journal_mode": "wal", "synchronous": "2"} {
		var got string
		if err := s.SQL.QueryRowContext(t.Context(), "PRAGMA "+pragma).Scan(&got); err != nil || got != want {
			t.Errorf("%s = %q, %v; want %q", pragma, got, err, want)
		}
	}
}

// On a full disk SQLite rolls back by itself. A statement behind that would be a transaction of its own.
func TestNothingIsWrittenBehindAStatementThatFailed(t *testing.T) {
	t.Parallel()
	s := openIn(t, folder(t))
	if _, err := s.SQL.ExecContext(t.Context(), `PRAGMA max_page_count=1`); err != nil { // it stays as large as it is
		t.Fatal(err)
	}
	c := storetest.CommitOf("a")
	c.Intents[0].Detail = `{"x":"` + strings.Repeat("x", 1<<16) + `"}`
	if s.Commit(t.Context(), c) == nil {
		t.Fatal("the intent has found room")
	}
	for _, table := range []string{"alerts", "intents", "ledger"} {
		var rows int
		if err := s.SQL.QueryRowContext(t.Context(), `SELECT COUNT(*) FROM `+table).Scan(&rows); err != nil || rows > 0 {
			t.Errorf("%s has %d rows: %v", table, rows, err)
		}
	}
	if err := s.Commit(t.Context(), storetest.CommitOf("b")); err != nil {
		t.Errorf("the next commit, which fits: %v", err)
	}
}
