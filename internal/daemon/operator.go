package daemon

import (
	"context"
	"errors"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/vault/vaultcluster"
)

// serviceDeps are the parts of an instance that operator actions work with.
func (inst *instance) serviceDeps() service.Deps {
	return service.Deps{
		Config: inst.cfg, Rules: inst.ruleList, Store: inst.store, Silences: inst.store, Records: inst.store.Reader(),
		Started: inst.monitor.faults.Started, LedgerSize: inst.store.LedgerSize,
		Index: inst.store, InForce: inst.store, Credentials: inst.store, Vitals: inst.vitals,
		Approvals: inst.approvals, Responder: inst.responder, Readiness: inst.drills, Revoker: inst.revoker,
		Vault: operatorVault{inst.vaults, inst}, Learner: inst.memory, Arming: inst.arming, LoggedIn: inst.consoleMemory.LoggedIn,
		Usage: inst.store.Reader(), UsageLearner: inst.store, Catalog: inst.vaults,
		Pins: inst.vaults, Patience: &inst.patience, Receivers: inst.receivers, Status: inst.status, OnOrder: func() {},
		Committed: inst.stepWritten, HaltLock: &inst.recorder.HaltLock, SharedHalt: inst.sharedHalt(), Report: inst.report,
		Decoys: inst.decoys, BulkReaders: inst.store.Reader(), LeakSearch: inst.leakSearch, LeakLimit: &inst.leakLimit,
	}
}

// service is that of the instance that runs; nil until one does.
func (d *Daemon) service() *service.Service {
	if inst := d.monitor.current(); inst != nil {
		return inst.service
	}
	return nil
}

// operatorVault implements service.Vault.
type operatorVault struct {
	*vaults.Set
	inst *instance
}

func (o operatorVault) Gone(ctx context.Context, cluster, id string, lease bool) (bool, error) {
	v := o.inst.vaults.Clusters[cluster]
	switch {
	case v == nil:
		return false, errors.New("custom-vault has no token for this cluster")
	case o.inst.seals.Status(cluster).Sealed:
		return false, errors.New("the cluster is sealed")
	case lease:
		return o.inst.revoker.LeaseGone(ctx, cluster, id)
	}
	_, err := v.Lookup(ctx, id)
	if errors.Is(err, vaultcluster.ErrGone) {
		return true, nil
	}
	return false, err
}
