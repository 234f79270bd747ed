package sqlite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/store"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/golden"
)

// Whoever removes the lock's file, or all files, still finds the store in use.
func TestTheLockCannotBeRemoved(t *testing.T) {
	t.Parallel()
	for _, files := range []string{"lock", "*"} {
		dir := folder(t)
		first := openIn(t, dir)
		found, err := filepath.Glob(filepath.Join(dir, files))
		if err != nil || len(found) == 0 {
			t.Fatal(found, err)
		}
		for _, path := range found {
			if err := os.Remove(path); err != nil {
				t.Fatal(err)
			}
		}
		if second, err := Open(t.Context(), dir); !errors.Is(err, store.ErrLocked) {
			t.Errorf("without %s a second process opens it: %v, %v", files, second, err)
		}
		if !InUse(dir) {
			t.Errorf("without %s it seems to be free", files)
		}
		first.Close()
		if InUse(dir) {
			t.Errorf("closed without %s it seems to be in use", files)
		}
	}
}

// A release before this one locks the file alone.
func TestAnEarlierReleaseKeepsItsStore(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	lock, err := os.Create(filepath.Join(dir, "lock"))
	if err != nil {
		t.Fatal(err)
	}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(t.Context(), dir); !errors.Is(err, store.ErrLocked) || !InUse(dir) {
		t.Errorf("error %v, in use %t", err, InUse(dir))
	}
	lock.Close()
	openIn(t, dir)
}

// SQLite would go on with the files that it has open, and nobody would find again what it writes.
func TestNothingIsWrittenIntoAStoreThatWasMoved(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ from, to string }{
		"the folder":          {"", "-old"},
		"the database":        {"/state.db", "/state.db.old"},
		"the write-ahead log": {"/state.db-wal", "/old"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := folder(t)
			s := openIn(t, dir)
			if err := s.Commit(t.Context(), storetest.CommitOf("a")); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(dir+c.from, dir+c.to); err != nil {
				t.Fatal(err)
			}
			_, failed := s.Backlog(t.Context())
			golden.CheckError(t, "", failed)
			for _, err := range []error{s.Commit(t.Context(), storetest.CommitOf("b")), failed} {
				if !errors.Is(err, ErrMoved) || !strings.Contains(err.Error(), filepath.Join(dir, "state.db")) {
					t.Errorf("error %v", err)
				}
			}
			if left, err := filepath.Glob(dir + c.from); err != nil || len(left) > 0 {
				t.Errorf("made anew: %v, %v", left, err)
			}
			if err := os.Rename(dir+c.to, dir+c.from); err != nil {
				t.Fatal(err)
			}
			if err := s.Commit(t.Context(), storetest.CommitOf("b")); err != nil {
				t.Errorf("moved back: %v", err)
			}
		})
	}
}

func TestADatabaseThatWasReplacedIsLeftAlone(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	text, err := os.ReadFile(filepath.Join(dir, "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	copied := filepath.Join(dir, "copy")
	if err := errors.Join(os.WriteFile(copied, text, 0o600), os.Rename(copied, filepath.Join(dir, "state.db"))); err != nil {
		t.Fatal(err)
	}
	if err := s.Commit(t.Context(), storetest.CommitOf("a")); !errors.Is(err, ErrMoved) {
		t.Errorf("error %v", err)
	}
}

// uses are some of the ways to use a store.
func uses(ctx context.Context, s storetest.DB) map[string]error {
	_, notKnown := s.Known(ctx, []*alert.Alert{{}})
	_, notForgotten := s.Prune(ctx, "alerts", now.Add(time.Hour))
	return map[string]error{"Commit": s.Commit(ctx, storetest.CommitOf("b")), "Known": notKnown, "Forget": notForgotten}
}

// The daemon starts, since only a table is damaged, and finds that out when it uses it.
func TestADamagedTableIsToldWithWhatToDo(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	if err := s.Commit(t.Context(), storetest.CommitOf("a")); err != nil {
		t.Fatal(err)
	}
	pages := storetest.Ask(t, s.SQL, `SELECT rootpage FROM sqlite_master WHERE tbl_name IN ('alerts', 'handled')`)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "state.db")
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		n, err := strconv.ParseInt(page, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := file.WriteAt([]byte(strings.Repeat("damaged ", 512)), (n-1)*4096); err != nil {
			t.Fatal(err)
		}
	}
	file.Close()
	for use, err := range uses(t.Context(), openIn(t, dir)) {
		if err == nil || !strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), "enrich store restore") {
			t.Errorf("%s: %v", use, err)
		}
	}
}

func TestAFullDiskIsToldWithWhatToDo(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	s := openIn(t, dir)
	if _, err := s.SQL.ExecContext(t.Context(), `PRAGMA max_page_count=1`); err != nil { // it stays as large as it is
		t.Fatal(err)
	}
	big := storetest.CommitOf("a")
	big.Events[0].Body = make([]byte, 1<<20)
	err := s.Commit(t.Context(), big)
	golden.CheckError(t, "", err)
	if !strings.Contains(fmt.Sprint(err), filepath.Join(dir, "state.db")) {
		t.Errorf("error %v", err)
	}
	if got := storetest.Kept(t, s, "a"); got != nil {
		t.Errorf("kept %v", got)
	}
}

// A command that looks whether the store is in use has its lock for a moment, and so has a process that was killed.
func TestAShortLockKeepsNoDaemonFromStarting(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	looking, err := os.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := unix.Flock(int(looking.Fd()), unix.LOCK_SH); err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(100*time.Millisecond, func() { looking.Close() })
	s, err := Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
}
