package wait

import (
	"context"
	"time"

	"github.com/failsafe-go/failsafe-go"
	"github.com/failsafe-go/failsafe-go/retrypolicy"
)

// Pace is how long to wait after a try that failed: First after the first one, then twice as long each time, up to
// Most.
type Pace struct{ First, Most time.Duration }

// Next is the wait that follows another one; the first follows 0. It is for a caller that must not block.
func (p Pace) Next(last time.Duration) time.Duration { return min(max(2*last, p.First), p.Most) }

// Retry tries until do succeeds or ctx ends. It returns what do returned last: nil means that it was done, also where
// ctx ended meanwhile. failed may be nil; it is told of each try that is repeated, and when that will be.
func (p Pace) Retry(ctx context.Context, do func() error, failed func(err error, again time.Duration)) error {
	last := ctx.Err()
	if last != nil {
		return last
	}
	policy := retrypolicy.NewBuilder[any]().WithMaxRetries(-1).WithBackoff(p.First, p.Most)
	if failed != nil {
		policy.OnRetryScheduled(func(e failsafe.ExecutionScheduledEvent[any]) { failed(e.LastError(), e.Delay) })
	}
	// Its own result is that of ctx once ctx has ended, even where the last try succeeded.
	_ = failsafe.With[any](policy.Build()).WithContext(ctx).Run(func() error {
		last = do()
		return last
	})
	return last
}
