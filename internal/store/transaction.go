package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"

	"custom-vault/internal/domain/alert"
)

// transaction is a sql.Tx with the state that its statements share.
type transaction struct {
	s        *Store
	tx       *sql.Tx
	ctx      context.Context      // is never cancelled: see write
	prepared map[string]*sql.Stmt // by query text; sql.Tx closes them
	// failed is the first error of a statement, after which exec runs no other. On a full disk SQLite rolls back by
	// itself, and would commit each further statement alone.
	failed error

	seq    int64              // of the last event that this transaction has queued
	before map[alert.Key]bool // alerts of this commit that were stored already
}

// write runs f in one transaction, which is durable when write returns nil and leaves nothing otherwise. ctx cannot
// cancel a transaction that has begun: it takes milliseconds, and an interrupted commit would have no known outcome.
func (s *Store) write(ctx context.Context, f func(*transaction) error) error {
	return s.transact(ctx, func(w *transaction) error {
		if err := f(w); err != nil {
			return err
		}
		return w.exec(countWrite)
	})
}

// transact is write without the count in table history, which a migration may have yet to create.
func (s *Store) transact(ctx context.Context, f func(*transaction) error) error {
	if err := errors.Join(ctx.Err(), s.engine.Check()); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)
	tx, err := s.writer.BeginTx(ctx, nil)
	if err != nil {
		return fmt.Errorf("begin: %w", s.engine.Explain(err))
	}
	defer func() { _ = tx.Rollback() }() // fails after Commit, and where the database has rolled back by itself
	if err := s.engine.Fence(ctx, tx); err != nil {
		return fmt.Errorf("begin: %w", s.engine.Explain(err))
	}
	w := &transaction{s: s, tx: tx, ctx: ctx, prepared: make(map[string]*sql.Stmt), before: make(map[alert.Key]bool)}
	if err := f(w); err != nil {
		return s.engine.Explain(err)
	}
	if err := tx.Commit(); err != nil {
		return fmt.Errorf("commit: %w", s.engine.Explain(err))
	}
	return nil
}

// exec runs a statement. A text without arguments may have several.
func (w *transaction) exec(query string, args ...any) error {
	_, err := w.changed(query, args...)
	return err
}

// changed is exec that returns the number of changed rows.
func (w *transaction) changed(query string, args ...any) (int64, error) {
	var result sql.Result
	if w.failed == nil {
		result, w.failed = w.run(query, args)
	}
	if w.failed != nil {
		return 0, w.failed
	}
	return result.RowsAffected()
}

// run prepares a statement once for each transaction: a commit runs the same one for hundreds of alerts.
func (w *transaction) run(query string, args []any) (sql.Result, error) {
	if len(args) == 0 {
		return w.tx.ExecContext(w.ctx, query)
	}
	statement, err := w.prepare(query)
	if err != nil {
		return nil, err
	}
	return statement.ExecContext(w.ctx, args...)
}

func (w *transaction) prepare(query string) (statement *sql.Stmt, err error) {
	if statement = w.prepared[query]; statement == nil {
		statement, err = w.tx.PrepareContext(w.ctx, query)
		w.prepared[query] = statement
	}
	return statement, err
}

// row queries one row.
func (w *transaction) row(query string, args ...any) *sql.Row {
	row := w.tx.QueryRowContext(w.ctx, query, args...)
	w.failed = cmp.Or(w.failed, row.Err())
	return row
}

// rows queries any number of rows.
func (w *transaction) rows(query string, args ...any) (*sql.Rows, error) {
	var statement *sql.Stmt
	if w.failed == nil {
		statement, w.failed = w.prepare(query)
	}
	if w.failed != nil {
		return nil, w.failed
	}
	rows, err := statement.QueryContext(w.ctx, args...)
	w.failed = err
	return rows, err
}

// nextSeq returns the next position in the outbox: the number of the transaction, then 20 bits that count its events.
// It depends neither on the clock nor on the process. An error fails the statement that uses the result.
func (w *transaction) nextSeq() int64 {
	if w.seq == 0 {
		var writes int64
		err := w.row(`SELECT writes FROM history`).Scan(&writes)
		w.seq, w.failed = (writes+1)<<20, cmp.Or(w.failed, err)
	}
	w.seq++
	return w.seq
}
