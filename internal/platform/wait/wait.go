// Package wait is how a worker waits: for a time, for a signal that there may be something to do, between tries, and
// for work on all processors. It must never wait for longer than the worker's context lasts.
package wait

import (
	"context"
	"time"
)

// For waits for a time. It is false where ctx ended before.
func For(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return ctx.Err() == nil
	}
}

// Every calls do once a period until ctx ends.
func Every(ctx context.Context, period time.Duration, do func(now time.Time)) {
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-ticker.C:
			do(now)
		}
	}
}
