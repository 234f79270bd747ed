package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/wait"
)

// query runs a query on the reader. Each text is prepared once: compiling takes longer than most queries do.
func (s *Store) query(ctx context.Context, query string, args []any) (*sql.Rows, error) {
	statement, ok := s.statements.Load(query)
	if !ok {
		prepared, err := s.reader.PrepareContext(ctx, query)
		if err != nil {
			return nil, err
		}
		statement, _ = s.statements.LoadOrStore(query, prepared) // the pool closes the loser of a race, too
	}
	return statement.(*sql.Stmt).QueryContext(ctx, args...)
}

// list reads rows. fields says where the columns of a row go, and what names the rows in an error.
func list[T any](ctx context.Context, s *Store, what string, fields func(*T) []any, query string, args ...any) ([]T, error) {
	ctx, done := wait.Read(ctx)
	defer done()
	rows, err := s.query(ctx, query, args)
	all, err := scanned(rows, err, fields)
	if err != nil {
		return nil, s.unread(what, err)
	}
	return all, nil
}

// scanned takes what a query returns.
func scanned[T any](rows *sql.Rows, err error, fields func(*T) []any) ([]T, error) {
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var all []T
	for rows.Next() {
		var one T
		if err := rows.Scan(fields(&one)...); err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, rows.Err()
}

// find reads the first row; ok is false where there is none.
func (s *Store) find(ctx context.Context, what string, fields []any, query string, args ...any) (ok bool, err error) {
	ctx, done := wait.Read(ctx)
	defer done()
	rows, err := s.query(ctx, query, args)
	if err != nil {
		return false, s.unread(what, err)
	}
	defer rows.Close()
	if ok = rows.Next(); ok {
		err = rows.Scan(fields...)
	}
	if err := cmp.Or(err, rows.Err()); err != nil {
		return false, s.unread(what, err)
	}
	return ok, nil
}

func (s *Store) unread(what string, err error) error {
	if errors.Is(err, context.Canceled) { // which wait.Read does to a slow one
		return fmt.Errorf("read %s: stopped waiting for the store: %w", what, err)
	}
	return fmt.Errorf("read %s: %w", what, s.engine.Explain(err))
}

// unixMillis is a time that a column holds as Unix milliseconds; 0 is the zero time.
type unixMillis time.Time

// Scan implements sql.Scanner.
func (m *unixMillis) Scan(column any) error {
	ms, ok := column.(int64)
	if !ok {
		return fmt.Errorf("a time is %T", column)
	}
	*m = unixMillis(timeOf(ms))
	return nil
}

// bit is how a column holds yes or no, in SQLite and in PostgreSQL.
func bit(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// action is one that a column holds by its name. An unknown one is Record, which nobody carries out.
type action escalation.Action

// Scan implements sql.Scanner.
func (a *action) Scan(column any) error {
	name, ok := column.(string)
	if !ok {
		return fmt.Errorf("an action is %T", column)
	}
	known, _ := escalation.ParseAction(name)
	for _, apart := range []escalation.Action{escalation.Drill, escalation.Follow} {
		if name == apart.String() {
			known = apart
		}
	}
	*a = action(known)
	return nil
}

// key is that of an alert.
type key alert.Key

// Scan implements sql.Scanner.
func (k *key) Scan(column any) error {
	bytes, ok := column.([]byte)
	if !ok || len(bytes) != len(k) {
		return fmt.Errorf("the key of an alert is %T of another length", column)
	}
	copy(k[:], bytes)
	return nil
}

func millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

func timeOf(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
