package daemon

import (
	"context"

	"custom-vault/internal/daemon/pins"
)

// loadPins returns the pins of the protected names. A reload keeps those of the instance before, which may not be stored yet.
func (inst *instance) loadPins(ctx context.Context) (*pins.Book, error) {
	if before := inst.currentVaults.Load(); before != nil {
		return before.Pins(), nil
	}
	if inst.store == nil {
		return pins.Read(ctx, inst.cfg), nil
	}
	return pins.Load(ctx, inst.store.Reader(), inst.store)
}
