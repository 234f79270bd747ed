package store

import (
	"context"
	"slices"

	"custom-vault/internal/domain/alert"
)

// knownAtOnce is how many keys selectKnown asks about. The number is fixed, so that the query is prepared once.
const knownAtOnce = 32

var selectKnown = `SELECT key FROM alerts WHERE key IN (` + places(knownAtOnce) + `)`

// Known tells which of the alerts were handled before.
func (s *Store) Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	known := make(map[alert.Key]bool)
	for chunk := range slices.Chunk(alerts, knownAtOnce) {
		args := make([]any, knownAtOnce)
		for i := range args {
			args[i] = chunk[min(i, len(chunk)-1)].Key[:] // the last one fills up
		}
		rows, err := s.query(ctx, selectKnown, args)
		found, err := scanned(rows, err, func(k *key) []any { return []any{k} })
		if err != nil {
			return nil, s.unread("known alerts", err)
		}
		for _, k := range found {
			known[alert.Key(k)] = true
		}
	}
	return known, nil
}
