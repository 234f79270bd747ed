package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
)

// Errors of silences.
var (
	ErrSilences  = fmt.Errorf("there are %d silences, and there can be no more: end one first", escalation.MaxSilences)
	ErrNoSilence = errors.New("there is no such silence: enrich silence list shows them")
)

// AddSilence keeps a silence, unless there are too many, and forgets those that are over.
func (s *Store) AddSilence(ctx context.Context, silence escalation.Silence, entry ledger.Entry) error {
	detail, err := json.Marshal(silence)
	if err != nil {
		return fmt.Errorf("keep silence %s: %w", silence.ID, err)
	}
	return s.write(ctx, func(w *transaction) error {
		if err := w.exec(`DELETE FROM silences WHERE until<=$1`, millis(silence.Begin)); err != nil {
			return fmt.Errorf("forget old silences: %w", err)
		}
		added, err := w.changed(`INSERT INTO silences (id, until, detail) SELECT $1, $2, $3 WHERE (SELECT count(*) FROM silences)<$4`,
			silence.ID, millis(silence.Until), string(detail), escalation.MaxSilences)
		switch {
		case err != nil:
			return fmt.Errorf("keep silence %s: %w", silence.ID, err)
		case added == 0:
			return ErrSilences
		}
		return w.record(entry)
	})
}

// EndSilence ends a silence before its time.
func (s *Store) EndSilence(ctx context.Context, id string, entry ledger.Entry) error {
	return s.write(ctx, func(w *transaction) error {
		ended, err := w.changed(`DELETE FROM silences WHERE id=$1 AND until>$2`, id, millis(entry.At))
		switch {
		case err != nil:
			return fmt.Errorf("end silence %s: %w", id, err)
		case ended == 0:
			return ErrNoSilence
		}
		return w.record(entry)
	})
}

const selectSilences = `SELECT detail FROM silences WHERE until>$1 ORDER BY until, id`

// Silences gives those that are not over, the first to end first.
func (s *Store) Silences(ctx context.Context, now time.Time) ([]escalation.Silence, error) {
	details, err := list(ctx, s, "silences", func(detail *string) []any { return []any{detail} },
		selectSilences, millis(now))
	all := make([]escalation.Silence, len(details))
	for i, detail := range details {
		if err == nil {
			err = json.Unmarshal([]byte(detail), &all[i])
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read silences: %w", err)
	}
	return all, nil
}
