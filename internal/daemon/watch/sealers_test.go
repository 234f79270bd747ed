package watch

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/wazuh"
)

func TestWhatASealerLastSaidOfItsTokenCounts(t *testing.T) {
	t.Parallel()
	var s Sealers
	begin := time.Date(2026, 12, 1, 3, 0, 0, 0, time.UTC)
	say := func(trust config.Trust, agent wazuh.AgentID, after time.Duration, level, message string) {
		a := &alert.Alert{Timestamp: begin.Add(after), Report: &alert.Report{Level: level, Message: message}}
		a.Agent.ID = agent
		s.Note(a, config.Origin{Trust: trust})
	}
	cfg := config.Config{Clusters: []config.Cluster{{Name: "prod", Nodes: []config.Node{{Agent: "001"}, {Agent: "002"}, {Agent: "003"}, {Agent: "003"}, {}}}}}
	say(config.Declared, "001", 0, alert.ReportExpiring, "the token ends in 3h plan=none node=none ms=1")
	say(config.Elsewhere, "001", time.Hour, alert.ReportRenewed, "the token lasts 30 days") // logger -t vault-seal
	say(config.Declared, "001", 2*time.Hour, alert.ReportDrill, "would have sealed")
	say(config.Declared, "002", time.Hour, alert.ReportRenewed, "the token lasts 30 days")
	say(config.Declared, "002", 0, alert.ReportExpiring, "read late")
	r := &catalog.Report{Now: begin.Add(3 * time.Hour), Started: begin}
	s.Report(r, cfg)
	if len(r.Found) != 1 || !r.Has(catalog.SealerExpiring, "agent 001") || !strings.HasSuffix(r.Found[0].Text, "the token ends in 3h") {
		t.Errorf("%+v", r.Found)
	}
	for of, want := range map[string]bool{"agent 002": false, "agent 003": true} {
		if kept, _ := r.Keeps(catalog.SealerExpiring, of); kept != want {
			t.Errorf("a stored fault of %s stays: %t", of, kept)
		}
	}
	for mode, want := range map[config.Mode]int{config.ModeObserve: 2, config.ModeArmed: 3} { // one that never reported counts when armed
		r, cfg.Decide.Seal = &catalog.Report{Now: begin.Add(100 * time.Hour), Started: begin}, mode
		if s.Report(r, cfg); len(r.Found) != want || !r.Has(catalog.SealerNotRenewed, "agent 002") {
			t.Errorf("%s: %+v", mode, r.Found)
		}
	}
}
