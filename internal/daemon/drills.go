package daemon

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// drillLook is how often the daemon checks whether a drill is due.
const drillLook = time.Minute

// runDrills repeats drills while sealing is armed, so that a node that could not be sealed is noticed before it has to
// be: a program that is gone, a key or a token that does not fit.
func (inst *instance) runDrills(ctx context.Context) {
	state := inst.cfg.Decide.SealState()
	if inst.cfg.Decide.DrillEvery <= 0 || inst.api == nil || state != "armed" && state != "approve" {
		return
	}
	var clusters sync.WaitGroup
	defer clusters.Wait()
	for _, cluster := range inst.cfg.Clusters {
		clusters.Go(func() {
			var last rollCall
			wait.Every(ctx, min(drillLook, inst.cfg.Decide.DrillEvery, inst.cfg.Wazuh.API.CheckEvery), func(time.Time) {
				if err := inst.drillAgain(ctx, cluster, &last); err != nil && ctx.Err() == nil {
					inst.report(report.Failure("response: a drill could not begin; the daemon tries again", err, report.Fields{"cluster": cluster.Name}))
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
func (inst *instance) presenceChanged(ctx context.Context, cluster string, last *rollCall) (bool, error) {
	now := time.Now()
	if now.Sub(last.at).Round(time.Second) < inst.cfg.Wazuh.API.CheckEvery {
		return false, nil
	}
	drills, err := inst.store.LastPlans(ctx, escalation.Drill)
	i := slices.IndexFunc(drills, func(p response.Plan) bool { return p.Cluster == cluster })
	if err != nil || i < 0 {
		return false, err
	}
	mute, err := inst.responder.RollCall(ctx, drills[i])
	if err != nil {
		return false, err
	}
	news := last.at.IsZero() || !slices.Equal(mute, last.mute) || len(mute) > 0 // a node that fails drills only gets no new one
	*last = rollCall{now, mute}
	return news && !slices.Equal(mute, response.OutcomeOf(drills[i]).Mute), nil
}

// drillAgain begins a drill at a cluster if one is due. It repeats only what a person has seen succeed, with the same
// agents: another one may have a vault-seal that takes a drill for an order to seal.
func (inst *instance) drillAgain(ctx context.Context, cluster config.Cluster, last *rollCall) error {
	known, err := inst.Drilled(ctx, cluster.Name)
	if err != nil || known.IsZero() {
		return err
	}
	due := time.Now().Add(-inst.cfg.Decide.DrillEvery)
	lately, err := inst.store.PlanState(ctx, cluster.Name, escalation.Drill, due)
	if err != nil || lately.Running || lately.Waiting {
		return err
	}
	c := response.Command{Action: escalation.Drill, Cluster: cluster.Name, By: "custom-vault", Why: "it repeats drills (decide.drill_every)"}
	if preview, err := inst.responder.Preview(ctx, c); err != nil || preview.Held != "" {
		return err
	}
	if lately.Began.After(due) {
		if changed, err := inst.presenceChanged(ctx, cluster.Name, last); err != nil || !changed {
			return err
		}
		c.Why = "vault-seal has stopped or begun to answer on a node"
	}
	now := time.Now()
	intent, err := response.NewCommanded(c, response.Trigger{}, now)
	if err != nil {
		return err
	}
	if err := inst.store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}}); err != nil {
		return err
	}
	inst.responder.Wake()
	return nil
}

// Drilled is when a drill last succeeded with the agents that the cluster has now; zero: never.
func (inst *instance) Drilled(ctx context.Context, cluster string) (time.Time, error) {
	last, ok, err := inst.store.LastDrill(ctx, cluster)
	i := slices.IndexFunc(inst.cfg.Clusters, func(c config.Cluster) bool { return c.Name == cluster })
	if err != nil || !ok || i < 0 {
		return time.Time{}, err
	}
	agents := response.AgentsOf(last)
	for _, node := range inst.cfg.Clusters[i].Nodes {
		if !slices.Contains(agents, node.Agent) {
			return time.Time{}, nil
		}
	}
	return last.Ended, nil
}
