package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"custom-vault/internal/respond/response"
)

func (w *transaction) holds(all []response.Hold) error {
	for _, h := range all {
		detail, err := json.Marshal(h)
		if err == nil {
			err = w.exec(`INSERT INTO disabled (plan, cluster, entity, until, ended, detail) VALUES ($1,$2,$3,$4,$5,$6)
  ON CONFLICT (plan) DO UPDATE SET until=excluded.until, ended=excluded.ended, detail=excluded.detail`,
				h.Plan, h.Cluster, h.Entity, millis(h.Until), millis(h.Ended), string(detail))
		}
		if err != nil {
			return fmt.Errorf("keep that entity %s is disabled: %w", h.Entity, err)
		}
	}
	return nil
}

// holds gives those that last, or have ended since a time.
func (s *Store) holds(ctx context.Context, since time.Time) ([]response.Hold, error) {
	details, err := list(ctx, s, "disabled entities", func(detail *string) []any { return []any{detail} },
		`SELECT detail FROM disabled WHERE ended=0 OR ended>=$1 ORDER BY until, plan`, millis(since))
	all := make([]response.Hold, len(details))
	for i, detail := range details {
		if err := json.Unmarshal([]byte(detail), &all[i]); err != nil {
			return nil, fmt.Errorf("read a disabled entity: %w", err)
		}
	}
	return all, err
}
