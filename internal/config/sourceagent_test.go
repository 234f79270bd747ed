package config

import (
	"slices"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/test/golden"
)

const (
	anAPI    = "wazuh: {api: {addresses: ['https://localhost:55000'], ca_file: /ca, user: u, password_file: /p}}\n"
	aCluster = "- {ca_file: /ca, nodes: [{name: n, address: 'https://n:8200'}], "
)

type groupsOf map[wazuh.AgentID][]string

func (g groupsOf) InGroup(agent wazuh.AgentID, group string) bool {
	return slices.Contains(g[agent], group)
}

func TestSourcesAreFoundByTheNameOrTheGroupOfTheirAgent(t *testing.T) {
	t.Parallel()
	cfg, err := parse([]byte(anAPI+"clusters:\n"+
		aCluster+"name: named, sources: [{agent_name: 'vault-*.prod', location: '/vault/audit/*.log', kind: audit}]}\n"+
		aCluster+"name: grouped, sources: [{agent_group: vault, location: /vault/audit/a.log, kind: audit}]}\n"), nil)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Groups = groupsOf{"008": {"vault"}, "009": {"web"}, "000": {"vault"}}
	for agent, want := range map[alert.Agent]Origin{
		{ID: "007", Name: "vault-0.prod"}:    {"named", Declared},
		{ID: "412", Name: "vault-0.prod"}:    {"named", Declared},
		{ID: "007", Name: "vault-0.prod.eu"}: {},
		{ID: "000", Name: "vault-0.prod"}:    {},
		{Name: "vault-0.prod"}:               {},
		{ID: "008", Name: "any"}:             {"grouped", Declared},
		{ID: "009", Name: "any"}:             {},
		{}:                                   {},
	} {
		if got := cfg.OriginOf(agent, "/vault/audit/a.log", SourceAudit); got != want {
			t.Errorf("%+v: %+v, want %+v", agent, got, want)
		}
	}
	if got := cfg.OriginOf(alert.Agent{ID: "007", Name: "vault-0.prod"}, "/var/log/syslog", SourceAudit); got.Trust != Elsewhere {
		t.Errorf("another file of the same agent: %+v", got)
	}
}

func TestASourceNamesItsAgentsInOneWay(t *testing.T) {
	t.Parallel()
	one := func(name, agents string) string {
		return aCluster + "name: " + name + ", sources: [{" + agents + "location: /vault.log, kind: audit}]}\n"
	}
	for name, clusters := range map[string]string{
		"no way":               one("a", ""),
		"two ways":             one("a", "agent: '001', agent_name: v, "),
		"every name":           one("a", "agent_name: '**', "),
		"the default group":    one("a", "agent_group: default, "),
		"no name":              one("a", "agent_name: 'v 1', "),
		"a group without API":  one("a", "agent_group: vault, "),
		"overlapping patterns": one("a", "agent_name: 'v-*', ") + one("b", "agent_name: '*-1', "),
	} {
		_, err := parse([]byte("clusters:\n"+clusters), nil)
		golden.CheckError(t, name, err)
	}
}

func TestMetricsLeaveLoopbackOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for metrics, valid := range map[string]bool{
		"listen: ':9464'": false, "listen: ':9464', expose: true": true, "listen: '10.0.0.7:9464', expose: true": true,
		"listen: 'pod:9464', expose: true": false, "listen: ':0', expose: true": false,
	} {
		if _, err := parse([]byte("metrics: {"+metrics+"}"), nil); (err == nil) != valid {
			t.Errorf("%s: %v", metrics, err)
		}
	}
}
