package pipeline

import (
	"context"
	"encoding/json"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
)

// MemoryOfFindings is the kind under which the store keeps what rules have found.
const MemoryOfFindings = "findings"

// RestoreFindings remembers what rules had found when the process before ended, before the first pipeline is made. It
// returns how much of it could not be read.
func (m *Memory) RestoreFindings(memories []store.Memory) (unread int) {
	for _, memory := range memories {
		kept := observe.Kept{Cluster: memory.Cluster, Subject: memory.Subject}
		if err := json.Unmarshal([]byte(memory.Detail), &kept); err != nil {
			unread++
			continue
		}
		for i, asked := range kept.Asked {
			if asked.Fate == "" && asked.Act == escalation.Seal.String() { // 0.1.0 kept no fate; if the seal lasts, moved-on holds
				kept.Asked[i].Fate = observe.Void
			}
		}
		m.findings.Restore(kept)
	}
	return unread
}

// settleActs tells the findings what has become of the acts that were open. Mostly none is, and the store is not asked.
func (p *Pipeline) settleActs(ctx context.Context) error {
	open := p.findings.OpenGoals()
	if len(open) == 0 {
		return nil
	}
	fates, err := p.deps.Store.Fates(ctx, open)
	if err != nil {
		return err
	}
	for _, goal := range open {
		p.findings.Settle(goal, fates[goal])
	}
	return nil
}

// addFindings keeps what rules have found in the commit of the alerts in which they did.
func (p *Pipeline) addFindings(j *job) {
	changed := p.findings.TakeChanged()
	if p.discards() {
		return
	}
	for _, kept := range changed {
		detail, err := json.Marshal(kept)
		if err != nil {
			p.report(report.Failure("keep: signals of rules could not be stored; after a restart the rules decide without them", err, nil))
			continue
		}
		j.commit.Memories = append(j.commit.Memories, store.Memory{
			Kind: MemoryOfFindings, Cluster: kept.Cluster, Subject: kept.Subject, Last: kept.Last, Detail: string(detail),
		})
	}
}
