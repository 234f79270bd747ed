package watch

import (
	"context"
	"errors"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/sealwatch"
)

// stoppable is a node that never says that it is sealed.
type stoppable struct {
	fakePlans
	stopped error
}

func (n *stoppable) SealStatus(context.Context, string, string) (sealwatch.NodeStatus, error) {
	return sealwatch.NodeStatus{}, n.stopped
}
func (n *stoppable) LeadsSince(context.Context, string, string) (time.Time, error) {
	return time.Time{}, n.stopped
}
func (n *stoppable) Reopened(context.Context, string, time.Time) error { return nil }

func TestAStoppedClusterStaysSealedByUsUntilItAnswersAgain(t *testing.T) {
	t.Parallel()
	check(func(t *testing.T, _ *catalog.Report) {
		cfg, node := configWith(config.ModeArmed), new(stoppable)
		seals := sealwatch.New(sealwatch.Config{Nodes: vaults.NodeNames(cfg), Prober: node})
		seals.ProbeAll(t.Context())
		node.seal = []response.Plan{{Cluster: prod, State: response.PlanClosed, Ended: time.Now().Add(time.Second)}}
		for _, stopped := range []error{errors.New("connection refused"), nil} {
			time.Sleep(time.Minute)
			node.stopped = stopped
			seals.ProbeAll(t.Context())
			r := &catalog.Report{Now: time.Now()}
			must(t, ReportPlans(t.Context(), r, cfg, node, seals))
			if r.Has(catalog.SealedByUs, prod) != (stopped != nil) {
				t.Errorf("stopped: %v, found %+v", stopped, r.Found)
			}
		}
	}).run(t, time.Hour)
}
