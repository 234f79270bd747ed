package daemon

import (
	"context"
	"time"

	"custom-vault/internal/daemon/arming"
	"custom-vault/internal/domain/rules"
)

// acceptanceTime bounds the reading of the accepted rules at the start.
const acceptanceTime = 30 * time.Second

// arm applies the site's acceptance to the loaded rules.
func (inst *instance) arm(set *rules.Set) (err error) {
	for _, dead := range set.DeadReferences() {
		inst.log.Warnf("decide: %s:%d: %s", dead.File, dead.Line, dead.Text)
	}
	if inst.accepted == nil {
		ctx, cancel := context.WithTimeout(context.Background(), acceptanceTime)
		defer cancel()
		if inst.accepted, err = arming.Open(ctx, inst.store, set, inst.cfg.Decide); err != nil {
			return &storeError{err}
		}
	}
	inst.arming, err = inst.accepted.For(set, inst.cfg.Decide)
	return err
}
