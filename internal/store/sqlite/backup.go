package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// ErrDamaged says that a database has a page that is not as SQLite wrote it.
var ErrDamaged = errors.New("the database is damaged")

// readOnly opens a database that a daemon may be writing, and creates no file beside it.
func readOnly(path string, pragmas ...string) (*sql.DB, error) {
	options := url.Values{"mode": {"ro"}, "_pragma": append(pragmas, "busy_timeout(5000)")}
	if _, err := os.Stat(path + "-wal"); errors.Is(err, fs.ErrNotExist) {
		options.Set("immutable", "1") // nobody has it open
	}
	return sql.Open("sqlite", dsn(path, options))
}

// Verify reads every page of the store in a folder, whose daemon may run. Damaged tells its finding from other errors.
// SQLite keeps no checksums: a changed byte within a value is not found.
func Verify(ctx context.Context, dir string) error {
	return verify(ctx, filepath.Join(dir, databaseFile))
}

func verify(ctx context.Context, path string) error {
	if err := readable(path); err != nil {
		return err
	}
	db, err := readOnly(path)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // it was only read
	var finding string
	if err := db.QueryRowContext(ctx, `PRAGMA quick_check(1)`).Scan(&finding); err != nil {
		return fmt.Errorf("%s: %w", path, errors.Join(ctx.Err(), err))
	}
	if finding != "ok" {
		finding = strings.TrimPrefix(finding, "*** in database main ***\n")
		return fmt.Errorf("%s: %w: %s", path, ErrDamaged, display.Word(finding, 200))
	}
	return nil
}

// Backup writes the store in a folder into a new file of mode 0600: a verified database, as of one moment. The daemon
// may run.
func Backup(ctx context.Context, dir, to string) (err error) {
	path := filepath.Join(dir, databaseFile)
	if err := readable(path); err != nil {
		return fmt.Errorf("read the store: %w", err)
	}
	if _, err := os.Lstat(to); err == nil {
		return fmt.Errorf("%s: %w: name a new file", to, fs.ErrExist)
	}
	if to, err = filepath.Abs(to); err != nil { // SQLite takes a name that begins with file: for a URI
		return err
	}
	partial, err := os.CreateTemp(filepath.Dir(to), "."+filepath.Base(to)+".partial")
	if err != nil {
		return err
	}
	defer func() {
		if _ = partial.Close(); err != nil { // it was synced
			_ = os.Remove(partial.Name()) // the error that matters is the other one
		}
	}()
	db, err := readOnly(path)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // it was only read
	if _, err := db.ExecContext(ctx, `VACUUM INTO $1`, partial.Name()); err != nil {
		return fmt.Errorf("copy %s to %s: %w", path, to, err)
	}
	if err := errors.Join(partial.Sync(), verify(ctx, partial.Name())); err != nil {
		return err
	}
	return errors.Join(os.Rename(partial.Name(), to), syncDir(filepath.Dir(to)))
}

func syncDir(dir string) error {
	folder, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// stagedFile is a backup that is to become the database. Whoever next locks the store swaps them.
const stagedFile = databaseFile + ".restore"

// Staged reports whether a backup waits for the owner of the store to let go of it.
func Staged(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, stagedFile))
	return err == nil
}

// handOverTime is how long a running daemon may take to let go of its store.
const handOverTime = time.Minute

// Restore makes a backup the store in a folder. A daemon that runs sees Staged, and opens its store anew. The database
// of before is kept in a folder replaced.* within the store's. On an error the store is as it was.
func Restore(ctx context.Context, dir string, backup io.Reader) error {
	if err := CheckDir(dir); err != nil {
		return err
	}
	if err := stage(ctx, dir, backup); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, handOverTime)
	defer cancel()
	for Staged(dir) {
		held, err := takeLocks(ctx, dir)
		if err == nil {
			return errors.Join(swapStaged(dir), closeAll(held))
		}
		if errors.Is(err, store.ErrLocked) && wait.For(ctx, lockedFor/10) {
			continue
		}
		if os.Remove(filepath.Join(dir, stagedFile)) == nil { // else the daemon has just taken it
			return fmt.Errorf("the daemon does not take the backup: stop it, and try again: %w", err)
		}
	}
	return nil
}

// stage copies a backup into the folder, verifies it and migrates it, so that the daemon gets only what it can open.
func stage(ctx context.Context, dir string, backup io.Reader) (err error) {
	scratch, err := os.MkdirTemp(dir, "restoring.")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	path := filepath.Join(scratch, databaseFile)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, backup)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("copy the backup: %w", err)
	}
	if err := cmp.Or(verify(ctx, path), isStore(ctx, path)); err != nil {
		return fmt.Errorf("this is no whole backup of enrich store backup: %w", err)
	}
	s, err := Open(ctx, scratch)
	if err != nil {
		return err
	}
	if err := s.Close(); err != nil {
		return err
	}
	return errors.Join(os.Rename(path, filepath.Join(dir, stagedFile)), syncDir(dir))
}

// isStore refuses an empty file and the database of another program, of which Open would make an empty store.
func isStore(ctx context.Context, path string) error {
	db, err := readOnly(path)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // it was only read
	return db.QueryRowContext(ctx, `SELECT (SELECT COUNT(*) FROM bookmarks) FROM schema_version`).Scan(new(int64))
}

// swapStaged needs the locks. The staged file moves last, so after a crash the swap goes on, and the new database never
// meets the old one's log.
func swapStaged(dir string) error {
	if !Staged(dir) {
		return nil
	}
	aside, err := os.MkdirTemp(dir, "replaced."+time.Now().UTC().Format("20060102T150405Z")+".")
	for _, name := range []string{databaseFile + "-wal", databaseFile + "-shm", databaseFile} {
		if err == nil {
			if err = os.Rename(filepath.Join(dir, name), filepath.Join(aside, name)); errors.Is(err, fs.ErrNotExist) {
				err = nil
			}
		}
	}
	if err == nil {
		err = errors.Join(syncDir(aside), syncDir(dir))
	}
	if err == nil {
		err = errors.Join(os.Rename(filepath.Join(dir, stagedFile), filepath.Join(dir, databaseFile)), syncDir(dir))
	}
	if err != nil {
		return fmt.Errorf("put the backup in place: %w%s", err, lookAtDisk)
	}
	return nil
}
