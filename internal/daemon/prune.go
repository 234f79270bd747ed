package daemon

import (
	"context"
	"time"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
)

// Paces of pruning the store. Between two steps the pipeline has the store to itself for a while.
const (
	firstPruning = time.Minute
	pruneEvery   = 10 * time.Minute
	stepPause    = 20 * time.Millisecond
)

// runPruning prunes the store by age and by size, in small steps, until ctx ends.
func (inst *instance) runPruning(ctx context.Context) error {
	for next := firstPruning; wait.For(ctx, next); next = pruneEvery {
		if err := inst.pruneStore(ctx, time.Now()); err != nil && ctx.Err() == nil {
			inst.log.WithError(err).Error("serve: old rows of the store could not be deleted; the daemon tries again")
		}
	}
	return nil
}

func (inst *instance) pruneStore(ctx context.Context, now time.Time) error {
	over, err := inst.store.Retain(ctx, store.Retention{
		Keep: inst.cfg.Store.Keep, UsageKeep: inst.cfg.Store.UsageKeep, MaxBytes: int64(inst.cfg.Store.MaxSize) << 20,
		Stepped: func(table string, rows int) {
			if inst.monitor.Pruned(table, rows); rows >= store.PruneRows {
				wait.For(ctx, stepPause)
			}
		},
	}, now)
	if err == nil {
		inst.monitor.retention.Set(over)
	}
	return err
}
