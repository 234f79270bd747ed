package store

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/respond/response"
)

// offspring keeps what was made with tokens.
func (w *transaction) offspring(all []response.Offspring) error {
	for _, o := range all {
		if err := w.exec(`INSERT INTO offspring (cluster, parent, child, lease, at, entity, address, expires)
  VALUES ($1,$2,$3,$4,$5,$6,$7,$8) ON CONFLICT DO NOTHING`,
			o.Cluster, o.Parent, o.Child, bit(o.Lease), millis(o.At), o.Entity, o.Address, millis(o.Expires)); err != nil {
			return fmt.Errorf("keep what was made with a token: %w", err)
		}
	}
	return nil
}

// OffspringOf gives what was made with any of the tokens, or with a token of the entity unless that is empty: the newest
// ones up to a limit, the oldest first.
func (s *Store) OffspringOf(ctx context.Context, cluster, entity string, accessors []string, limit int) (all []response.Offspring, err error) {
	add := func(where string, values ...string) error {
		args := []any{cluster, limit}
		for _, value := range values {
			args = append(args, value)
		}
		some, err := list(ctx, s, "what was made with a token", func(o *response.Offspring) []any {
			return []any{&o.Cluster, &o.Parent, &o.Child, &o.Lease, (*unixMillis)(&o.At), &o.Entity, &o.Address, (*unixMillis)(&o.Expires)}
		}, `SELECT cluster, parent, child, lease, at, entity, address, expires FROM offspring WHERE cluster=$1 AND `+where+
			` ORDER BY +at DESC LIMIT $2`, args...)
		all = append(all, some...)
		return err
	}
	if entity != "" {
		err = add(`entity=$3 AND entity<>''`, entity)
	}
	for chunk := range slices.Chunk(accessors, keysAtOnce) {
		err = cmp.Or(err, add(`parent IN (`+placesFrom(3, len(chunk))+`)`, chunk...))
	}
	slices.SortFunc(all, func(a, b response.Offspring) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Child, b.Child)) })
	all = slices.Compact(all)
	return all[max(0, len(all)-limit):], err
}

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
