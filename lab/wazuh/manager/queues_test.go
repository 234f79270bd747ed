package manager_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/manager"
	"custom-vault/lab/wazuh/osseclog"
)

func TestAnAgentDropsLinesAsTheRecordedOne(t *testing.T) {
	home, log := testbed.Home(t), &osseclog.Memory{}
	audit := filepath.Join(home, "audit.log")
	must(t, os.Mkdir(filepath.Join(home, "etc"), 0o750))
	must(t, os.WriteFile(filepath.Join(home, "etc/ossec.conf"), []byte("<ossec_config><client_buffer><queue_size>100</queue_size></client_buffer></ossec_config>"), 0o640))
	m, err := manager.Start(t.Context(), manager.Config{Home: testbed.Home(t), Rules: ruleset(), Agents: []agent.Config{
		{ID: "001", Name: "vault-1", Home: home, Queues: true, Poll: time.Hour, Log: log, Files: []agent.File{{Path: audit}}},
	}})
	must(t, err)
	t.Cleanup(m.Stop)
	must(t, os.WriteFile(audit, []byte(strings.Repeat("a line\n", 2000)), 0o640))
	m.Agent("001").SuspendAgentd()
	must(t, m.Agent("001").Collect(t.Context()))
	m.Agent("001").ContinueAgentd()
	var alerts []byte
	testbed.Until(t, "rule 205", func() bool {
		alerts, _ = os.ReadFile(m.AlertsFile())
		return strings.Count(string(alerts), "\n") >= 3
	})
	recorded, err := os.ReadFile("testdata/agent-buffer.jsonl")
	must(t, err)
	const compared = "..#.[rule,agent,full_log,decoder,data,location]"
	if got, want := gjson.GetBytes(alerts, compared).Raw, gjson.GetBytes(recorded, compared).Raw; got != want || !strings.Contains(want, `"203"`) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if !strings.Contains(strings.Join(log.Lines(), "\n"), "Target 'agent' message queue is full (1024). Log lines may be lost.") {
		t.Error("logcollector has dropped nothing")
	}
}
