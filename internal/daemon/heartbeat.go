package daemon

import (
	"sync/atomic"
	"time"

	"custom-vault/internal/daemon/health"
)

// heartbeat is when a worker last showed that it goes on: it began or ended something, or found nothing to do. A worker
// that hangs in one thing shows nothing, and so the watchdog is not fed.
type heartbeat struct {
	name string
	last atomic.Pointer[time.Time]
	// within is how long the worker may take for the longest of its things.
	within atomic.Int64
}

func newHeartbeat(name string) *heartbeat {
	h := &heartbeat{name: name}
	h.within.Store(int64(time.Minute))
	h.beat()
	return h
}

func (h *heartbeat) beat() {
	now := time.Now()
	h.last.Store(&now)
}

func (h *heartbeat) worker() health.Worker {
	return health.Worker{Name: h.name, Last: *h.last.Load(), Within: time.Duration(h.within.Load())}
}
