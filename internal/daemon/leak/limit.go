package leak

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// A lookup tells whether a guess is right, so all callers together get only a few.
const (
	Burst = 10
	Every = 30 * time.Second
)

// Limit is the rate limit of lookups. The zero value is ready, and it is safe for concurrent use.
type Limit struct {
	once    sync.Once
	limiter *rate.Limiter
}

// Take uses up one lookup. If there is none left, it returns how long to wait.
func (l *Limit) Take(now time.Time) (wait time.Duration) {
	l.once.Do(func() { l.limiter = rate.NewLimiter(rate.Every(Every), Burst) })
	reservation := l.limiter.ReserveN(now, 1)
	wait = reservation.DelayFrom(now)
	if wait > 0 {
		reservation.CancelAt(now)
	}
	return wait
}
