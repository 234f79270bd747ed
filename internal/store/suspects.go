package store

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
)

// Suspect is an alert about a request with our own token that waits for the id of an answer of ours.
type Suspect struct {
	Key   alert.Key
	Until time.Time
	Alert string // JSON
}

const (
	insertSuspect = `INSERT INTO suspects (key, until, alert) VALUES ($1,$2,$3) ON CONFLICT DO NOTHING`
	deleteSuspect = `DELETE FROM suspects WHERE key=$1`
)

// suspects keeps those that came, and lets go of those that were judged: one that does not wait at all is both.
func (w *transaction) suspects(came []Suspect, settled []alert.Key) error {
	for i := range came {
		s := &came[i]
		if w.before[s.Key] {
			continue
		}
		if err := w.exec(insertSuspect, s.Key[:], millis(s.Until), s.Alert); err != nil {
			return fmt.Errorf("keep suspect %s: %w", s.Key, err)
		}
	}
	for _, key := range settled {
		if err := w.exec(deleteSuspect, key[:]); err != nil {
			return fmt.Errorf("let suspect %s go: %w", key, err)
		}
	}
	return nil
}

// Suspects returns those that wait, the first to be judged first: after a restart they wait on.
func (s *Store) Suspects(ctx context.Context) ([]Suspect, error) {
	return list(ctx, s, "suspects", func(waits *Suspect) []any {
		return []any{(*key)(&waits.Key), (*unixMillis)(&waits.Until), &waits.Alert}
	},
		`SELECT key, until, alert FROM suspects ORDER BY until`)
}
