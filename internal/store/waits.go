package store

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
)

// Wait is an alert that was decided on and may be decided again.
type Wait struct {
	Key    alert.Key
	Awaits string // what has to become known
	Since  time.Time
	Detail string // JSON; empty: it waits no longer
}

const (
	upsertWait = `INSERT INTO waits (key, awaits, since, detail) VALUES ($1,$2,$3,$4)
  ON CONFLICT (key, awaits) DO UPDATE SET since=excluded.since, detail=excluded.detail`
	deleteWait = `DELETE FROM waits WHERE key=$1 AND awaits=$2`
)

// waits keeps alerts that wait, and lets go of those that wait no longer, in the order in which that was found.
func (w *transaction) waits(waits []Wait) error {
	for i := range waits {
		wait := &waits[i]
		var err error
		if wait.Detail == "" {
			err = w.exec(deleteWait, wait.Key[:], wait.Awaits)
		} else if !w.before[wait.Key] {
			err = w.exec(upsertWait, wait.Key[:], wait.Awaits, millis(wait.Since), wait.Detail)
		}
		if err != nil {
			return fmt.Errorf("keep that alert %s waits: %w", wait.Key, err)
		}
	}
	return nil
}

// Waits returns the alerts that wait, the oldest first.
func (s *Store) Waits(ctx context.Context) ([]Wait, error) {
	return list(ctx, s, "alerts that wait", func(wait *Wait) []any {
		return []any{(*key)(&wait.Key), &wait.Awaits, (*unixMillis)(&wait.Since), &wait.Detail}
	}, `SELECT key, awaits, since, detail FROM waits ORDER BY since, key`)
}
