package watch

import (
	"context"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/sealwatch"
)

// allSealed is a Vault whose nodes are sealed, and a store that keeps nothing of it.
type allSealed struct {
	sealwatch.Prober
	sealwatch.Store
}

func (allSealed) SealStatus(context.Context, string, string) (sealwatch.NodeStatus, error) {
	return sealwatch.NodeStatus{Sealed: true}, nil
}

func (allSealed) KeepSeals(context.Context, ...sealwatch.Seal) error { return nil }

type sealing struct {
	fakePlans
	running bool
}

func (s sealing) PlanState(context.Context, string, escalation.Action, time.Time) (store.PlanState, error) {
	return store.PlanState{Running: s.running}, nil
}

func TestASealIsOursBeforeItsPlanHasEnded(t *testing.T) {
	t.Parallel()
	cfg := configWith(config.ModeArmed)
	seals := sealwatch.New(sealwatch.Config{Prober: allSealed{}, Store: allSealed{}, Nodes: vaults.NodeNames(cfg)})
	seals.ProbeAll(t.Context())
	for _, running := range []bool{false, true} {
		r := &catalog.Report{Now: time.Now()}
		must(t, ReportPlans(t.Context(), r, cfg, sealing{running: running}, seals))
		if r.Has(catalog.SealedByUs, prod) != running {
			t.Errorf("running %t: %+v", running, r.Found)
		}
	}
}
