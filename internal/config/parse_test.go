package config

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/test/golden"
)

const whole = `# A whole configuration, as on a manager with one cluster of two nodes.
wazuh:
  home: /var/ossec
  version: 4.10
  api:
    addresses: ["https://localhost:55000"]
    ca_file: /etc/custom-vault/wazuh-api.pem
    user: vault-seal
    password_file: /etc/custom-vault/secrets/wazuh-api-password
    timeout: 20s
clusters:
  - name: prod
    ca_file: /etc/custom-vault/vault-ca.pem
    token_file: /etc/custom-vault/secrets/vault-token
    nodes:
      - {name: vault-1, address: "https://vault-1.example.com:8200", agent: 001}
      - {name: vault-2, address: "https://10.0.0.2:8200", server_name: vault-2.example.com, agent: "002"}
    sources:
      - {agent: 001, location: /var/log/vault_audit.log, kind: audit}
      - {agent: "002", location: "/var/log/vault/*.log", kind: server}
    peers: [{accessor: hQUD1bE9nVHvNqK0lFbC4gwT}, {entity: 0a3b2f5e-6d1c-4f7a-9b8e-2c1d0e9f8a7b}]
    audit_devices:
      - {name: file/, hashed: true}
lookup: {timeout: 500ms}
decide:
  rules: article
  seal: armed
  seals_per_day: 2
  armed_node: wazuh-1
publish:
  what: all
log:
  file: ""
`

func TestAWholeConfigurationIsReadOverTheDefaults(t *testing.T) {
	t.Parallel()
	want := Default()
	want.Wazuh.Version = "4.10" // and not the number 4.1
	want.Wazuh.API = WazuhAPI{
		Addresses: []string{"https://localhost:55000"}, CAFile: "/etc/custom-vault/wazuh-api.pem", User: "vault-seal",
		OrderKeyFile: "/etc/custom-vault/secrets/order.key",
		PasswordFile: "/etc/custom-vault/secrets/wazuh-api-password", Timeout: 20 * time.Second, CheckEvery: 5 * time.Minute,
		MeasureEvery: 20 * time.Second, Command: "!vault-seal", DrillCommand: "!vault-seal-drill",
	}
	want.Clusters = []Cluster{{
		Name: "prod", CAFile: "/etc/custom-vault/vault-ca.pem", TokenFile: "/etc/custom-vault/secrets/vault-token",
		Nodes: []Node{
			{Name: "vault-1", Address: "https://vault-1.example.com:8200", Agent: "001"}, // and not the number 1
			{Name: "vault-2", Address: "https://10.0.0.2:8200", ServerName: "vault-2.example.com", Agent: "002"},
		},
		Sources: []Source{
			{Agent: "001", Location: "/var/log/vault_audit.log", Kind: SourceAudit},
			{Agent: "002", Location: "/var/log/vault/*.log", Kind: SourceServer},
		},
		Peers:        []Peer{{Accessor: "hQUD1bE9nVHvNqK0lFbC4gwT"}, {Entity: "0a3b2f5e-6d1c-4f7a-9b8e-2c1d0e9f8a7b"}},
		AuditDevices: []AuditDevice{{Name: "file/", Hashed: true}},
	}}
	want.Lookup.Timeout = 500 * time.Millisecond
	want.Decide.Rules, want.Decide.Seal, want.Decide.SealsPerDay, want.Decide.ArmedNode = RuleSets{"article"}, ModeArmed, 2, "wazuh-1"
	want.Publish.What, want.Log.File = "all", ""
	got, err := Parse([]byte(whole))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	for agent, cluster := range map[wazuh.AgentID]string{"001": "prod", "002": "prod", "003": "", "": "", "1": ""} {
		if got, ok := got.ClusterOf(agent); got.Name != cluster || ok != (cluster != "") {
			t.Errorf("cluster of agent %q: %q, %t", agent, got.Name, ok)
		}
	}
}

func TestWhatIsEmptyIsTheDefaultAndArmsNothing(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "\n", "# only a comment\n", "---\n", "---\n# nothing\n", "wazuh:\n", "wazuh: {}\nclusters: []\n", "wazuh: {home: null}\n"} {
		got, err := Parse([]byte(text))
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		if diff := cmp.Diff(Default(), got); diff != "" && !strings.Contains(text, "[]") {
			t.Errorf("%q: %s", text, diff)
		}
		if got.Decide.Seal != ModeObserve || got.Decide.Rules.String() != "default" {
			t.Errorf("%q: %+v", text, got.Decide)
		}
	}
}

// edited is the whole configuration with one line exchanged.
func edited(t *testing.T, old, by string) string {
	t.Helper()
	if strings.Count(whole, old) != 1 {
		t.Fatalf("%q is not there once", old)
	}
	return strings.Replace(whole, old, by, 1)
}

// Every mistake is told with the line that holds it, and a caret below the place.
func TestMistakesAreToldWithTheirPlace(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text string
		at   string // line:column of the caret
	}{
		"unknown key":        {edited(t, "  what: all", "  waht: all"), "31:3"},
		"unknown section":    {"publsh: {}\n", "1:1"},
		"nothing like it":    {"x: 1\n", "1:1"},
		"key of another":     {edited(t, "  what: all", "  level: debug"), "31:3"},
		"doubled key":        {edited(t, "  what: all", "  what: all\n  what: all"), "32:3"},
		"doubled section":    {whole + "lookup: {}\n", "34:1"},
		"text for a number":  {edited(t, "seals_per_day: 2", "seals_per_day: two"), "28:18"},
		"a broken number":    {edited(t, "seals_per_day: 2", "seals_per_day: 1.5"), "28:18"},
		"a quoted fraction":  {edited(t, "seals_per_day: 2", `seals_per_day: "2.5"`), "28:18"},
		"no boolean":         {edited(t, "hashed: true", "hashed: yep"), "23:31"},
		"true for text":      {edited(t, "user: vault-seal", "user: true"), "8:11"},
		"bad duration":       {edited(t, "timeout: 20s", "timeout: soon"), "10:14"},
		"number as duration": {edited(t, "timeout: 20s", "timeout: 20"), "10:14"},
		"duration too long":  {edited(t, "{timeout: 500ms}", "{timeout: 31s}"), "24:19"},
		"list for a section": {"wazuh: [1]\n", "1:8"},
		"section for a list": {"clusters: {name: x}\n", "1:11"},
		"text for a list":    {edited(t, `["https://localhost:55000"]`, `https://localhost:55000`), "6:16"},
		"not a mapping":      {"hello\n", "1:1"},
		"a tab":              {"publish:\n\twhat: all\n", "2:1"},
		"plain http":         {edited(t, "https://10.0.0.2:8200", "http://10.0.0.2:8200"), "17:34"},
		"no host":            {edited(t, "https://10.0.0.2:8200", "https://:8200"), "17:34"},
		"no port":            {edited(t, "https://10.0.0.2:8200", "https://10.0.0.2:82000"), "17:34"},
		"user in address":    {edited(t, "https://10.0.0.2:8200", "https://u:p@10.0.0.2:8200"), "17:34"},
		"path in address":    {edited(t, "https://10.0.0.2:8200", "https://10.0.0.2:8200/v1"), "17:34"},
		"api over http":      {edited(t, "https://localhost:55000", "http://localhost:55000"), "6:17"},
		"agent 000":          {edited(t, `"002"}`, `"000"}`), "17:100"},
		"agent of no digits": {edited(t, `"002"}`, `"vault-2"}`), "17:100"},
		"agent cut short":    {edited(t, `"002"}`, `2}`), "17:100"},
		"agent filled up":    {edited(t, `"002"}`, `0002}`), "17:100"},
		"agent of 10 digits": {edited(t, `"002"}`, `"1234567890"}`), "17:100"},
		"every agent":        {edited(t, `"002"}`, `all}`), "17:100"},
		"relative path":      {edited(t, "home: /var/ossec", "home: var/ossec"), "3:9"},
		"bad version":        {edited(t, "version: 4.10", "version: 6.0"), "4:12"},
		"unknown rules":      {edited(t, "rules: article", "rules: mine"), "26:10"},
		"unknown mode":       {edited(t, "seal: armed", "seal: on"), "27:9"},
		"anchor and alias":   {edited(t, "what: all", "what: &a all"), "31:9"},
		"merge key":          {"log: {<<: {level: debug}}\n", "1:7"},
		"tag":                {edited(t, "what: all", "what: !!str all"), "31:9"},
		"two documents":      {whole + "---\nlog: {}\n", ""},
		"cluster twice": {
			edited(t, "lookup:", "  - {name: prod, ca_file: /c, nodes: [{name: n, address: \"https://n\"}]}\nlookup:"), "24:12",
		},
		"agent in two clusters": {
			edited(t, "lookup:", "  - {name: b, ca_file: /c, nodes: [{name: n, address: \"https://n\", agent: \"002\"}]}\nlookup:"), "24:75",
		},
		"source of no agent":   {edited(t, "agent: 001, location", "agent: 1, location"), "19:17"},
		"source of no kind":    {edited(t, "kind: audit", "kind: Audit"), "19:64"},
		"source without kind":  {edited(t, ", kind: audit", ""), ""},
		"source of everywhere": {edited(t, `"/var/log/vault/*.log"`, `"*"`), "20:34"},
		"source of nowhere":    {edited(t, `"/var/log/vault/*.log"`, `""`), "20:34"},
		"source of a folder":   {edited(t, `"/var/log/vault/*.log"`, `/var/log/vault/`), "20:34"},
		"source with a space":  {edited(t, `"/var/log/vault/*.log"`, `" /a"`), "20:34"},
		"source in two clusters": {
			edited(t, "lookup:", "  - {name: b, ca_file: /c, nodes: [{name: n, address: \"https://n\", agent: \"003\"}], "+
				"sources: [{agent: \"002\", location: /var/log/*/b.log, kind: server}]}\nlookup:"), "24:119",
		},
		"device of no name": {edited(t, "name: file/", "name: /"), ""},
		"peer of nothing":   {edited(t, "accessor: hQUD1bE9nVHvNqK0lFbC4gwT", ""), ""},
		"peer of both":      {edited(t, "{entity:", "{accessor: abcdefgh, entity:"), ""},
		"peer of a name":    {edited(t, "hQUD1bE9nVHvNqK0lFbC4gwT", `"the other"`), ""},
		"armed nowhere":     {edited(t, "wazuh-1", "wazuh 1"), "29:15"},
		"node twice":        {edited(t, "name: vault-2,", "name: vault-1,"), "17:16"},
		"cluster of none":   {"clusters: [{name: a, ca_file: /c, nodes: []}]\n", "1:42"},
		"cluster without":   {"clusters: [{name: a, ca_file: /c}]\n", ""},
		"armed without an agent": {"wazuh: {api: {addresses: [\"https://h:1\"], ca_file: /a, user: u, password_file: /b}}\n" +
			"clusters:\n  - {name: p, ca_file: /c, nodes: [{name: n, address: \"https://n:8200\"}]}\ndecide: {seal: armed}\n", "3:35"},
		"armed without api": {"decide: {seal: armed}\n", "1:16"},
		"api without user":  {edited(t, "    user: vault-seal\n", ""), ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := Parse([]byte(c.text))
			if err == nil {
				t.Fatal("it was taken")
			}
			golden.CheckError(t, "", err)
			if got := caret(err.Error()); c.at != "" && got != c.at {
				t.Errorf("points at %s, want %s:\n%v", got, c.at, err)
			}
		})
	}
}

// caret is the place that an error points at: the line behind ">", the column of "^".
func caret(message string) string {
	lines := strings.Split(message, "\n")
	for i, line := range lines {
		var number int
		if _, err := fmt.Sscanf(line, "> %d |", &number); err != nil || i+1 == len(lines) {
			continue
		}
		margin := strings.Index(line, "| ") + len("| ")
		return fmt.Sprintf("%d:%d", number, strings.IndexByte(lines[i+1], '^')-margin+1)
	}
	return ""
}

func TestAllMistakesAreToldAtOnce(t *testing.T) {
	t.Parallel()
	_, err := Parse([]byte("store: {dir: state}\npublish: {pace: 0, what: some}\n"))
	if err == nil {
		t.Fatal("it was taken")
	}
	_, both := Parse([]byte("store: {dir: state}\npublish: {pace: 0, waht: some}\n"))
	if both == nil || !strings.Contains(both.Error(), "store.dir:") || !strings.Contains(both.Error(), `"waht"`) {
		t.Errorf("an unknown key hides what else is wrong: %v", both)
	}
	for _, want := range []string{"store.dir:", "publish.pace:", "publish.what:"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("nothing about %s in\n%v", want, err)
		}
	}
}
