package config

import (
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

func TestWhoseLineItIs(t *testing.T) {
	t.Parallel()
	two := Config{Clusters: []Cluster{
		{Name: "prod", Nodes: []Node{{Agent: "001"}, {Agent: "002"}, {}}, Sources: []Source{
			{Agent: "001", Location: "/var/log/vault_audit.log", Kind: SourceAudit},
			{Agent: "001", Location: "/var/log/vault/*.log", Kind: SourceServer},
			{Agent: "002", Location: "/var/log/second_audit.log", Kind: SourceAudit},
			{Agent: "010", Location: "/srv/logs/vault-*/audit.log", Kind: SourceAudit}, // a collector of other hosts' logs
			{Agent: "001", Location: `C:\vault\*`, Kind: SourceAudit},
		}},
		{Name: "staging", Nodes: []Node{{Agent: "003"}}},
		{Name: "dev", Nodes: []Node{{Agent: "004"}}, Sources: []Source{{Agent: "001", Location: "/srv/dev/audit.log", Kind: SourceAudit}}},
	}}
	const audit = "/var/log/vault_audit.log"
	for _, c := range []struct {
		agent    wazuh.AgentID
		location string
		kind     SourceKind
		want     Origin
	}{
		{"001", audit, SourceAudit, Origin{"prod", Declared}},
		{"001", audit, "", Origin{"prod", Declared}},
		{"001", audit, SourceServer, Origin{"prod", Elsewhere}},
		{"001", "/var/log/syslog", SourceAudit, Origin{"prod", Elsewhere}},
		{"001", "/var/log/Vault_audit.log", SourceAudit, Origin{"prod", Elsewhere}},
		{"001", audit + "/", SourceAudit, Origin{"prod", Elsewhere}},
		{"001", audit + "\n", SourceAudit, Origin{"prod", Elsewhere}},
		{"001", "", SourceAudit, Origin{"prod", Elsewhere}},
		{"001", "/var/log/vault/server.log", SourceServer, Origin{"prod", Declared}},
		{"001", "/var/log/vault/eve/server.log", SourceServer, Origin{"prod", Elsewhere}},
		{"001", "/var/log/vault/*.log", SourceServer, Origin{"prod", Declared}}, // a file may be called so
		{"001", "*", SourceServer, Origin{"prod", Elsewhere}},                   // which is no pattern
		{"001", `C:\vault\audit.log`, SourceAudit, Origin{"prod", Declared}},
		{"001", "/srv/dev/audit.log", SourceAudit, Origin{"dev", Declared}}, // one host of two clusters
		{"002", audit, SourceAudit, Origin{"prod", Elsewhere}},
		{"010", "/srv/logs/vault-1/audit.log", SourceAudit, Origin{"prod", Declared}},
		{"003", "/anywhere", SourceAudit, Origin{"staging", Undeclared}},
		{"005", audit, SourceAudit, Origin{"", Elsewhere}},
		{"", audit, SourceAudit, Origin{"", Elsewhere}},
	} {
		if got := two.OriginOf(alert.Agent{ID: c.agent}, c.location, c.kind); got != c.want {
			t.Errorf("agent %q, %q, %q: %+v, want %+v", c.agent, c.location, c.kind, got, c.want)
		}
	}
	for name, cfg := range map[string]*Config{"without clusters": {}, "before there were sources": {Clusters: []Cluster{{Name: "prod", Nodes: []Node{{Agent: "001"}}}}}} {
		if got := cfg.OriginOf(alert.Agent{ID: "002"}, audit, SourceAudit); got != (Origin{"", Undeclared}) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	for place, want := range map[[2]string]Origin{
		{"002", wazuh.ResponsesLog}: {"prod", Declared}, {"002", "/var/log/syslog"}: {"prod", Elsewhere},
		{"005", wazuh.ResponsesLog}: {"", Elsewhere}, {"010", wazuh.ResponsesLog}: {"", Elsewhere}, {"", wazuh.ResponsesLog}: {"", Elsewhere},
	} {
		if got := two.ReportOrigin(wazuh.AgentID(place[0]), place[1]); got != want {
			t.Errorf("report of %q: %+v, want %+v", place, got, want)
		}
	}
}
