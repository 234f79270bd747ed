package store

import (
	"context"
	"fmt"

	"custom-vault/internal/respond/ledger"
)

// pins is the kind of memory that says which identities a protected name stands for. Its subject is the name.
const pins = "pins"

// Pins returns what KeepPin has stored.
func (r *Reader) Pins(ctx context.Context) ([]Memory, error) {
	rows, err := r.db.QueryContext(ctx, `SELECT cluster, subject, detail FROM memories WHERE kind=$1`, pins)
	all, err := scanned(rows, err, func(m *Memory) []any { return []any{&m.Cluster, &m.Subject, &m.Detail} })
	if err != nil {
		return nil, fmt.Errorf("read the pins of protected names: %w", err)
	}
	return all, nil
}

// KeepPin stores the pin of a protected name, in one transaction with the entries. It is never pruned.
func (s *Store) KeepPin(ctx context.Context, cluster, name, text string, entries ...ledger.Entry) error {
	return s.write(ctx, func(w *transaction) error {
		if err := w.memories([]Memory{{Kind: pins, Cluster: cluster, Subject: name, Last: neverPruned, Detail: text}}); err != nil {
			return err
		}
		return w.record(entries...)
	})
}
