// Package store is the daemon's state: one SQLite database (WAL, synchronous FULL) in a folder that one process owns at
// a time. It must never decide anything: what a row means is its consumer's affair, and each consumer declares the few
// methods that it needs.
package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"modernc.org/sqlite" // and the driver called "sqlite"

	"custom-vault/internal/domain/event"
)

// Store is the open database.
type Store struct {
	writing    sync.Mutex // of writer: SQLite has one writer, and waiting for it in Go is fairer than in SQLite
	writer     *sql.Conn
	writerPool *sql.DB // has no other connection
	reader     *sql.DB
	path       string
	files      []openedFile
	locks      []*os.File

	answers  answers
	recent   recent
	writes   atomic.Int64
	routes   atomic.Pointer[[]event.Route]
	prepared map[string]*sql.Stmt // of writer, by their text: what is run for every alert
	reads    map[string]*sql.Stmt // of reader, likewise
	seq      int64                // of the last event put into the outbox; whoever holds the writer's connection owns it
}

// Open takes the folder's lock and opens the database, which it makes if need be. The folder must be there, and nobody
// else's.
func Open(ctx context.Context, dir string) (*Store, error) {
	if err := CheckDir(dir); err != nil {
		return nil, err
	}
	held, err := takeLocks(ctx, dir)
	if err != nil {
		return nil, err
	}
	s := &Store{path: filepath.Join(dir, "state.db"), locks: held, recent: recent{size: generationSize}}
	if err := s.open(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("open the store: %w", s.explain(err)), s.Close())
	}
	return s, nil
}

func (s *Store) open(ctx context.Context) (err error) {
	// As SQLite of every Linux distribution does: the same durability, without waiting for timestamps.
	if _, err = sqlite.Fdatasync(true); err != nil {
		return err
	}
	if s.writerPool, err = connect(s.path, "rwc", 1, writerCache); err != nil {
		return err
	}
	if s.writer, err = s.writerPool.Conn(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	if s.reader, err = connect(s.path, "rw", 4, readerCache); err != nil {
		return err
	}
	all, err := steps()
	if err != nil {
		return err
	}
	if err = s.migrate(ctx, all); err != nil {
		return err
	}
	if err = s.remember(); err != nil {
		return err
	}
	if err = s.reader.QueryRowContext(ctx, selectSeq).Scan(&s.seq); err != nil {
		return err
	}
	if s.reader.QueryRowContext(ctx, selectLatest).Scan(&s.recent.after) != nil {
		s.recent.after = math.MaxInt64 // Known asks the database then, and reports what is wrong with it
	}
	s.prepared, err = prepare(context.WithoutCancel(ctx), s.writer.PrepareContext, beginWrite, commitWrite,
		insertAlert, insertEvent, insertIntent, upsertIncident, upsertBookmark, upsertWait, deleteWait, upsertMemory, markSeen, markSent, markUnsent, markArrived, countWrite, selectThread, upsertThread,
		selectEntryID, selectSize, selectHashes, insertEntry)
	if err != nil {
		return err
	}
	s.reads, err = prepare(ctx, s.reader.PrepareContext, selectKnown, selectLastIncident, selectPlanState, selectSilences, selectDue, selectThread)
	return err
}

// prepare has SQLite compile queries once: that takes longer than to run them. Beside an error it returns those that
// the caller has to close.
func prepare(ctx context.Context, compile func(context.Context, string) (*sql.Stmt, error), queries ...string) (map[string]*sql.Stmt, error) {
	prepared := make(map[string]*sql.Stmt, len(queries))
	for _, query := range queries {
		statement, err := compile(ctx, query)
		if err != nil {
			return prepared, err
		}
		prepared[query] = statement
	}
	return prepared, nil
}

// Most that SQLite's page cache of each connection holds, in KiB. Readers look up keys, which are hashes and hit no
// page twice but the upper ones; the kernel holds the rest, and a page is not in memory five times.
const (
	writerCache = 2000
	readerCache = 500
)

// connect opens the database. Only in mode rwc it makes one where none is.
func connect(path, mode string, connections, cache int) (*sql.DB, error) {
	query := url.Values{
		"mode":    {mode},
		"_pragma": {"busy_timeout(5000)", "journal_mode(WAL)", "synchronous(FULL)", fmt.Sprintf("cache_size(-%d)", cache)},
	}
	db, err := sql.Open("sqlite", "file:"+(&url.URL{Path: path}).EscapedPath()+"?"+query.Encode())
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db, nil
}

// Close closes the database and gives the lock back.
func (s *Store) Close() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	var errs []error
	for _, statement := range slices.AppendSeq(slices.Collect(maps.Values(s.prepared)), maps.Values(s.reads)) {
		errs = append(errs, statement.Close())
	}
	if s.writer != nil {
		_ = s.writer.Close() // this only gives it back to its pool
	}
	for _, db := range []*sql.DB{s.reader, s.writerPool} {
		if db != nil {
			errs = append(errs, db.Close())
		}
	}
	return errors.Join(append(errs, closeAll(s.locks))...)
}
