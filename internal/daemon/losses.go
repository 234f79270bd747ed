package daemon

import (
	"context"
	"maps"
	"slices"
	"time"

	"custom-vault/internal/domain/loss"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

const (
	settleLossesEvery = time.Second
)

// restoreLosses takes up the losses that the process before has found.
func (s *sharedState) restoreLosses(ctx context.Context, now time.Time) error {
	losses, err := s.store.Losses(ctx, now.Add(-loss.Keep))
	s.memory.Losses.Resume(losses)
	return err
}

// keepLosses stores lost audit records until ctx ends, for enrich incident and for the next process. It tries again
// while the store fails.
func (inst *instance) keepLosses(ctx context.Context) {
	unstored := make(map[string]loss.Loss)
	for failing := false; wait.For(ctx, settleLossesEvery); {
		for _, l := range inst.memory.Losses.Settle(time.Now()) {
			unstored[l.Cluster+" "+l.Key()] = l
		}
		if len(unstored) == 0 {
			continue
		}
		err := inst.store.KeepLosses(ctx, slices.Collect(maps.Values(unstored)))
		if err == nil {
			clear(unstored)
		} else if !failing && ctx.Err() == nil {
			inst.report(report.Failure("keep: a loss of audit records could not be stored; enrich incident does not show it yet", err, nil))
		}
		failing = err != nil
	}
}
