package daemon

import (
	"context"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/decoys"
)

// hashingVault returns a cluster of the configuration in force.
func (s *sharedState) hashingVault(cluster string) (decoys.Vault, error) {
	set := s.currentVaults.Load()
	if set == nil {
		return nil, api.ErrStarting
	}
	v, err := set.Hashing(cluster)
	if err != nil {
		return nil, err
	}
	return v, nil
}

func (inst *instance) runDecoys(ctx context.Context) error {
	inst.decoys.Run(ctx)
	return nil
}
