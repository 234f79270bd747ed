package config

import (
	"strings"
	"testing"

	"custom-vault/test/golden"
)

func TestAuditRecordsFromEverybodysPlacesAreDoubtful(t *testing.T) {
	t.Parallel()
	cfg := Config{Clusters: []Cluster{{Sources: []Source{
		{Agent: "001", Location: "/var/log/vault_audit.log", Kind: SourceAudit}, {Agent: "001", Location: "journald", Kind: SourceServer}, {Agent: "001", Location: "journald", Kind: SourceAudit}, {Agent: "002", Location: "/var/log/syslog", Kind: SourceAudit},
	}}}}
	if doubts := cfg.Doubts(); len(doubts) != 2 || !strings.HasPrefix(doubts[0], "clusters[0].sources[2]: ") || !strings.HasPrefix(doubts[1], "clusters[0].sources[3]: ") {
		t.Errorf("%q", doubts)
	}
}

// A star takes in the syslog beside Vault's file: whoever can write there could accuse anybody.
func TestAStarThatTakesInEverybodysPlacesIsDoubtful(t *testing.T) {
	t.Parallel()
	for location, place := range map[string]string{
		"/var/log/*": "/var/log/syslog", "/var/log/*.log": "/var/log/auth.log", "journal*": "journald", "/var/*/syslog*": "/var/log/syslog",
		"/var/log/vault*": "", "/var/log/vault/*": "", "/var/log/*audit*.log": "",
	} {
		cfg := Config{Clusters: []Cluster{{Sources: []Source{{Agent: "001", Location: location, Kind: SourceAudit}}}}}
		doubts := strings.Join(cfg.Doubts(), "\n")
		if (doubts == "") != (place == "") || !strings.Contains(doubts, " "+place) && place != "" {
			t.Errorf("%s: %q", location, doubts)
		}
	}
}

// The rules know a line of Vault's that no decoder takes by the name of its log.
func TestALogWithoutVaultsNameIsDoubtful(t *testing.T) {
	t.Parallel()
	for location, doubtful := range map[string]bool{
		"/data/audit.log": true, "/var/log/vaultwarden.log": true, "/var/log/vault_audit.log": false, "/var/log/OpenBao/audit.log": false, "/srv/bao-1.log": false,
		"/data/*.log": false, "10.0.0.1": false,
	} {
		cfg := Config{Clusters: []Cluster{{Sources: []Source{{Agent: "001", Location: location, Kind: SourceAudit}}}}}
		doubts := cfg.Doubts()
		if (len(doubts) > 0) != doubtful {
			t.Errorf("%s: %q", location, doubts)
		}
		if doubtful {
			golden.Check(t, location, doubts...)
		}
	}
}

func TestANodeThatWasForgottenIsDoubtful(t *testing.T) {
	t.Parallel()
	nodes := []Node{{Name: "a", Agent: "001"}, {Name: "b", Agent: "002"}, {Name: "c"}}
	for name, c := range map[string]struct {
		sources []Source
		doubts  int
	}{
		"one of two": {
			[]Source{{Agent: "001", Location: "/a/vault", Kind: SourceAudit}, {Agent: "002", Location: "/s/vault", Kind: SourceServer}}, 1,
		},
		"both": {
			[]Source{{Agent: "001", Location: "/a/vault", Kind: SourceAudit}, {Agent: "002", Location: "/a/vault", Kind: SourceAudit}}, 0,
		},
		"collected by a third":  {[]Source{{Agent: "010", Location: "/a/vault", Kind: SourceAudit}}, 0},
		"nothing was said yet":  {nil, 0},
		"only their server log": {[]Source{{Agent: "001", Location: "/s/vault", Kind: SourceServer}}, 1},
	} {
		cfg := Config{Clusters: []Cluster{{Nodes: nodes, Sources: c.sources}}}
		doubts := cfg.Doubts()
		if len(doubts) != c.doubts {
			t.Errorf("%s: %q", name, doubts)
		}
		if c.doubts > 0 {
			golden.Check(t, name, doubts...)
		}
	}
}

func TestNodesWithOneAddressAreDoubtful(t *testing.T) {
	t.Parallel()
	cfg := Config{Clusters: []Cluster{
		{Nodes: []Node{{Name: "a", Address: "https://vault-1:8200"}, {Name: "b", Address: "https://Vault-1:8200/"}}},
		{Nodes: []Node{{Name: "c", Address: "https://vault-2:8200"}}},
	}}
	if doubts := cfg.Doubts(); len(doubts) != 1 || !strings.HasPrefix(doubts[0], "clusters[0].nodes[1].address: ") {
		t.Errorf("%q", doubts)
	}
	golden.Check(t, "", cfg.Doubts()...)
}

func TestAnArmedSealWithoutClustersIsDoubtful(t *testing.T) {
	t.Parallel()
	cfg := Config{Decide: Decide{Seal: ModeArmed}}
	if doubts := cfg.Doubts(); len(doubts) != 1 {
		t.Errorf("%q", doubts)
	}
	golden.Check(t, "", cfg.Doubts()...)
	cfg.Decide.ObserveOnly = true
	if doubts := cfg.Doubts(); len(doubts) != 0 {
		t.Errorf("observe_only: %q", doubts)
	}
}

func TestPlacesWithStarsOverlap(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"/var/log/a.log", "/var/log/a.log", true},
		{"/var/log/a.log", "/var/log/A.log", false},
		{"/var/log/*.log", "/var/log/a.log", true},
		{"/var/log/*.log", "/var/log/.log", true},
		{"/var/log/*.log", "/var/log/b/a.log", false},
		{"/var/log/*/a.log", "/var/log/b/*.log", true},
		{"/var/log/a*", "/var/log/*b", true},
		{"/var/log/a*c", "/var/log/*b", false},
		{"/a*/b", "/a/*b", true},
		{"/a*/b", "/a/*c", false},
		{`C:\vault\*`, `C:\vault\a.log`, true},
		{`C:\vault\*`, `C:\vault\a\b.log`, false},
		{"**a**", "a", true},
		{"journald", "journald", true},
		{"journald", "journal", false},
	} {
		if there, back := overlap(c.a, c.b, true), overlap(c.b, c.a, true); there != c.want || back != c.want {
			t.Errorf("%q and %q: %t and %t, want %t", c.a, c.b, there, back, c.want)
		}
	}
}
