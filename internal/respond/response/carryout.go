package response

import (
	"context"
	"time"

	"custom-vault/internal/platform/report"
)

// CarryOut carries out an intent that is in the store, and what its lane has before it. It is for a process that is
// there for this order alone: Run would begin with everything that waits.
func (r *Responder) CarryOut(ctx context.Context, intent Intent) {
	lane := Lane{intent.Cluster, intent.Action.String()}
	defer r.markIdle(lane)
	r.retry(ctx, lane, func() error {
		if err := r.goOn(ctx, lane); err != nil {
			return err
		}
		for {
			next, ok, err := r.Store.NextIntent(ctx, lane)
			if err != nil || !ok {
				return err
			}
			if err := r.handleIntent(ctx, next); err != nil || next.ID == intent.ID {
				return err
			}
		}
	})
}

// retry does what a store's fault may keep from being done, until it is done or ctx ends. To give up would lose the
// response: what is not done then is in the store.
func (r *Responder) retry(ctx context.Context, lane Lane, do func() error) {
	_ = afterFailure.Retry(ctx, do, func(err error, _ time.Duration) {
		r.Report(report.Failure("response: the store failed; the daemon tries again", err, report.Fields{"cluster": lane.Cluster}))
	})
}

// goOn carries the lane's plans through that were interrupted.
func (r *Responder) goOn(ctx context.Context, lane Lane) error {
	plans, err := r.Store.RunningPlans(ctx, lane)
	if err != nil {
		return err
	}
	for _, plan := range plans {
		if err := r.resume(ctx, plan); err != nil {
			return err
		}
	}
	return nil
}
