package store

import (
	"context"
	"fmt"
	"strings"
)

// AllTables lists the tables of the schema, but for the one with its version.
func AllTables() []string {
	return append(Tables(),
		"bookmarks", "credentials", "decoys", "faults", "history", "ledger", "seals", "silences", "suspects", "usage_journal", "waits")
}

// copiedAtOnce is how many rows one statement inserts. Times the columns it must stay below 32,766, SQLite's limit.
const copiedAtOnce = 200

// CopyTo copies every row into another store, in one transaction. Nobody else may write to either. The other one must be new, or
// a copy of this one that has not gone on by itself.
func (s *Store) CopyTo(ctx context.Context, to *Store) (rows int64, err error) {
	ours, err := s.History(ctx)
	if err != nil {
		return 0, err
	}
	theirs, err := to.History(ctx)
	if err != nil {
		return 0, err
	}
	if theirs.Writes > 0 && theirs != ours {
		return 0, fmt.Errorf("%s is not empty: a daemon has written to it", to.engine.Name())
	}
	err = to.transact(ctx, func(w *transaction) error {
		for _, table := range AllTables() {
			copied, err := s.copyTable(ctx, w, table)
			if rows += copied; err != nil {
				return fmt.Errorf("copy table %s: %w", table, err)
			}
		}
		return nil
	})
	return rows, err
}

func (s *Store) copyTable(ctx context.Context, w *transaction, table string) (copied int64, err error) {
	rows, err := s.reader.QueryContext(ctx, `SELECT * FROM `+table) //nolint:gosec // a name of our schema
	if err != nil {
		return 0, err
	}
	defer rows.Close()
	columns, err := rows.ColumnTypes()
	if err != nil {
		return 0, err
	}
	names, row, fields := make([]string, len(columns)), make([]any, len(columns)), make([]any, len(columns))
	for i, column := range columns {
		names[i], fields[i] = column.Name(), &row[i]
	}
	var waiting []any
	for err = w.exec(`DELETE FROM ` + table); err == nil && rows.Next(); copied++ {
		if err := rows.Scan(fields...); err != nil {
			return 0, err
		}
		for i, value := range row {
			waiting = append(waiting, asColumn(value, columns[i].DatabaseTypeName()))
		}
		if len(waiting) == copiedAtOnce*len(columns) {
			err, waiting = w.insert(table, names, waiting), waiting[:0]
		}
	}
	if err == nil && len(waiting) > 0 {
		err = w.insert(table, names, waiting)
	}
	if err != nil {
		return 0, err
	}
	return copied, rows.Err()
}

// asColumn gives a value the type of its column: SQLite keeps text and bytes in either.
func asColumn(value any, columnType string) any {
	switch value := value.(type) {
	case string:
		if columnType == "BYTEA" {
			return []byte(value)
		}
	case []byte:
		if columnType == "TEXT" {
			return string(value)
		}
		return append([]byte{}, value...) // empty is not NULL
	}
	return value
}

func (w *transaction) insert(table string, columns []string, values []any) error {
	return w.exec(`INSERT INTO `+table+` (`+strings.Join(columns, ", ")+`) VALUES `+tuples(len(values)/len(columns), len(columns)), values...)
}
