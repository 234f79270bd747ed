package probe

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/ossecconf"
	"custom-vault/test/testbed"
)

var update = flag.Bool("update", false, "write the table of docs/check.md")

func codes(found []catalog.Finding) string {
	var all []string
	for _, f := range found {
		all = append(all, string(f.Code))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestAProbeThatHangsIsToldAndKeepsNobodyWaiting(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	found, unseen := runProbes(ctx, []probe{
		{"a server", func(ctx context.Context) ([]catalog.Finding, error) {
			cancel() // as when the time is over
			<-ctx.Done()
			return nil, errors.New("no answer")
		}},
		{"the disks", func(context.Context) ([]catalog.Finding, error) {
			return fault(catalog.DiskFull, "/srv", catalog.With{"file": "/srv"}, "it is full"), nil
		}},
	})
	if len(found) != 1 || found[0].Looked != "the disks" {
		t.Errorf("%+v", found)
	}
	if len(unseen) != 1 || unseen[0].Thing != "a server" {
		t.Errorf("unseen: %+v", unseen)
	}
}

func TestHowMuchRoomIsEnough(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	for want, r := range map[string]room{
		"":             {free: 10 * gib, all: 1000 * gib, files: 1e6, allFiles: 1e7},
		"disk-filling": {free: gib, all: 100 * gib},
		"disk-full":    {free: 1 << 20, all: 100 * gib},
	} {
		if got := codes(judgeDisk("/srv", r)); got != want {
			t.Errorf("%+v: %q, want %q", r, got, want)
		}
	}
	if got := codes(judgeDisk("/srv", room{free: gib, all: gib, files: 3, allFiles: 1e6})); got != "disk-full" {
		t.Errorf("a disk without room for files: %q", got)
	}
}

func TestWhatTheTokenMayDo(t *testing.T) {
	t.Parallel()
	cluster := config.Cluster{Name: "prod", AuditDevices: []config.AuditDevice{{Name: "file/", Hashed: true}}}
	all := vaultcluster.Fields{}
	for _, r := range rightsNeeded(cluster, false) {
		all[r.path] = []any{r.capability}
	}
	for _, path := range dangerous {
		all[path] = []any{"deny"}
	}
	changed := func(path string, may ...any) vaultcluster.Fields {
		out := vaultcluster.Fields{}
		for key, value := range all {
			out[key] = value
		}
		out[path] = may
		return out
	}
	for name, c := range map[string]struct {
		rights vaultcluster.Fields
		want   string
	}{
		"just what it needs":     {all, ""},
		"no hashes":              {changed("sys/audit-hash/file", "deny"), "vault-token-too-weak"},
		"it may seal":            {changed("sys/seal", "update", "sudo"), "vault-token-too-strong"},
		"it may not ask at all":  {nil, "vault-token-too-weak"},
		"root may do everything": {changed("sys/audit-hash/file", "root"), ""},
	} {
		if got := codes(judgeRights(cluster, c.rights, false)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	if got := codes(judgeToken("prod", vaultcluster.Fields{"policies": []any{"root"}, "orphan": false}, new(Installation).knowsPolicy)); got != "vault-token-too-strong" {
		t.Errorf("a root token: %q", got)
	}
	if got := codes(judgeToken("prod", vaultcluster.Fields{"policies": []any{"wazuh-lookup"}, "orphan": false}, new(Installation).knowsPolicy)); got != "vault-token-not-orphan" {
		t.Errorf("a child: %q", got)
	}
}

func TestNodesAreComparedWithEachOther(t *testing.T) {
	t.Parallel()
	node := func(name, cluster, version, leader string, self bool) nodeSeen {
		return nodeSeen{
			Node: config.Node{Name: name}, status: vaultclient.SealStatus{Initialized: true, ClusterID: cluster, Version: version},
			leader: vaultclient.Leader{HAEnabled: true, IsSelf: self, Address: leader},
		}
	}
	for name, c := range map[string]struct {
		nodes []nodeSeen
		want  string
	}{
		"two of one cluster":            {[]nodeSeen{node("a", "1", "2.2.2", "https://a", true), node("b", "1", "2.2.2", "https://a", false)}, ""},
		"of two clusters":               {[]nodeSeen{node("a", "1", "2.2.2", "", true), node("b", "2", "2.2.2", "", true)}, "vault-clusters-mixed"},
		"during an upgrade":             {[]nodeSeen{node("a", "1", "2.2.2", "", true), node("b", "1", "2.2.3", "", false)}, "vault-versions-mixed"},
		"nobody leads":                  {[]nodeSeen{node("a", "1", "2.2.2", "", false)}, "vault-no-leader"},
		"somebody else leads":           {[]nodeSeen{node("a", "1", "2.2.2", "https://c", false)}, "vault-node-unlisted"},
		"a version that anybody breaks": {[]nodeSeen{node("a", "1", "1.21.4", "", true)}, "vault-known-holes"},
		"the leader does not answer":    {[]nodeSeen{{err: errors.New("away")}, node("b", "1", "2.2.2", "https://a", false)}, ""},
		"two names of a balancer":       {[]nodeSeen{node("a", "1", "2.2.2", "", true), node("b", "1", "2.2.2", "", true)}, "nodes-at-one-address"},
		"no answer":                     {[]nodeSeen{{err: errors.New("away")}}, ""},
	} {
		if got := codes(judgeCluster("prod", c.nodes)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestWhichHolesAVersionHas(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]int{"2.2.2": 0, "1.21.4": 5, "1.21.4+ent": 5, "1.21.14+ent": 1, "2.0.0-rc1": 3, "0.7.0": 2} {
		if got := holesOf(version); len(got) != want {
			t.Errorf("%s has %d holes, want %d: %v", version, len(got), want, got)
		}
	}
}

func TestWhichAlertsTheIntegrationBlockLeavesOut(t *testing.T) {
	t.Parallel()
	for block, stops := range map[string]bool{
		"<group>vault</group>": false, "<group>syslog,vault</group>": false, "<group>syslog, vault</group>": true, "<group>web</group>": true,
		"<level>3</level>": false, "<level>12</level>": true, "<rule_id>100617</rule_id>": true, "<event_location>x</event_location>": true, "": false,
	} {
		file, err := ossecconf.Parse(ossecconf.Host, []byte("<ossec_config><integration><name>custom-vault</name>"+block+"</integration></ossec_config>"))
		if err != nil {
			t.Fatal(err)
		}
		if _, got := filterOf(file.Blocks("integration")[0]); (got != "") != stops {
			t.Errorf("%s: %q", block, got)
		}
	}
}

// What the newest alert shows is so now: a device that was mended is no fault any more.
func TestWhatTheLastAlertsShow(t *testing.T) {
	t.Parallel()
	line := func(accessor, more string) string {
		return fmt.Sprintf(`{"timestamp":"2026-12-21T03:59:59.000+0000","rule":{"level":3,"id":"100611","groups":["vault"]},"agent":{"id":"001"},"id":"1.1","decoder":{"name":"vault-audit"},`+
			`"data":{"type":"response","time":"2026-12-21T03:59:58Z","auth":{"accessor":"%s","display_name":"bob"},"request":{"id":"r","operation":"read","path":"secret/x"}%s},"location":"l"}`+"\n", accessor, more)
	}
	i := &Installation{Config: config.Config{Clusters: []config.Cluster{{Name: "prod", TokenFile: "/token", Nodes: []config.Node{{Name: "a", Agent: "001"}}}}}}
	const refused = `{"timestamp":"2026-12-21T03:59:59.000+0000","rule":{"level":13,"id":"100704","groups":["vault"]},"agent":{"id":"001"},"id":"1.1","decoder":{"name":"vault"},` +
		`"data":{"vault_message":"enable audit mount failed: path=file/ error=\"audit prefixing is not enabled in configuration\""},"location":"l"}` + "\n"
	hashed := "hmac-sha256:" + strings.Repeat("0", 64)
	for name, c := range map[string]struct{ lines, want string }{
		"in clear, as it should be": {line("abc", ""), ""},
		"hashed":                    {line("abc", "") + line(hashed, ""), "accessors-hashed"},
		"hashed before":             {line(hashed, "") + line("abc", ""), ""},
		"a stranger's text":         {line("abc", `,"error":"hvs.CAESIabcdefghijklmnopqrst"`), ""},
		"log_raw":                   {line(`abc","client_token":"hvs.CAESIabcdefghijklmnopqrst`, ""), "secrets-in-alerts"},
		"a refused prefix":          {refused, "audit-prefix-refused"},
	} {
		if got := codes(i.judgeAlerts([]byte(c.lines))); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestTheOptionsOfAuditDevices(t *testing.T) {
	t.Parallel()
	cluster := config.Cluster{Name: "prod", AuditDevices: []config.AuditDevice{{Name: "wazuh"}}}
	for option, want := range map[string]string{
		"prefix=[vault audit] ": "", "hmac_accessor=0": "", "hmac_accessor=": "accessors-hashed", "format=jsonx": "audit-device-unreadable",
		`filter=mount_type != "kv"`: "audit-device-filtered", "fallback=true": "audit-device-filtered", "log_raw=1": "secrets-in-alerts",
	} {
		options := map[string]any{"hmac_accessor": "false", "elide_list_responses": "true"}
		name, value, _ := strings.Cut(option, "=")
		options[name] = value
		listed := vaultcluster.Fields{"wazuh/": map[string]any{"options": options}, "not-collected/": map[string]any{"type": "syslog"}}
		if got := codes(judgeDevices(cluster, listed)); got != want {
			t.Errorf("%s: %q, want %q", option, got, want)
		}
	}
}

func TestTheDocumentationListsEachHoleWithItsSource(t *testing.T) {
	t.Parallel()
	var table strings.Builder
	table.WriteString("| CVE | vulnerability | since | fixed in | Enterprise also in |\n|---|---|---|---|---|\n")
	for _, h := range holes() {
		fmt.Fprintf(&table, "| [%s](https://www.cve.org/CVERecord?id=%[1]s) | %s | %s | %s | %s |\n",
			h.cve, h.what, h.since, h.mended, strings.Join(h.enterprise, ", "))
	}
	testbed.Between(t, "../../../docs/check.md", "vulnerabilities", table.String(), *update)
}

func TestWhichPolicyMaySeal(t *testing.T) {
	t.Parallel()
	for policy, want := range map[string]bool{
		`path "sys/seal" { capabilities = ["sudo", "update"] }`:                              true,
		`{"path": {"sys/*": {"capabilities": ["update", "sudo"]}}}`:                          true,
		`# path "sys/seal" { capabilities = ["sudo", "update"] }`:                            false,
		`path "sys/seal" { capabilities = ["update"] } path "x" { capabilities = ["sudo"] }`: false,
	} {
		if maySeal(policy) != want {
			t.Errorf("%s: want %t", policy, want)
		}
	}
}

// A changed decoder can be right. It is a fault only if the log is silent and nothing else explains that.
func TestSuspectsCountOnlyForASilentLog(t *testing.T) {
	t.Parallel()
	all := []catalog.Finding{{Code: catalog.DecodersChanged}, {Code: catalog.SilentLog}, {Code: catalog.AgentAway}}
	for n, want := range []string{"", "audit-log-silent decoders-changed", "agent-away audit-log-silent"} {
		if got := codes(relevant(slices.Clone(all[:n+1]))); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
