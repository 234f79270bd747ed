package daemon

import (
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/lockouts"
)

// newLockoutTracker goes on with the lockouts that the process before has reported.
func newLockoutTracker(stored []health.Fault) *lockouts.Tracker {
	var reported []string
	for _, fault := range stored {
		if lockouts.Reports(fault.Code) {
			reported = append(reported, fault.Of)
		}
	}
	return lockouts.NewTracker(reported, time.Now())
}

func (inst *instance) lockoutVault(cluster string) lockouts.Vault {
	if v, ok := inst.vaults.Clusters[cluster]; ok {
		return v
	}
	return nil
}
