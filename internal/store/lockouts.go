package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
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

// OffspringOf gives what was made with any of the tokens, the oldest first.
func (s *Store) OffspringOf(ctx context.Context, cluster string, accessors ...string) (all []response.Offspring, err error) {
	for chunk := range slices.Chunk(accessors, knownAtOnce) {
		args := []any{cluster}
		for _, accessor := range chunk {
			args = append(args, accessor)
		}
		some, err := list(ctx, s, "what was made with a token", func(o *response.Offspring) []any {
			return []any{&o.Cluster, &o.Parent, &o.Child, &o.Lease, (*unixMillis)(&o.At), &o.Entity, &o.Address, (*unixMillis)(&o.Expires)}
		}, `SELECT cluster, parent, child, lease, at, entity, address, expires FROM offspring WHERE cluster=$1 AND parent IN (`+placesFrom(2, len(chunk))+`) ORDER BY at, child`, args...)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// KeepDisabled keeps that an entity is disabled, or is about to be.
func (s *Store) KeepDisabled(ctx context.Context, d revoke.Disabled) error {
	return s.write(ctx, func(w *transaction) error { return w.keepDisabled(d) })
}

func (w *transaction) keepDisabled(d revoke.Disabled) error {
	detail, err := json.Marshal(d)
	if err == nil {
		err = w.exec(`INSERT INTO disabled (plan, cluster, entity, until, ended, detail) VALUES ($1,$2,$3,$4,$5,$6)
  ON CONFLICT (plan) DO UPDATE SET until=excluded.until, ended=excluded.ended, detail=excluded.detail`,
			d.Plan, d.Cluster, d.Entity, millis(d.Until), millis(d.Ended), string(detail))
	}
	if err != nil {
		return fmt.Errorf("keep that entity %s is disabled: %w", d.Entity, err)
	}
	return nil
}

// EndDisabled keeps what became of an entity that was disabled, with the event and the entry that tell it.
func (s *Store) EndDisabled(ctx context.Context, d revoke.Disabled, at time.Time, entry ledger.Entry, events ...event.Message) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.keepDisabled(d); err != nil {
			return err
		}
		if err := w.record(entry); err != nil {
			return err
		}
		return w.events(events, at)
	})
}

// Disabled gives the entities that custom-vault has disabled and nobody has enabled since, the first to be enabled
// first, and besides what became of the one of a plan.
func (s *Store) Disabled(ctx context.Context, plan string) ([]revoke.Disabled, error) {
	details, err := list(ctx, s, "disabled entities", func(detail *string) []any { return []any{detail} },
		`SELECT detail FROM disabled WHERE ended=0 OR plan=$1 ORDER BY until, plan`, plan)
	if err != nil {
		return nil, err
	}
	all := make([]revoke.Disabled, len(details))
	for i, detail := range details {
		if err := json.Unmarshal([]byte(detail), &all[i]); err != nil {
			return nil, fmt.Errorf("read a disabled entity: %w", err)
		}
	}
	return all, nil
}

// Revocations gives the plans to revoke tokens that ended since a time, the oldest first.
func (s *Store) Revocations(ctx context.Context, since time.Time) ([]response.Plan, error) {
	return list(ctx, s, "revocations", planFields, `SELECT `+planColumns+` FROM plans WHERE action='revoke' AND ended>=$1 ORDER BY ended, id`, millis(since))
}
