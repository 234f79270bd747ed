package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"custom-vault/internal/domain/loss"
)

// losses is the kind of memory under which lost audit records are kept.
const losses = "loss"

// KeepLosses adds losses, or brings them up to date.
func (s *Store) KeepLosses(ctx context.Context, all []loss.Loss) error {
	memories := make([]Memory, len(all))
	for i, l := range all {
		detail, err := json.Marshal(l)
		if err != nil {
			return fmt.Errorf("encode a loss of audit records: %w", err)
		}
		memories[i] = Memory{Kind: losses, Cluster: l.Cluster, Subject: l.Key(), Last: l.Until, Detail: string(detail)}
	}
	return s.write(ctx, func(w *transaction) error { return w.memories(memories) })
}

const selectLosses = `SELECT detail FROM memories WHERE kind=$1 AND last>=$2 ORDER BY last`

// Losses returns those that lasted until a time or longer, the oldest first.
func (s *Store) Losses(ctx context.Context, since time.Time) ([]loss.Loss, error) {
	return decodeLosses(list(ctx, s, "lost audit records", detailOf, selectLosses, losses, millis(since)))
}

// Losses is Store.Losses.
func (r *Reader) Losses(ctx context.Context, since time.Time) ([]loss.Loss, error) {
	rows, err := r.db.QueryContext(ctx, selectLosses, losses, millis(since))
	return decodeLosses(scanned(rows, err, detailOf))
}

func detailOf(detail *string) []any { return []any{detail} }

func decodeLosses(details []string, err error) ([]loss.Loss, error) {
	all := make([]loss.Loss, len(details))
	for i := 0; i < len(details) && err == nil; i++ {
		err = json.Unmarshal([]byte(details[i]), &all[i])
	}
	if err != nil {
		return nil, fmt.Errorf("read the losses of audit records: %w", err)
	}
	return all, nil
}
