package pipeline

import (
	"slices"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

// TargetsOf are the clusters as plans need them.
func TargetsOf(cfg config.Config) []response.Target {
	var targets []response.Target
	for _, cluster := range cfg.Clusters {
		target := response.Target{Name: cluster.Name}
		for _, node := range cluster.Nodes {
			target.Nodes = append(target.Nodes, response.TargetNode{
				Name: node.Name, Agent: cfg.OrderedAgent(node), Direct: node.Direct != "", StatefulSet: cluster.Kubernetes.Scaled(),
			})
		}
		targets = append(targets, target)
	}
	return targets
}

// TermsOf are what the configuration says of approvals of an act.
func TermsOf(cfg config.Config, act escalation.Action) approval.Terms {
	return approval.Terms{Needed: cfg.Access.Approvers.Of(act), Within: cfg.Access.ApproveWithin}
}

// addApproval gathers the question to people that follows from a decision, and the event that asks them.
func (p *Pipeline) addApproval(j *job, d *Decided, act escalation.Act, snap *snapshot) {
	targets := TargetsOf(p.cfg)
	at := slices.IndexFunc(targets, func(t response.Target) bool { return t.Name == d.Cluster })
	if at < 0 { // guards hold what belongs to no cluster
		return
	}
	trigger := d.trigger(d.Decision.Only(act), "", snap.now)
	radius := p.radiusOf(j, d, trigger.Suspicion(d.Cluster, act.Action), act.Action, snap)
	trigger.Made, trigger.Shared = radius.Tokens, radius.Shared
	asked := approval.New(targets[at], trigger, TermsOf(p.cfg, act.Action), snap.now).Under(d.Input.State)
	message, err := asked.Event("")
	if err != nil {
		p.report(report.Failure("keep: an approval request could not be encoded, and was not sent", err, report.Fields{"alert": d.Alert.ID}))
		return
	}
	message.Alert = d.Alert.Key
	j.commit.Approvals, j.commit.Events = append(j.commit.Approvals, asked), append(j.commit.Events, message)
	snap.markAsked(d.Cluster, asked.Question())
}

// radiusOf counts the tokens that would go with a revocation or a disable, those of this batch included. Few questions
// may wait, so this may ask the store. If that fails it is 0, which authorises the least.
func (p *Pipeline) radiusOf(j *job, d *Decided, s lineage.Suspicion, act escalation.Action, snap *snapshot) lineage.Radius {
	if act != escalation.Revoke && act != escalation.Disable {
		return lineage.Radius{}
	}
	s.Networks = p.cfg.Declared.LineageNetworks()
	part, err := snap.trace(p.lineageWith(j), s)
	if err != nil {
		p.report(report.Failure("keep: the tokens created from a token could not be counted; the approval is requested "+
			"without the count", err,
			report.Fields{"alert": d.Alert.ID}))
	}
	return part.Radius(s.Token)
}

// markAsked notes a question of this batch: the next alert of the same subject finds it waiting.
func (snap *snapshot) markAsked(cluster string, question escalation.Question) {
	state := snap.guards[cluster]
	state.Questions = append(slices.Clip(state.Questions), question)
	snap.guards[cluster] = state
}
