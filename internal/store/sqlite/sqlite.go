// Package sqlite keeps the store in one SQLite database (WAL, synchronous FULL), in a folder that one process locks at
// a time. It has all that is specific to files: pragmas, locks, the check that the files were not moved, and the mark
// that detects a lost or restored store.
package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"modernc.org/sqlite" // and the driver called "sqlite"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/store"
)

const databaseFile = "state.db"

// engine implements store.Engine.
type engine struct {
	path           string
	writer, reader *sql.DB
	locks          []*os.File
	files          []openedFile // set before Open returns
}

// Open locks the folder and opens the database, which it creates if need be. The folder must exist and pass CheckDir.
func Open(ctx context.Context, dir string) (*store.Store, error) {
	s, _, err := open(ctx, dir)
	return s, err
}

func open(ctx context.Context, dir string) (_ *store.Store, _ *engine, err error) {
	if err := CheckDir(dir); err != nil {
		return nil, nil, err
	}
	e := &engine{path: filepath.Join(dir, databaseFile)}
	if e.locks, err = takeLocks(ctx, dir); err != nil {
		return nil, nil, err
	}
	err = swapStaged(dir)
	if err == nil {
		err = e.connect()
	}
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("open the store: %w", err), e.Close())
	}
	s, err := store.New(ctx, e)
	if err != nil {
		return nil, nil, fmt.Errorf("open the store: %w", err)
	}
	// Else each INSERT of several rows copies the pages that it changes to a file. It is set after the migrations, which would sort
	// whole tables in memory.
	_, err = e.writer.ExecContext(context.WithoutCancel(ctx), `PRAGMA temp_store=MEMORY`)
	if err := errors.Join(err, e.recordInodes()); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("open the store: %w", err), s.Close())
	}
	return s, e, nil
}

// Page cache of each connection, in KiB. Readers look up keys, which are hashes and hit only the upper pages twice; the
// kernel caches the rest.
const (
	writerCache = 8000
	readerCache = 500
)

func (e *engine) connect() (err error) {
	// As the SQLite of every Linux distribution does: the same durability, without waiting for timestamps.
	if _, err = sqlite.Fdatasync(true); err != nil {
		return err
	}
	// SQLite has one writer, and waiting for it in Go is fairer than in SQLite. Only mode rwc creates a database.
	if e.writer, err = pool(e.path, "rwc", 1, writerCache); err != nil {
		return err
	}
	e.reader, err = pool(e.path, "rw", 4, readerCache)
	return err
}

func pool(path, mode string, connections, cache int) (*sql.DB, error) {
	db, err := sql.Open("sqlite", dsn(path, url.Values{
		"mode": {mode}, "_txlock": {"immediate"},
		"_pragma": {
			"busy_timeout(5000)", "journal_mode(WAL)", "synchronous(FULL)", fmt.Sprintf("cache_size(-%d)", cache),
			"journal_size_limit(67108864)", // the log grows while a backup reads, and shrinks to this afterwards
		},
	}))
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db, nil
}

func dsn(path string, options url.Values) string {
	return "file:" + (&url.URL{Path: path}).EscapedPath() + "?" + options.Encode()
}

func (e *engine) Name() string { return e.path }

func (e *engine) Pools() (writer, reader *sql.DB) { return e.writer, e.reader }

func (e *engine) Dialect(schema string) string {
	return strings.ReplaceAll(schema, "/* clustered */", "WITHOUT ROWID")
}

// BatchRows is small: the driver takes quadratic time to bind the arguments of a statement.
func (e *engine) BatchRows() int { return 16 }

// Fence has nothing to do: the folder's lock keeps other writers out.
func (e *engine) Fence(context.Context, *sql.Tx) error { return nil }

func (e *engine) Lease() store.Lease { return store.Lease{} }

// Size leaves out free pages: SQLite reuses them, and the file does not shrink.
func (e *engine) Size(ctx context.Context) (size int64, err error) {
	err = e.reader.QueryRowContext(ctx, `SELECT (c.page_count - f.freelist_count) * s.page_size
  FROM pragma_page_count() AS c, pragma_freelist_count() AS f, pragma_page_size() AS s`).Scan(&size)
	return size, err
}

// Close waits for a transaction under way, so that the locks outlast it.
func (e *engine) Close() error {
	var errs []error
	if e.reader != nil {
		errs = append(errs, e.reader.Close())
	}
	if e.writer != nil {
		for e.writer.Stats().InUse > 0 {
			time.Sleep(time.Millisecond)
		}
		errs = append(errs, e.writer.Close())
	}
	return errors.Join(append(errs, closeAll(e.locks))...)
}

// OpenReader opens the store in a folder for reading. It takes no lock and creates no file, so a daemon may run.
func OpenReader(dir string) (*store.Reader, error) {
	path := filepath.Join(dir, databaseFile)
	r, err := openReader(path)
	if err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	if _, err := r.Kept(context.Background(), []alert.Key{{}}); err != nil {
		if strings.Contains(err.Error(), "no such column") {
			err = fmt.Errorf("an earlier release has written %s: restart the daemon, which brings it up to date", path)
		}
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func openReader(path string) (*store.Reader, error) {
	if err := readable(path); err != nil {
		return nil, err
	}
	return connectReader(path)
}

// readable gives an error that names the cause, which SQLite's does not.
func readable(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return file.Close()
}

func connectReader(path string) (*store.Reader, error) {
	db, err := readOnly(path, "query_only(1)")
	if err != nil {
		return nil, err
	}
	return store.NewReader(db), nil
}

// EachIdentity is store.Reader.EachIdentity for the store in a folder, of any schema. Without a store there are none.
// The daemon may call it, too: unlike OpenReader it closes no descriptor of the database, which would drop the POSIX
// locks that SQLite holds for this process.
func EachIdentity(ctx context.Context, dir, cluster, key string, most int, each func(text string, kept time.Time) (enough bool)) error {
	e := &engine{path: filepath.Join(dir, databaseFile)}
	if _, err := os.Stat(e.path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	r, err := connectReader(e.path)
	if err != nil {
		return fmt.Errorf("read the store: %w", err)
	}
	return errors.Join(e.Explain(r.EachIdentity(ctx, cluster, key, most, each)), r.Close())
}
