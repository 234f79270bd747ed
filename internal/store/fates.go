package store

import (
	"context"
	"slices"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
)

// Fates tells what has become of intents, by their ids. One that the store does not have is void.
func (s *Store) Fates(ctx context.Context, intents []string) (map[string]observe.Fate, error) {
	type row struct {
		id, intent, plan string // the last two are states
		effect           int64
	}
	fates := make(map[string]observe.Fate, len(intents))
	for chunk := range slices.Chunk(intents, keysAtOnce) {
		args := make([]any, len(chunk))
		for i, id := range chunk {
			args[i], fates[id] = id, observe.Void
		}
		rows, err := list(ctx, s, "what has become of responses", func(r *row) []any { return []any{&r.id, &r.intent, &r.plan, &r.effect} },
			`SELECT i.id, i.state, COALESCE(p.state, ''), COALESCE(p.effect, 0)
  FROM intents AS i LEFT JOIN plans AS p ON p.intent=i.id WHERE i.id IN (`+places(len(chunk))+`)`, args...)
		if err != nil {
			return nil, err
		}
		for _, r := range rows {
			switch {
			case r.intent == "waiting" || r.plan == response.PlanRunning:
				fates[r.id] = observe.Open
			case r.effect == 0:
			case r.plan == response.PlanClosed:
				fates[r.id] = observe.Met
			default:
				fates[r.id] = observe.Partly
			}
		}
	}
	return fates, nil
}
