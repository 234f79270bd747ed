package pipeline

import (
	"encoding/json"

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
		m.findings.Restore(kept)
	}
	return unread
}

// addFindings keeps what rules have found in the commit of the alerts in which they did.
func (p *Pipeline) addFindings(j *job) {
	for _, kept := range p.findings.TakeChanged() {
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
