package watch

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/orderkey"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/sealwatch"
)

// ReportArming adds what keeps a seal from leaving although it is decided: a cluster without sources, and the halt
// file. The daemon and enrich check both call it.
func ReportArming(r *catalog.Report, cfg config.Config) {
	for _, cluster := range cfg.Clusters {
		if len(cluster.Sources) == 0 {
			r.Add(catalog.NoSources, cluster.Name, "cluster %s has no sources in the configuration, so it is never sealed", cluster.Name)
		}
	}
	if halted, err := halt.On(cfg.HaltFiles()...); err != nil {
		r.Add(catalog.HaltUnknown, "", "the daemon cannot see whether the halt file exists, so it seals nothing: %s", err)
	} else if halted {
		r.Add(catalog.Halted, "", "the halt file exists, so nothing is sealed")
	}
}

// ReportOrderKey adds a missing or unusable key for orders, where this manager may seal.
func ReportOrderKey(r *catalog.Report, cfg config.Config) {
	if cfg.Decide.MaySeal() && !armedElsewhere(r) && (cfg.SendsOrders() || !cfg.CanSeal()) {
		if err := orderkey.Check(cfg.Wazuh.API.OrderKeyFile); errors.Is(err, fs.ErrNotExist) {
			r.Add(catalog.OrdersUnsigned, "", "there is no key to sign commands to the agents")
		} else if err != nil {
			r.Add(catalog.OrderKeyUnusable, "", "the daemon does not sign its commands to the agents: %s", err)
		}
	}
}

// armedElsewhere reports whether another manager seals, so that this one needs no way to the agents. ReportPlans finds
// that out.
func armedElsewhere(r *catalog.Report) bool { return r.Has(catalog.NotArmedNode, "") }

// Plans is the part of the store that knows how seals and drills ended.
type Plans interface {
	ManagerNode(context.Context) (string, error)
	LastPlans(context.Context, escalation.Action) ([]response.Plan, error)
	PlanState(ctx context.Context, cluster string, action escalation.Action, now time.Time) (store.PlanState, error)
	Reopened(ctx context.Context, plan string, at time.Time) error
}

// ReportPlans adds the faults of the last seal and the last drill of each cluster, and whether another manager is the
// armed one. It comes before the watchers of Vault and of the agents, which look at what it found. It marks a plan as
// reopened once its cluster serves again.
func ReportPlans(ctx context.Context, r *catalog.Report, cfg config.Config, plans Plans, seals *sealwatch.Watch) error {
	node, err := plans.ManagerNode(ctx)
	if err != nil {
		return err
	}
	if armed := cfg.Decide.ArmedNode; armed != "" && node != "" && node != armed {
		r.Add(catalog.NotArmedNode, "", "this is manager node %q; only %q may seal (decide.armed_node)", node, armed)
	} else if err := reportDrills(ctx, r, cfg, plans); err != nil {
		return err
	}
	last, err := plans.LastPlans(ctx, escalation.Seal)
	for _, plan := range last {
		o, cluster := response.OutcomeOf(plan), seals.Status(plan.Cluster)
		o.Closed = o.Closed || !o.Unlisted && cluster.Closed.After(o.Ended) // people may have done what the plan left
		if o.Closed && o.Reopened.IsZero() && cluster.Open && servesSince(seals.Words(plan.Cluster), o.Ended) {
			o.Reopened = r.Now
			err = errors.Join(err, plans.Reopened(ctx, plan.ID, r.Now))
		}
		// Nobody knows when a cluster is unsealed that has left the configuration.
		if !o.Closed || slices.ContainsFunc(cfg.Clusters, func(c config.Cluster) bool { return c.Name == plan.Cluster }) {
			o.Report(r)
		}
	}
	for _, cluster := range cfg.Clusters {
		if !seals.Status(cluster.Name).Sealed || r.Has(catalog.SealedByUs, cluster.Name) {
			continue
		}
		// A raft cluster serves nobody though a node is left, for which the plan still waits or has waited.
		state, failed := plans.PlanState(ctx, cluster.Name, escalation.Seal, r.Now)
		partly := func(p response.Plan) bool { return p.Cluster == cluster.Name && p.State == response.PlanPartly }
		listed := func(p response.Plan) bool { return p.Cluster == cluster.Name && !p.Ended.Before(state.Closed) }
		ours := state.Running || !state.Closed.IsZero() && !slices.ContainsFunc(last, listed) // it has ended since last was read
		if err = errors.Join(err, failed); ours || r.Has(catalog.ResponseIncomplete, cluster.Name) && slices.ContainsFunc(last, partly) {
			r.Add(catalog.SealedByUs, cluster.Name, "custom-vault has sent the seal command to the nodes of Vault cluster %s",
				cluster.Name).Since = state.Began
		}
	}
	return err
}

// servesSince reports whether a node has said after a time that it is not sealed. The last word of one that was stopped
// still says so, from before.
func servesSince(words map[string]sealwatch.Word, since time.Time) bool {
	for _, word := range words {
		if !word.Sealed && !word.Asked.Before(since) {
			return true
		}
	}
	return false
}

func reportDrills(ctx context.Context, r *catalog.Report, cfg config.Config, plans Plans) error {
	drills, err := plans.LastPlans(ctx, escalation.Drill)
	if err != nil {
		return err
	}
	for _, cluster := range cfg.Clusters {
		for _, drill := range drills {
			if drill.Cluster == cluster.Name && drill.State != response.PlanCancelled {
				response.OutcomeOf(drill).ReportDrill(r, cfg.Decide.MaySeal())
			}
		}
		if within := cfg.Decide.DrilledWithin; within > 0 && cfg.Decide.MaySeal() {
			last, err := plans.PlanState(ctx, cluster.Name, escalation.Drill, r.Now)
			if err != nil {
				return err
			}
			if r.Now.Sub(last.Closed) > within {
				r.Add(catalog.DrillMissing, cluster.Name,
					"Vault cluster %s is not sealed before a drill has succeeded there (decide.drilled_within)", cluster.Name)
			}
		}
	}
	return nil
}

// Retention is how the last round of pruning went. It is safe for concurrent use.
type Retention struct{ over atomic.Pointer[bool] }

// Set notes whether the store is over its size although all that may go was pruned.
func (w *Retention) Set(over bool) { w.over.Store(&over) }

// Report adds a store that is too big. Sizes are in bytes.
func (w *Retention) Report(r *catalog.Report, size, limit int64) {
	switch over := w.over.Load(); {
	case over == nil && size > limit:
		r.Undecided("", catalog.StoreTooBig)
	case over != nil && *over:
		r.Add(catalog.StoreTooBig, "", "the database uses %d MiB of %d MiB, and nothing more may be deleted", size>>20, limit>>20)
	}
}
