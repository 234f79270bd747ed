package carriers

import (
	"context"
	"sync/atomic"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/wait"
)

// checkEvery is the longest pause between two checks. They cost a handshake, and keep this manager known to each service.
const checkEvery = time.Minute

// Watch checks a set again and again, so that a broken way is noticed before it is needed.
type Watch struct {
	*Set
	// Token is told the accessor of a service's token, which is to be spared also while nothing may seal.
	Token func(cluster, node, accessor string)

	last atomic.Pointer[[]Checked]
}

func (w *Watch) needed() bool { return len(w.Services)+len(w.sets) > 0 }

// Run checks until ctx ends.
func (w *Watch) Run(ctx context.Context) {
	for ok := w.needed(); ok; ok = wait.For(ctx, min(checkEvery, w.cfg.Wazuh.API.CheckEvery)) {
		all := w.Check(ctx, w.cfg.Clusters)
		if ctx.Err() != nil {
			return
		}
		for _, c := range all {
			if c.Accessor != "" {
				w.Token(c.Cluster, c.Node, c.Accessor)
			}
		}
		w.last.Store(&all)
	}
}

// Report adds what the last check found, where this manager may seal.
func (w *Watch) Report(r *catalog.Report) {
	if !w.needed() || !w.cfg.Decide.MaySeal() || r.Has(catalog.NotArmedNode, "") {
		return
	}
	if last := w.last.Load(); last != nil {
		r.Found = append(r.Found, Faults(*last)...)
		return
	}
	r.Checking(catalog.Any, catalog.DirectAway, catalog.DirectRefuses, catalog.SealerExpiring, catalog.ScaleImpossible,
		catalog.LivenessUnseals, catalog.ScaleUndone, catalog.ScaleWithoutVolumes)
}
