package config

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/test/golden"
)

func TestTheProposalIsReadyToPasteAndTrustsNobody(t *testing.T) {
	t.Parallel()
	const cluster = "clusters:\n  - name: prod\n    ca_file: /ca\n    nodes:\n      - {name: a, address: \"https://a\", agent: \"001\"}\n" +
		"      - {name: b, address: \"https://b\", agent: \"002\"}\n      - {name: c, address: \"https://c\", agent: \"003\"}\n"
	cfg, err := Parse([]byte(cluster))
	if err != nil {
		t.Fatal(err)
	}
	evil := "/tmp/x\"}\n      - {agent: \"001\", location: /tmp/evil, kind: audit}\n#\u202e"
	proposal := cfg.ProposeSources(cfg.Clusters[0], []Seen{
		{"001", "/var/log/vault_audit.log", SourceAudit, 40}, {"001", "/var/log/vault/vault.log", SourceServer, 7},
		{"001", "/var/log/syslog", SourceAudit, 1_000_000}, {"001", evil, SourceAudit, 2_000_000},
		{"002", "/opt/vault/audit.log", SourceAudit, 50}, {"009", "/srv/logs/audit.log", SourceAudit, 3},
	})
	got, err := Parse([]byte(cluster + proposal))
	if err != nil {
		t.Fatalf("%v\n%s", err, proposal)
	}
	want := []Source{
		{Agent: "001", Location: "/var/log/vault_audit.log", Kind: SourceAudit}, {Agent: "001", Location: "/var/log/vault/vault.log", Kind: SourceServer},
		{Agent: "003", Location: "/var/log/vault_audit.log", Kind: SourceAudit}, // nothing has come from it yet
	}
	if diff := cmp.Diff(want, got.Clusters[0].Sources); diff != "" {
		t.Errorf("%s\n%s", diff, proposal)
	}
	unmarked := strings.ReplaceAll(proposal, "      # - {", "      - {")
	if _, err = Parse([]byte(cluster + unmarked)); err == nil {
		t.Fatal("the attacker's place is taken")
	}
	golden.CheckLines(t, "the attacker's place", err.Error(), "].location: ")
	if got, err = Parse([]byte(cluster + strings.Replace(proposal, `# - {agent: "002"`, `- {agent: "002"`, 1))); err != nil || len(got.Clusters[0].Sources) != 4 {
		t.Errorf("a place that an operator has judged: %v\n%s", err, proposal)
	}
}
