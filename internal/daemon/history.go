package daemon

import (
	"sync"
	"time"

	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/store"
)

// history is since when the daemon remembers what was done.
type history struct {
	mu        sync.Mutex
	began     time.Time
	forgotten time.Time
}

func (h *history) begin(s store.History) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.began, h.forgotten = s.Began, s.Forgotten
}

// Began takes a time back that lies in the future: the clock was wrong, and would keep the daemon from acting until
// then.
func (h *history) Began(now time.Time) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.began.After(now) {
		h.began = now
	}
	return h.began
}

// PredatesReset implements pipeline.History.
func (h *history) PredatesReset(at time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return at.Before(h.forgotten)
}

// clusterHistory is the pipeline's history: that of the daemon, with what each cluster has told of our own token.
type clusterHistory struct {
	*history
	*vaults.Set
}
