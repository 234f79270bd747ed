package store

import (
	"context"
	"encoding/json"
	"fmt"

	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/respond/ledger"
)

const decoyVersion = 1

// storedDecoy is the column detail of a decoy.
type storedDecoy struct {
	V int `json:"v"`
	decoy.Decoy
}

// SaveDecoys adds or replaces decoys, in one transaction with ledger entries.
func (s *Store) SaveDecoys(ctx context.Context, decoys []decoy.Decoy, entries ...ledger.Entry) error {
	const upsert = `INSERT INTO decoys (id, created, detail) VALUES ($1,$2,$3) ON CONFLICT (id) DO UPDATE SET detail=excluded.detail`
	return s.write(ctx, func(w *transaction) error {
		for _, d := range decoys {
			detail, err := json.Marshal(storedDecoy{decoyVersion, d})
			if err == nil {
				err = w.exec(upsert, d.ID, millis(d.Created), string(detail))
			}
			if err != nil {
				return fmt.Errorf("store %s: %w", d.ID, err)
			}
		}
		return w.record(entries...)
	})
}

// RemoveDecoy deletes a decoy, in one transaction with a ledger entry.
func (s *Store) RemoveDecoy(ctx context.Context, id string, entry ledger.Entry) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.exec(`DELETE FROM decoys WHERE id=$1`, id); err != nil {
			return fmt.Errorf("remove %s: %w", id, err)
		}
		return w.record(entry)
	})
}

// Decoys returns all decoys, the oldest first.
func (s *Store) Decoys(ctx context.Context) ([]decoy.Decoy, error) {
	details, err := list(ctx, s, "the decoys", func(detail *string) []any { return []any{detail} },
		`SELECT detail FROM decoys ORDER BY created, id`)
	if err != nil {
		return nil, err
	}
	decoys := make([]decoy.Decoy, len(details))
	for i, detail := range details {
		var stored storedDecoy
		if err := json.Unmarshal([]byte(detail), &stored); err != nil {
			return nil, fmt.Errorf("read a decoy: %w", err)
		}
		if stored.V != decoyVersion {
			return nil, fmt.Errorf("read a decoy: it has version %d, and this release knows version %d", stored.V, decoyVersion)
		}
		decoys[i] = stored.Decoy
	}
	return decoys, nil
}
