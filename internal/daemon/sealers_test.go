package daemon

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/pipeline"
)

func TestWhatASealerLastSaidOfItsTokenCounts(t *testing.T) {
	t.Parallel()
	m := newMonitor("test", "config.yml")
	begin := time.Date(2026, 12, 1, 3, 0, 0, 0, time.UTC)
	say := func(trust config.Trust, agent wazuh.AgentID, after time.Duration, level, message string) {
		d := new(pipeline.Decided)
		d.Trust = trust
		d.Alert = &alert.Alert{Timestamp: begin.Add(after), Report: &alert.Report{Level: level, Message: message}}
		d.Alert.Agent.ID = agent
		m.Report(d)
	}
	cfg := config.Config{Clusters: []config.Cluster{{Name: "prod", Nodes: []config.Node{{Agent: "001"}, {Agent: "002"}, {Agent: "003"}, {Agent: "003"}, {}}}}}
	say(config.Declared, "001", 0, alert.ReportExpiring, "the token ends in 3h plan=none node=none ms=1")
	say(config.Elsewhere, "001", time.Hour, alert.ReportRenewed, "the token lasts 30 days") // logger -t vault-seal
	say(config.Declared, "001", 2*time.Hour, alert.ReportDrill, "would have sealed")
	say(config.Declared, "002", time.Hour, alert.ReportRenewed, "the token lasts 30 days")
	say(config.Declared, "002", 0, alert.ReportExpiring, "read late")
	want := []health.Sealer{{Cluster: "prod", Agent: "001", Heard: true, At: begin, Expiring: "the token ends in 3h"}, {Cluster: "prod", Agent: "002", Heard: true, At: begin.Add(time.Hour)}, {Cluster: "prod", Agent: "003"}}
	if diff := cmp.Diff(want, m.sealerStandings(cfg)); diff != "" {
		t.Error(diff)
	}
}
