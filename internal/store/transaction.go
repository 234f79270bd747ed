package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"

	"custom-vault/internal/domain/alert"
)

// transaction is one write under way.
type transaction struct {
	s   *Store
	ctx context.Context // never ends: see write
	// failed is the first error of a statement. SQLite may have rolled back by itself then, as on a full disk, and
	// would commit each further statement alone. So none is run.
	failed error

	before map[alert.Key]bool // alerts of this commit that were handled already
}

// write runs f in one transaction, which is on the disk when write returns nil, and of which nothing is there
// otherwise. A transaction that has begun is not broken off when ctx ends: it is a matter of milliseconds, and a commit
// that was interrupted would leave its caller in doubt.
func (s *Store) write(ctx context.Context, f func(*transaction) error) error {
	defer s.answers.suspend()()
	return s.writeRoutine(ctx, f)
}

// writeRoutine is write for a transaction that changes no intent, plan or silence.
func (s *Store) writeRoutine(ctx context.Context, f func(*transaction) error) error {
	if err := errors.Join(ctx.Err(), s.inPlace()); err != nil {
		return err
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	// No done channel: the driver would start a goroutine for each statement to watch it.
	w := &transaction{s: s, ctx: context.WithoutCancel(ctx), before: make(map[alert.Key]bool)}
	if err := w.whole(f); err != nil {
		_, _ = s.writer.ExecContext(w.ctx, rollbackWrite) // it fails where SQLite has rolled back by itself
		return err
	}
	s.writes.Add(1)
	return nil
}

// These stand in place of sql.Tx, which wakes another thread twice for each transaction.
const (
	beginWrite    = `BEGIN IMMEDIATE`
	commitWrite   = `COMMIT`
	rollbackWrite = `ROLLBACK`
)

// whole runs f between begin and commit.
func (w *transaction) whole(f func(*transaction) error) error {
	if err := w.exec(beginWrite); err != nil {
		return fmt.Errorf("begin: %w", w.s.explain(err))
	}
	err := f(w)
	if _, counted := w.s.prepared[countWrite]; err == nil && counted { // not before the schema is there
		err = w.exec(countWrite)
	}
	if err != nil {
		return w.s.explain(err)
	}
	if err := w.exec(commitWrite); err != nil {
		return fmt.Errorf("commit: %w", w.s.explain(err))
	}
	return nil
}

// exec runs a statement.
func (w *transaction) exec(query string, args ...any) error {
	_, err := w.run(query, args)
	return err
}

// changed is exec with the number of rows that the statement changed.
func (w *transaction) changed(query string, args ...any) (int64, error) {
	result, err := w.run(query, args)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func (w *transaction) run(query string, args []any) (result sql.Result, err error) {
	switch prepared := w.s.prepared[query]; {
	case w.failed != nil:
	case prepared != nil:
		result, w.failed = prepared.ExecContext(w.ctx, args...)
	default:
		result, w.failed = w.s.writer.ExecContext(w.ctx, query, args...)
	}
	return result, w.failed
}

// row asks for one row.
func (w *transaction) row(query string, args ...any) (row *sql.Row) {
	if prepared := w.s.prepared[query]; prepared != nil {
		row = prepared.QueryRowContext(w.ctx, args...)
	} else {
		row = w.s.writer.QueryRowContext(w.ctx, query, args...)
	}
	w.failed = cmp.Or(w.failed, row.Err())
	return row
}

// rows asks for any number of rows.
func (w *transaction) rows(query string, args ...any) (*sql.Rows, error) {
	rows, err := w.s.writer.QueryContext(w.ctx, query, args...)
	w.failed = cmp.Or(w.failed, err)
	return rows, err
}

// nextSeq gives the next place in the outbox. It does not go by the clock, which may be set back.
func (w *transaction) nextSeq() int64 {
	w.s.seq++
	return w.s.seq
}
