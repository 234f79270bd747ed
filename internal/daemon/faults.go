package daemon

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

// How old the last look at the manager's files may be.
const (
	inspectEvery     = time.Minute
	inspectForPeople = time.Second // they may just have changed a file
)

// inspection is what the probes of enrich check last found in the manager's files.
type inspection struct {
	mu    sync.Mutex // held while the probes run
	at    time.Time
	found atomic.Pointer[[]catalog.Finding]
}

// refresh runs the probes again, unless their result is younger than age.
func (i *inspection) refresh(ctx context.Context, cfg config.Config, age time.Duration) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if time.Since(i.at) >= age {
		if found := probe.Manager(ctx, cfg); ctx.Err() == nil {
			i.at = time.Now()
			i.found.Store(&found)
		}
	}
}

// done says whether the probes have run.
func (i *inspection) done() bool { return i.found.Load() != nil }

// last never waits for the probes: the metrics and a daemon that ends have no time for them.
func (i *inspection) last() []catalog.Finding {
	if found := i.found.Load(); found != nil {
		return *found
	}
	return nil
}

// announce puts events about faults into the outbox, for Wazuh and for the destinations in notify. known are the ids of
// the events that are there already; it returns them for the next call. The store drops repeats after a restart.
func (inst *instance) announce(ctx context.Context, events []event.Event, known []string) (ids []string) {
	for _, e := range events {
		if !slices.Contains(known, e.ID) {
			message, err := event.MessageFor(event.Analysisd, inst.weighSilence(ctx, e, time.Now()))
			if err == nil {
				err = inst.store.Commit(ctx, store.Commit{At: time.Now(), Events: []event.Message{message}})
			}
			if err != nil {
				inst.log.WithError(err).Error("fault event: it could not be stored; the daemon tries again")
				continue
			}
			inst.wakePublishers()
		}
		ids = append(ids, e.ID)
	}
	return ids
}
