package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/usage"
)

// losses is the kind of memory under which lost audit records are kept.
const losses = "loss"

// auditMeters is the kind of memory for how far each stream of audit records is measured.
const auditMeters = "audit-meter"

// Meters returns those that were in use at a time or later.
func (s *Store) Meters(ctx context.Context, since time.Time) ([]loss.Meter, error) {
	memories, err := s.Memories(ctx, auditMeters, since)
	if err != nil {
		return nil, err
	}
	meters := make([]loss.Meter, len(memories))
	for i, memory := range memories {
		if err := json.Unmarshal([]byte(memory.Detail), &meters[i]); err != nil {
			return nil, fmt.Errorf("read the counts of audit records: %w", err)
		}
	}
	return meters, nil
}

// KeepLosses adds losses and the meters that found them, or brings them up to date.
func (s *Store) KeepLosses(ctx context.Context, all []loss.Loss, meters ...loss.Meter) error {
	memories := make([]Memory, len(all))
	for i, l := range all {
		detail, err := json.Marshal(l)
		if err != nil {
			return fmt.Errorf("encode a loss of audit records: %w", err)
		}
		memories[i] = Memory{Kind: losses, Cluster: l.Cluster, Subject: l.Key(), Last: l.Until, Detail: string(detail)}
	}
	for _, m := range meters {
		detail, err := json.Marshal(m)
		if err != nil {
			return fmt.Errorf("encode the counts of audit records: %w", err)
		}
		subject := fmt.Sprintf("%s %+q", m.Agent, m.Location)
		memories = append(memories, Memory{Kind: auditMeters, Cluster: m.Cluster, Subject: subject, Last: m.Used, Detail: string(detail)})
	}
	return s.write(ctx, func(w *transaction) error {
		for _, l := range all { // the usage index outlives the memories
			if err := w.usageSpans(l.Cluster, spanLost, []usage.Span{{From: l.From, Until: l.Until}}); err != nil {
				return err
			}
		}
		return w.memories(memories)
	})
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
