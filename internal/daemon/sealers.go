package daemon

import (
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/response"
)

// tokenReport is what vault-seal on an agent last reported about its token, and when.
type tokenReport struct {
	at       time.Time
	expiring string // what is wrong with it; empty: nothing
}

// noteSealer notes a report about the token of vault-seal. Reports can be read late, and in another order.
func (m *monitor) noteSealer(d *pipeline.Decided) {
	about := d.Alert.Report
	if about == nil || d.Trust != config.Declared || about.Level != alert.ReportExpiring && about.Level != alert.ReportRenewed {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if d.Alert.Timestamp.Before(m.sealers[d.Alert.Agent.ID].at) {
		return
	}
	last := tokenReport{at: d.Alert.Timestamp}
	if about.Level == alert.ReportExpiring {
		last.expiring = textOf(about)
	}
	m.sealers[d.Alert.Agent.ID] = last
}

// textOf is what a report says, without the fields behind it. The text itself has no such sign.
func textOf(about *alert.Report) string {
	text, _, _ := strings.Cut(about.Message, " plan=")
	return text
}

// hearSealer hands on what vault-seal says about a plan.
func (inst *instance) hearSealer(d *pipeline.Decided) {
	if about := d.Alert.Report; about != nil && d.Trust == config.Declared {
		inst.responder.Hear(response.Report{Plan: about.Plan, Node: about.Node, Agent: d.Alert.Agent.ID, Level: about.Level, Text: textOf(about)})
	}
}

// sealerStandings says how the token of vault-seal stands on each agent that is to seal a node.
func (m *monitor) sealerStandings(cfg config.Config) (sealers []health.Sealer) {
	m.mu.Lock()
	defer m.mu.Unlock()
	seen := make(map[wazuh.AgentID]bool)
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			if node.Agent == "" || seen[node.Agent] {
				continue
			}
			seen[node.Agent] = true
			last, heard := m.sealers[node.Agent]
			sealers = append(sealers, health.Sealer{Cluster: cluster.Name, Agent: string(node.Agent), Heard: heard, At: last.at, Expiring: last.expiring})
		}
	}
	return sealers
}
