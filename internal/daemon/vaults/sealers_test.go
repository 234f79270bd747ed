package vaults

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/sirupsen/logrus/hooks/test"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/vault/conn"
	"custom-vault/test/vaultfake"
)

// openSet opens cluster prod, with one node at the fake for each agent, on what is kept in dir.
func openSet(t *testing.T, fake *vaultfake.Server, dir, token string, agents ...wazuh.AgentID) *Set {
	t.Helper()
	cluster := config.Cluster{Name: "prod", TokenFile: filepath.Join(t.TempDir(), "token")}
	must(t, os.WriteFile(cluster.TokenFile, []byte(token), 0o400))
	for _, agent := range agents {
		cluster.Nodes = append(cluster.Nodes, config.Node{Name: string(agent), Address: fake.URL, Agent: agent})
	}
	failed := func(what any) { t.Error(what) }
	memory, err := conn.LoadMemory(dir, false, failed)
	must(t, err)
	own := conn.Own{Requests: conn.NewRequestWriter(dir, failed), Memory: memory}
	log, _ := test.NewNullLogger()
	cfg := config.Config{Clusters: []config.Cluster{cluster}, Store: config.Store{Dir: dir}, Lookup: config.Lookup{Timeout: patience}}
	s, err := New(cfg, map[string][]byte{"prod": fake.CAPEM}, own, log)
	must(t, err)
	t.Cleanup(func() { s.Close(); must(t, own.Requests.Close()) })
	must(t, s.Begin(t.Context()))
	return s
}

func TestTheMakerOfOurTokenIsNotOurs(t *testing.T) {
	t.Parallel()
	fake, dir := vaultfake.ForTest(t, vaultfake.Good), t.TempDir()
	const stored = `{"accessors": null, "entity_ids": null,
		"clusters": {"prod": {"accessors": ["child"], "entity_ids": ["alice"]}}}` // by 0.1.0
	must(t, os.WriteFile(filepath.Join(dir, "own-tokens.json"), []byte(stored), 0o600))
	fake.Own("hvs.child", "child", map[string]any{"entity_id": "alice", "orphan": false, "creation_time": time.Now().Unix()})
	fake.Own("hvs.orphan", "orphan", map[string]any{"orphan": true})
	alice := identity.Identity{Accessor: "hers", Entity: &identity.Entity{ID: "alice"}}
	alice.Token.Created = time.Now().Add(-time.Hour)

	s := openSet(t, fake, dir, "hvs.child", "001")
	if self := s.Self("prod"); len(self.EntityIDs) > 0 || s.Protection("prod").Spares(alice) == "" {
		t.Errorf("while our token is her child: %+v, %+v", self, s.Protection("prod"))
	}
	s = openSet(t, fake, dir, "hvs.orphan", "001")
	self, p := s.Self("prod"), s.Protection("prod")
	if len(self.EntityIDs) > 0 || !slices.Equal(self.Accessors, []string{"orphan"}) || self.Replaced["child"].IsZero() ||
		p.Spares(alice) != "" || p.Spares(identity.Identity{Accessor: "child"}) != "" {
		t.Errorf("after it was replaced: %+v, %+v", self, p)
	}
}

func TestWhichTokensAreRecordedAsTheSealers(t *testing.T) {
	t.Parallel()
	type line struct {
		*alert.Alert
		trust config.Trust
	}
	start := time.Now().Add(-1000 * time.Hour)
	report := func(agent wazuh.AgentID, accessor string, hour time.Duration) line {
		said := &alert.Report{Level: alert.ReportRenewed, Message: "the token lasts 30d plan=none node=none accessor=" + accessor + " ms=9"}
		return line{&alert.Alert{Agent: alert.Agent{ID: agent}, Timestamp: start.Add(hour * time.Hour), Report: said}, config.Declared}
	}
	request := func(accessor, path, from string, hour time.Duration) line {
		record := &alert.Record{Type: "response", Path: path, RemoteAddress: from, HasAuth: true, Auth: alert.Auth{Accessor: accessor}}
		return line{&alert.Alert{
			Agent: alert.Agent{ID: "001", IP: "10.0.0.1"}, Timestamp: start.Add(hour * time.Hour), Record: record,
			Rule: alert.Rule{Groups: []string{alert.GroupSealer}},
		}, config.Declared}
	}
	renews := func(accessor string, hour time.Duration) line {
		return request(accessor, "auth/token/renew-self", "127.0.0.1", hour)
	}
	for name, c := range map[string]struct {
		lines []line
		want  []string
	}{
		"each agent reports its own": {[]line{report("001", "a", 0), report("002", "b", 0)}, []string{"a", "b"}},
		"a token is replaced":        {[]line{report("001", "a", 0), report("001", "b", 2), report("001", "a", 1)}, []string{"b"}},
		"the agent of no node":       {[]line{report("003", "a", 0)}, nil},
		"no declared source": {[]line{{report("001", "a", 0).Alert, config.Elsewhere},
			{renews("b", 0).Alert, config.Undeclared}}, nil},
		"old agents": {[]line{renews("a", 0),
			request("b", "auth/token/lookup-self", "10.0.0.1", 0)}, []string{"a", "b"}},
		"from another host": {[]line{request("a", "auth/token/renew-self", "10.0.0.9", 0)}, nil},
		"no more tokens than old agents": {[]line{report("001", "a", 0), renews("b", 0), renews("c", 1), renews("a", 2)},
			[]string{"a", "c"}},
		"an old agent's token is replaced": {[]line{renews("a", 0), renews("b", 24), renews("b", 96)}, []string{"b"}},
		"it reads a secret":                {[]line{renews("a", 0), request("a", "secret/data/x", "127.0.0.1", 1), renews("a", 5)}, nil},
		"all agents have reported": {[]line{renews("c", 0), report("001", "a", 1), report("002", "a", 1), renews("d", 2)},
			[]string{"a", "a"}},
	} {
		fake, dir := vaultfake.ForTest(t, vaultfake.Good), t.TempDir()
		s := openSet(t, fake, dir, vaultfake.OwnToken, "001", "002")
		for _, l := range c.lines {
			s.NoteSealer(l.Alert, config.Origin{Cluster: "prod", Trust: l.trust})
		}
		if got := openSet(t, fake, dir, vaultfake.OwnToken, "001", "002").Protection("prod").Sealers; !slices.Equal(got, c.want) {
			t.Errorf("%s: %q after a restart, want %q", name, got, c.want)
		}
	}
}
