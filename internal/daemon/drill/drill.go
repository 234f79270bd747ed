// Package drill finds out whether a seal would work before one is needed: it repeats drills, and checks what an order
// needs. It must never order anything but a drill.
package drill

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/carriers"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/wazuhapi"
)

// Store is what Drills needs of a store.
type Store interface {
	Commit(ctx context.Context, c store.Commit) error
	LastDrill(ctx context.Context, cluster string) (plan response.Plan, found bool, err error)
	LastPlans(ctx context.Context, action escalation.Action) ([]response.Plan, error)
	PlanState(ctx context.Context, cluster string, action escalation.Action, since time.Time) (store.PlanState, error)
}

// Drills works under one configuration. It is the service's Readiness.
type Drills struct {
	Config    config.Config
	Store     Store
	Responder *responder.Responder
	Seals     *sealwatch.Watch
	API       *wazuhapi.Client // nil: none is configured
	Carriers  *carriers.Set
	Report    report.Func
}

// pollEvery is how often the daemon checks whether a drill is due.
const pollEvery = time.Minute

// Run repeats drills while sealing is armed, so that a node that could not be sealed is noticed before it has to be: a
// program that is gone, a key or a token that does not fit.
func (d *Drills) Run(ctx context.Context) {
	state := d.Config.Decide.SealState()
	if d.Config.Decide.DrillEvery <= 0 || !d.Config.CanSeal() || state != "armed" && state != "approve" {
		return
	}
	var clusters sync.WaitGroup
	defer clusters.Wait()
	for _, cluster := range d.Config.Clusters {
		clusters.Go(func() {
			var last rollCall
			wait.Every(ctx, min(pollEvery, d.Config.Decide.DrillEvery, d.Config.Wazuh.API.CheckEvery), func(time.Time) {
				if err := d.repeat(ctx, cluster, &last); err != nil && ctx.Err() == nil {
					d.Report(report.Failure("response: a drill could not begin; the daemon tries again", err,
						report.Fields{"cluster": cluster.Name}))
				}
			})
		})
	}
}

// rollCall is when the agents of a cluster were last asked whether vault-seal is there, and who did not answer.
type rollCall struct {
	at   time.Time
	mute []string
}

// presenceChanged holds a roll call if one is due. It reports whether vault-seal has gone or come back on some node.
func (d *Drills) presenceChanged(ctx context.Context, cluster string, last *rollCall) (bool, error) {
	now := time.Now()
	if now.Sub(last.at).Round(time.Second) < d.Config.Wazuh.API.CheckEvery {
		return false, nil
	}
	drills, err := d.Store.LastPlans(ctx, escalation.Drill)
	i := slices.IndexFunc(drills, func(p response.Plan) bool { return p.Cluster == cluster })
	if err != nil || i < 0 {
		return false, err
	}
	mute, err := d.Responder.RollCall(ctx, drills[i])
	if err != nil {
		return false, err
	}
	news := last.at.IsZero() || !slices.Equal(mute, last.mute) || len(mute) > 0 // a node that fails drills only gets no new one
	*last = rollCall{now, mute}
	return news && !slices.Equal(mute, response.OutcomeOf(drills[i]).Mute), nil
}

const whyPresenceChanged = "vault-seal has stopped or begun to answer on a node"

// repeat begins a drill at a cluster if one is due. It repeats only what a person has seen succeed, with the same
// agents: another one may have a vault-seal that takes a drill for an order to seal.
func (d *Drills) repeat(ctx context.Context, cluster config.Cluster, last *rollCall) error {
	known, err := d.Drilled(ctx, cluster.Name)
	if err != nil || known.IsZero() {
		return err
	}
	due := time.Now().Add(-d.Config.Decide.DrillEvery)
	lately, err := d.Store.PlanState(ctx, cluster.Name, escalation.Drill, due)
	if err != nil || lately.Running || lately.Waiting {
		return err
	}
	c := response.Command{
		Action: escalation.Drill, Cluster: cluster.Name, By: "custom-vault", Why: "it repeats drills (decide.drill_every)",
	}
	if preview, err := d.Responder.Preview(ctx, c); err != nil || preview.Held != "" {
		return err
	}
	if lately.Began.After(due) {
		if changed, err := d.presenceChanged(ctx, cluster.Name, last); err != nil || !changed {
			return err
		}
		c.Why = whyPresenceChanged
	}
	now := time.Now()
	intent, err := response.NewCommanded(c, response.Trigger{}, now)
	if err != nil {
		return err
	}
	if err := d.Store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}}); err != nil {
		return err
	}
	d.Responder.Wake()
	return nil
}

// Drilled is when a drill last succeeded with the agents that the cluster has now; zero: never.
func (d *Drills) Drilled(ctx context.Context, cluster string) (time.Time, error) {
	last, ok, err := d.Store.LastDrill(ctx, cluster)
	i := slices.IndexFunc(d.Config.Clusters, func(c config.Cluster) bool { return c.Name == cluster })
	if err != nil || !ok || i < 0 {
		return time.Time{}, err
	}
	agents := response.AgentsOf(last)
	for _, node := range d.Config.Clusters[i].Nodes {
		if !slices.Contains(agents, d.Config.OrderedAgent(node)) {
			return time.Time{}, nil
		}
	}
	return last.Ended, nil
}
