package revoke

import (
	"sync"

	"custom-vault/internal/domain/observe"
)

// Recent holds the tokens that were revoked lately, for the pipeline. It is safe for concurrent use.
type Recent struct {
	mu   sync.Mutex
	list []observe.Revocation
}

// Add notes a revocation.
func (r *Recent) Add(one observe.Revocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = observe.Revocations(r.list, one)
}

// All returns the list, which the caller must not change.
func (r *Recent) All() []observe.Revocation {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.list
}
