package daemon

import (
	"context"
	"time"

	"custom-vault/internal/platform/wait"
)

// Pace of adding the journal to the usage index. The pause grows with the work, so that a busy daemon sums up more requests in
// each write, and spends a bounded share of its time on it.
const (
	shortestFoldPause = time.Second
	longestFoldPause  = time.Minute
	foldPauseFactor   = 50
)

// foldUsage keeps the usage index up to date until ctx ends.
func (inst *instance) foldUsage(ctx context.Context) {
	for pause := shortestFoldPause; wait.For(ctx, pause); {
		began := time.Now()
		err := inst.store.FoldUsage(ctx, inst.cfg.Store.UsageRows)
		pause = min(max(foldPauseFactor*time.Since(began), shortestFoldPause), longestFoldPause)
		if err != nil && ctx.Err() == nil {
			inst.log.WithError(err).Error("serve: the usage index could not be updated; the daemon tries again")
			pause = longestFoldPause
		}
	}
}
