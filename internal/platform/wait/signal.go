package wait

import (
	"context"
	"time"
)

// Signal tells one worker that there may be something to do. A signal that comes while the worker is busy is kept for
// it, and several of them are one. It can be received from like any channel. The nil Signal is nobody's.
type Signal chan struct{}

// NewSignal makes a signal that was not given yet.
func NewSignal() Signal { return make(Signal, 1) }

// Give gives the signal. It never blocks.
func (s Signal) Give() {
	select {
	case s <- struct{}{}:
	default: // the last one was not taken yet, and says the same
	}
}

// Within waits for the signal, and no longer than a time. It is false where the time was over, or ctx ended, before.
func (s Signal) Within(ctx context.Context, most time.Duration) bool {
	timer := time.NewTimer(most)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	case <-s:
		return true
	}
	return false
}

// Work takes step after step until ctx ends: the next one when the time is over that the last one gave, or at the
// signal.
func (s Signal) Work(ctx context.Context, step func(context.Context) (next time.Duration)) {
	for ctx.Err() == nil {
		s.Within(ctx, step(ctx))
	}
}
