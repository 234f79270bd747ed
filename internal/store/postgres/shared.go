package postgres

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"custom-vault/internal/config"
)

//go:embed shared.sql
var sharedTables string

// sharedNames are those tables, for SQL.
const sharedNames = `('lease', 'managers', 'streams', 'inbox', 'halts', 'resumed', 'calls', 'spools', 'request_log')`

func createShared(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, sharedTables)
	return err
}

// Shared is one manager's access to what all managers write without the lease: heartbeats, the inbox, halts, commands for the
// leader, and requests to Vault. All its times are ages by the database's clock. It is safe for concurrent use.
type Shared struct {
	// ID is that of the manager.
	ID string

	url string
	db  *sql.DB
}

const sharedConnections = 4

// Connect only reads the CA file: the database may be away.
func Connect(cfg config.Store, manager string) (*Shared, error) {
	from, err := connector(cfg)
	if err != nil {
		return nil, fmt.Errorf("open the store: %w", err)
	}
	return &Shared{ID: manager, url: cfg.URL, db: pool(from, sharedConnections)}, nil
}

// IsEmpty reports whether an error says that no manager has used the database yet.
func IsEmpty(err error) bool {
	refused, ok := errors.AsType[*pgconn.PgError](err)
	return ok && refused.Code == "42P01" // undefined_table
}

// Close closes the connections.
func (s *Shared) Close() error { return s.db.Close() }

func (s *Shared) failed(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, explain(s.url, err))
}

func (s *Shared) exec(ctx context.Context, what, query string, args ...any) (rows int64, err error) {
	result, err := s.db.ExecContext(ctx, query, args...)
	if err != nil {
		return 0, s.failed(what, err)
	}
	return result.RowsAffected()
}

func (s *Shared) transact(ctx context.Context, what string, do func(*sql.Tx) error) error {
	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return s.failed(what, err)
	}
	defer func() { _ = tx.Rollback() }() // fails after Commit
	if err := do(tx); err != nil {
		return s.failed(what, err)
	}
	return s.failed(what, tx.Commit())
}

func list[T any](ctx context.Context, s *Shared, what string, fields func(*T) []any, query string, args ...any) (all []T, err error) {
	rows, err := s.db.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, s.failed(what, err)
	}
	defer rows.Close()
	for err == nil && rows.Next() {
		var one T
		err = rows.Scan(fields(&one)...)
		all = append(all, one)
	}
	if err = errors.Join(err, rows.Err()); err != nil {
		return nil, s.failed(what, err)
	}
	return all, nil
}

// ageOf is SQL for how long ago a column's time was, in the unit of time.Duration.
func ageOf(column string) string {
	return `CAST(EXTRACT(EPOCH FROM clock_timestamp()-` + column + `)*1000 AS BIGINT)*1000000`
}

// interval is a duration as a parameter.
func interval(d time.Duration) string { return fmt.Sprintf("%d milliseconds", d.Milliseconds()) }
