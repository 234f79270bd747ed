package store

import (
	"context"
	"fmt"

	"custom-vault/internal/vault/sealwatch"
)

// KeepSeals keeps when witnesses said that something was sealed; of each the last time.
func (s *Store) KeepSeals(ctx context.Context, seals ...sealwatch.Seal) error {
	return s.write(ctx, func(w *transaction) error {
		for _, seal := range seals {
			if err := w.exec(`INSERT INTO seals (cluster, agent, witness, at) VALUES ($1,$2,$3,$4)
  ON CONFLICT (cluster, agent, witness) DO UPDATE SET at=excluded.at WHERE excluded.at>seals.at`,
				seal.Cluster, string(seal.Agent), string(seal.Witness), millis(seal.At)); err != nil {
				return fmt.Errorf("keep that cluster %s was sealed: %w", seal.Cluster, err)
			}
		}
		return nil
	})
}

// Seals returns what KeepSeals has kept.
func (s *Store) Seals(ctx context.Context) ([]sealwatch.Seal, error) {
	return list(ctx, s, "seals", func(seal *sealwatch.Seal) []any {
		return []any{&seal.Cluster, &seal.Agent, &seal.Witness, (*unixMillis)(&seal.At)}
	}, `SELECT cluster, agent, witness, at FROM seals`)
}
