package daemon

import (
	"context"
	"time"

	"custom-vault/internal/config"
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

// pruneStore deletes what is older than store.keep, then the oldest of the rest until the store is within its size, but
// nothing that may still arrive a second time.
func (inst *instance) pruneStore(ctx context.Context, now time.Time) error {
	for _, table := range store.Tables() {
		if err := inst.pruneTable(ctx, table, now.Add(-inst.cfg.Store.Keep), func() (bool, error) { return true, nil }); err != nil {
			return err
		}
	}
	tooBig := func() (bool, error) {
		size, err := inst.store.Size(ctx)
		return size > int64(inst.cfg.Store.MaxSize)<<20, err
	}
	for _, table := range store.Tables() {
		if err := inst.pruneTable(ctx, table, now.Add(-config.ShortestKeep), tooBig); err != nil {
			return err
		}
	}
	over, err := tooBig()
	if err == nil {
		inst.monitor.retention.Set(over)
	}
	return err
}

// pruneTable takes steps in one table while more is true and there is something old enough.
func (inst *instance) pruneTable(ctx context.Context, table string, before time.Time, more func() (bool, error)) error {
	for {
		if on, err := more(); err != nil || !on {
			return err
		}
		rows, err := inst.store.Prune(ctx, table, before)
		if err != nil {
			return err
		}
		inst.monitor.Pruned(table, rows)
		if rows < store.PruneRows || !wait.For(ctx, stepPause) {
			return nil
		}
	}
}
