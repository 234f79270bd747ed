package revoke

import (
	"sync"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
)

// Recent holds the tokens that were revoked lately, for the pipeline. It is safe for concurrent use.
type Recent struct {
	mu   sync.Mutex
	list []observe.Revocation
}

// Add is a Config.Took.
func (r *Recent) Add(one observe.Revocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = observe.Revocations(r.list, one)
}

// Restore replaces the list by what the process before has revoked.
func (r *Recent) Restore(plans []response.Plan) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = Remembered(plans)
}

// All returns the list, which the caller must not change.
func (r *Recent) All() []observe.Revocation {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.list
}
