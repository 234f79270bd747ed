package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/respond/ledger"
)

const acceptedRules = "accepted-rules"

// neverPruned is the time of a memory that must outlive store.keep.
var neverPruned = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// AcceptedRules returns what KeepAcceptedRules has stored; found is false if it never did.
func (s *Store) AcceptedRules(ctx context.Context) (text string, found bool, err error) {
	const query = `SELECT detail FROM memories WHERE kind=$1 AND cluster='' AND subject=''`
	found, err = s.find(ctx, "the accepted rules", []any{&text}, query, acceptedRules)
	return text, found, err
}

// KeepAcceptedRules stores the accepted rules, in one transaction with the entries.
func (s *Store) KeepAcceptedRules(ctx context.Context, text string, entries ...ledger.Entry) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.memories([]Memory{{Kind: acceptedRules, Last: neverPruned, Detail: text}}); err != nil {
			return err
		}
		return w.record(entries...)
	})
}

// LastRuleSet returns the rules that decided last, as they were written down.
func (r *Reader) LastRuleSet(ctx context.Context) (text string, found bool, err error) {
	err = r.db.QueryRowContext(ctx, `SELECT detail FROM memories WHERE kind='rules' ORDER BY last DESC LIMIT 1`).Scan(&text)
	if errors.Is(err, sql.ErrNoRows) {
		return "", false, nil
	}
	return text, err == nil, err
}

// RecentDecisions returns the alerts since a time that were stored with their grounds, the newest first.
func (r *Reader) RecentDecisions(ctx context.Context, since time.Time, limit int) ([]Alert, error) {
	rows, err := r.db.QueryContext(ctx, selectKept+`WHERE kept>=$1 AND length(grounds)>0 ORDER BY kept DESC LIMIT $2`, millis(since), limit)
	all, err := scanned(rows, err, keptFields)
	if err != nil {
		return nil, fmt.Errorf("read recent decisions: %w", err)
	}
	return all, nil
}
