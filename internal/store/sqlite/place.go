package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// ErrMoved says that the database is not where it was opened: somebody has moved, removed or replaced it.
var ErrMoved = errors.New("the database was moved, removed or replaced while it is in use")

// CheckDir says why a store cannot be opened in a folder, before anything is opened.
func CheckDir(dir string) error {
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return fmt.Errorf("store folder: %w: make it with mode 0700 for the user of the daemon", err)
	case !info.IsDir():
		return fmt.Errorf("store folder %s is not a folder", dir)
	case info.Mode().Perm()&0o077 != 0:
		return fmt.Errorf("store folder %s has mode %04o: chmod 0700 it, since it holds who did what", dir, info.Mode().Perm())
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return fmt.Errorf("store folder %s: its owner cannot be told on this system", dir)
	}
	return checkOwner(dir, int(stat.Uid), os.Geteuid())
}

// checkOwner keeps root out, too: files that root makes there are files that the daemon cannot open.
func checkOwner(dir string, owner, euid int) error {
	if owner != euid {
		return fmt.Errorf("store folder %s belongs to user id %d, and this runs as user id %d: run it as the folder's owner, such as with sudo -u", dir, owner, euid)
	}
	return nil
}

// locks are what a process holds that owns the store. The first is the folder itself: a file in it could be removed,
// and another process would lock the next file of that name. Releases before this one know the file alone.
func locks(dir string) []string { return []string{dir, filepath.Join(dir, "lock")} }

// takeLocks makes this process the owner of the store in a folder. What it returns is to be closed in the end.
func takeLocks(ctx context.Context, dir string) (held []*os.File, err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, closeAll(held))
		}
	}()
	for _, path := range locks(dir) {
		file, err := os.Open(path)
		if errors.Is(err, fs.ErrNotExist) {
			file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
		}
		if err != nil {
			return held, fmt.Errorf("lock the store: %w%s", err, lookAtDisk)
		}
		held = append(held, file)
		if err := lock(ctx, file); err != nil {
			return held, fmt.Errorf("%w (%s): is enrich serve running?", store.ErrLocked, path)
		}
	}
	return held, nil
}

// lockedFor is how long another process may still have a lock: one that was killed and is ending, or a command that
// looks whether the store is in use.
const lockedFor = time.Second

func lock(ctx context.Context, file *os.File) error {
	for until := time.Now().Add(lockedFor); ; {
		err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil || time.Now().After(until) || !wait.For(ctx, lockedFor/50) {
			return err
		}
	}
}

func closeAll(files []*os.File) error {
	var errs []error
	for _, file := range files {
		// Close alone leaves the lock with a child process that is just being started.
		errs = append(errs, unix.Flock(int(file.Fd()), unix.LOCK_UN), file.Close())
	}
	return errors.Join(errs...)
}

// InUse reports whether a process owns the store in a folder. It is false, too, where this user may not look.
func InUse(dir string) bool {
	for _, path := range locks(dir) {
		lock, err := os.Open(path)
		if err != nil {
			continue
		}
		err = unix.Flock(int(lock.Fd()), unix.LOCK_SH|unix.LOCK_NB)
		_ = lock.Close()
		if errors.Is(err, unix.EWOULDBLOCK) {
			return true
		}
	}
	return false
}

// openedFile is one of the files of the database, as it was opened.
type openedFile struct {
	path string
	is   inode
}

type inode struct{ device, number uint64 }

// inodeAt asks for no timestamps. Once somebody has read them, Linux 6.13 and later give the file a new one at its next
// write, and the sync behind that write has more to do (Documentation/filesystems/multigrain-ts.rst).
func inodeAt(path string) (inode, error) {
	var lean unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO, &lean) == nil {
		return inode{unix.Mkdev(lean.Dev_major, lean.Dev_minor), lean.Ino}, nil
	}
	var whole unix.Stat_t // Linux before 4.11 has no statx, and some containers refuse it
	if err := unix.Stat(path, &whole); err != nil {
		return inode{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	return inode{whole.Dev, whole.Ino}, nil
}

// recordInodes notes which files the database consists of, for Check.
func (e *engine) recordInodes() error {
	for _, path := range []string{e.path, e.path + "-wal"} {
		is, err := inodeAt(path)
		if err != nil {
			return err
		}
		e.files = append(e.files, openedFile{path, is})
	}
	return nil
}

// Check returns ErrMoved where the files are not at their place any more. SQLite does not notice that: it goes on with
// the files that it has open, and what it writes would be lost with the process.
func (e *engine) Check() error {
	for _, f := range e.files {
		if now, err := inodeAt(f.path); err != nil || now != f.is {
			return fmt.Errorf("%w (%s): move the store folder back with all its files, or restart the daemon, which then begins with what is there now", ErrMoved, f.path)
		}
	}
	return nil
}

const lookAtDisk = ": look at its disk: space, inodes, permissions, read-only remounts"

// unusable is an error of SQLite's with where the database is, and what the operator can do.
type unusable struct {
	path, advice string
	err          error
}

func (u *unusable) Error() string { return u.path + ": " + u.err.Error() + u.advice }
func (u *unusable) Unwrap() error { return u.err }

// Damaged reports whether an error says that the database is damaged.
func Damaged(err error) bool {
	var failed *sqlite.Error
	return errors.Is(err, ErrDamaged) ||
		errors.As(err, &failed) && (failed.Code()&0xff == sqlite3.SQLITE_CORRUPT || failed.Code()&0xff == sqlite3.SQLITE_NOTADB)
}

// Explain makes an error of SQLite's one that helps its reader.
func (e *engine) Explain(err error) error {
	var failed *sqlite.Error
	var explained *unusable
	if !errors.As(err, &failed) || errors.As(err, &explained) {
		return err
	}
	if moved := e.Check(); moved != nil {
		return fmt.Errorf("%w (%w)", moved, err)
	}
	advice := ""
	switch failed.Code() & 0xff { // the rest says more about the same
	case sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB:
		advice = ": the database is damaged: put back a file of enrich store backup with enrich store restore FILE; without one," +
			" enrich check says how to go on"
	case sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_CANTOPEN:
		advice = lookAtDisk
	}
	return &unusable{path: e.path, advice: advice, err: err}
}
