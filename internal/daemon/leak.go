package daemon

import (
	"context"
	"errors"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/daemon/leak"
)

// loadFingerprintKey does not fail: the daemon detects and responds without fingerprints.
func (s *sharedState) loadFingerprintKey(log logrus.FieldLogger) {
	var err error
	s.fingerprintKey, err = leak.LoadKey(s.dir, s.started)
	if err != nil {
		log.WithError(err).Error("keep: no fingerprints are stored, so enrich leak does not work and rotations are not verified")
	}
}

// leakSearch prepares the lookup of a leaked value in a cluster.
func (inst *instance) leakSearch(cluster string) (*leak.Search, error) {
	if inst.fingerprintKey == nil {
		return nil, errors.New("fingerprint.key in store.dir could not be read or created: the daemon's log says why")
	}
	vault, err := inst.vaults.Hashing(cluster)
	if err != nil {
		return nil, err
	}
	isGone := func(ctx context.Context, accessor string) (bool, error) {
		return operatorVault{inst.vaults, inst}.Gone(ctx, cluster, accessor, false)
	}
	return &leak.Search{
		Cluster: cluster, Key: inst.fingerprintKey, Vault: vault, Index: inst.store.Reader(), Graph: inst.store,
		Decoys: inst.decoys.All(), IsGone: isGone,
	}, nil
}
