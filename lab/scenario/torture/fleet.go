package torture

import (
	"context"
	"sync"
	"time"

	"custom-vault/lab/testbed/pause"
)

// The rule sets that a run can test. With the article's, each theft must end in a seal. With the default rules and a learned
// baseline it must end in a revocation: see package fleet.
const (
	ArticleRules = "article"
	DefaultRules = "default"
)

// revokeTime is how long the attacker keeps reading. A kill costs the amounts that were counted, and lines get lost while analysisd
// is down, so it can take several attempts.
const revokeTime = time.Minute

// robFleet steals one token after the other until ctx ends, while innocent instances start.
func (r *run) robFleet(ctx context.Context) error {
	var work sync.WaitGroup
	defer work.Wait()
	work.Go(func() { r.fleet.Work(ctx) })
	for pause.For(ctx, theftEvery) {
		if err := r.robInstance(context.WithoutCancel(ctx)); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) robInstance(ctx context.Context) error {
	r.thefts.stopped.RLock()
	defer r.thefts.stopped.RUnlock()
	ctx, cancel := context.WithTimeout(ctx, revokeTime)
	defer cancel()
	theft, err := r.fleet.Steal(ctx)
	if err != nil {
		return err
	}
	denied := false
	for !denied && ctx.Err() == nil {
		denied = theft.Read(ctx, 1)
	}
	return nil
}
