// Package store is the daemon's state, in SQL that SQLite and PostgreSQL both understand. What differs between
// databases is behind Engine; package engines opens a store, and package storetest is the suite for every engine.
//
// The store caches no data, so every answer is the database's. It never decides anything: each consumer declares the
// few methods that it needs, and knows what a row means.
package store

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/domain/event"
)

// Why a store cannot be used.
var (
	ErrLocked    = errors.New("the store is in use by another process")
	ErrTakenOver = errors.New("another daemon has taken the store over")
	ErrNone      = fs.ErrNotExist // no daemon has made it yet
)

// Engine is an open database. Its methods are safe for concurrent use.
type Engine interface {
	// Name identifies the database in messages, such as by its path.
	Name() string
	// Pools returns the connections for transactions and those for queries; they may be the same. Transactions of the
	// writer must be serializable, and durable when Commit returns.
	Pools() (writer, reader *sql.DB)
	// Dialect adapts a step of the schema, which is portable as it is. The comment /* clustered */ behind a table says
	// that its rows are best kept in the order of its primary key.
	Dialect(schema string) string
	// BatchRows is how many rows one statement takes at most.
	BatchRows() int
	// Check fails if a write would be lost although the database reports success. The store calls it before each one.
	Check() error
	// Fence is the first thing in each transaction. It fails with ErrTakenOver if this process may not write any more.
	Fence(ctx context.Context, tx *sql.Tx) error
	// Lease says for how long this process is surely the only one that may write.
	Lease() Lease
	// Explain adds to an error of the driver what the operator can do. It returns other errors unchanged.
	Explain(err error) error
	// Size returns how many bytes of the database are in use.
	Size(ctx context.Context) (int64, error)
	// Close closes the pools, and releases all else that the engine holds.
	Close() error
}

// Lease is the right to write, and to act. The zero value lasts as long as the store is open.
type Lease struct {
	Fence int64     // greater than that of every lease before
	Until time.Time // by this machine's monotonic clock; each renewal moves it
}

// Over reports whether another daemon may have the store by now.
func (l Lease) Over(now time.Time) bool { return !l.Until.IsZero() && !now.Before(l.Until) }

// Store is the open database. It is safe for concurrent use.
type Store struct {
	engine         Engine
	writer, reader *sql.DB
	statements     sync.Map   // query text → *sql.Stmt of reader
	folding        sync.Mutex // keeps folding and learning of usage apart
	routes         atomic.Pointer[[]event.Route]
}

// New migrates the engine's database to the newest schema. The store owns the engine, and closes it also if New fails.
func New(ctx context.Context, engine Engine) (*Store, error) {
	s := &Store{engine: engine}
	s.writer, s.reader = engine.Pools()
	all, err := steps()
	if err == nil {
		err = s.migrate(ctx, all)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Size returns how many bytes of the database are in use.
func (s *Store) Size(ctx context.Context) (int64, error) {
	size, err := s.engine.Size(ctx)
	if err != nil {
		return 0, s.unread("the size of the store", err)
	}
	return size, nil
}

// Check fails if the engine knows that no write would last.
func (s *Store) Check() error { return s.engine.Check() }

// Lease is that of the engine.
func (s *Store) Lease() Lease { return s.engine.Lease() }

// Close closes the engine, and with it all prepared statements.
func (s *Store) Close() error { return s.engine.Close() }
