package probe

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
)

// Inspection is what the probes of enrich check last found in the manager's files.
type Inspection struct {
	mu    sync.Mutex // held while the probes run
	at    time.Time
	found atomic.Pointer[[]catalog.Finding]
}

// Refresh runs the probes again, unless their result is younger than age.
func (i *Inspection) Refresh(ctx context.Context, cfg config.Config, age time.Duration) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if time.Since(i.at) >= age {
		if found := Manager(ctx, cfg); ctx.Err() == nil {
			i.at = time.Now()
			i.found.Store(&found)
		}
	}
}

// Report adds the last result, and never waits for the probes. Until there is one, every stored fault stays.
func (i *Inspection) Report(r *catalog.Report) {
	if found := i.found.Load(); found != nil {
		r.Found = append(r.Found, *found...)
	} else {
		r.Undecided(catalog.Any)
	}
}
