package pipeline

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
)

// foreignPlan is a plan that this daemon did not issue, and the alert that tells of it.
type foreignPlan struct {
	plan  string
	alert *alert.Alert
}

// planOf is the plan that an alert tells of: one of our events about a response, or a report of vault-seal.
func planOf(a *alert.Alert) string {
	switch {
	case a.Own != nil && event.Kind(a.Own.Event) == event.KindResponse:
		return a.Own.Plan
	case a.Report != nil && a.Report.Level != alert.ReportRefused && !a.Report.IsRehearsal(): // whoever forges an order is no manager
		return a.Report.Plan
	}
	return ""
}

// longestPlan is how long after its beginning a plan, or a report of vault-seal about it, may still be told of.
const longestPlan = 2 * time.Minute

// otherManagerActs says whether the configuration lets another manager act than the one that the alert is of. Then its
// orders are as they should be.
func (p *Pipeline) otherManagerActs(a *alert.Alert) bool {
	return p.cfg.Decide.ArmedNode != "" && p.cfg.Decide.ArmedNode != a.Node
}

// findForeignPlan finds a plan of another manager in the batch.
func (p *Pipeline) findForeignPlan(ctx context.Context, snap *snapshot, batch []Identified, echoes []*alert.Alert) error {
	alerts := slices.Clone(echoes)
	for _, in := range batch {
		alerts = append(alerts, in.Alert)
	}
	for _, a := range alerts {
		plan := planOf(a)
		if plan == "" || snap.foreignPlan != nil || p.otherManagerActs(a) || p.deps.History.Forgot(a.Timestamp.Add(-longestPlan)) {
			continue
		}
		ours, err := p.deps.Store.Issued(ctx, plan)
		if err != nil {
			return err
		}
		if !ours {
			snap.foreignPlan = &foreignPlan{plan: plan, alert: a}
		}
	}
	return nil
}

// reportOtherManager reports that another manager acts, at most once in a while.
func (p *Pipeline) reportOtherManager(j *job, snap *snapshot) {
	if snap.foreignPlan == nil || snap.now.Sub(p.otherManagerReported).Abs() < screen.ForeignQuiet {
		return
	}
	p.otherManagerReported = snap.now
	p.report(report.Failure("response: another manager gives orders to the agents of these Vault nodes; name the manager that may seal in decide.armed_node", nil,
		report.Fields{"plan": snap.foreignPlan.plan}))
	p.publish(j, event.OtherManager(snap.foreignPlan.alert, snap.foreignPlan.plan, p.clusterOf(snap.foreignPlan.alert)), nil)
}

func (p *Pipeline) clusterOf(a *alert.Alert) string {
	cluster, _ := p.cfg.ClusterOf(a.Agent.ID)
	return cluster.Name
}
