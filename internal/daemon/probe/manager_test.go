package probe

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func emptyManager(t *testing.T) *Installation {
	t.Helper()
	i := &Installation{Config: config.Default(), daemon: thisProcess()}
	i.Config.Wazuh.Home = t.TempDir()
	i.Config.Store.Dir = i.home("state")
	return i
}

// What administrators ordinarily do to a manager does not make the check red.
func TestOrdinaryManagersAreHealthy(t *testing.T) {
	t.Parallel()
	stock, err := os.ReadFile("../../wazuh/ossecconf/testdata/manager/stock-two-blocks.conf")
	if err == nil {
		stock, err = ossecconf.ForManager(stock, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	rule := func(text string) string {
		return `<group name="local,"><rule ` + text + `<description>a & b</description></rule></group>`
	}
	for name, c := range map[string]struct {
		old, fresh, rules, decoders string
		base                        int
	}{
		"nothing":                     {},
		"an absolute folder":          {old: ">etc/rules<", fresh: ">HOME/etc/rules/<"},
		"a broken file, excluded":     {old: "0215-policy_rules.xml", fresh: "zz_local_rules.xml", rules: "<group"},
		"another level":               {rules: rule(`id="100615" level="5" overwrite="yes"><if_sid>100612</if_sid>`)},
		"an exception":                {rules: rule(`id="100002" level="0"><if_sid>100615</if_sid><field name="request.path">^ci/</field>`)},
		"others have our former ids":  {old: "</alerts>", fresh: "</alerts><email_alerts><rule_id>100622</rule_id></email_alerts>", rules: rule(`id="100622" level="12">`), base: 110600},
		"a response that is disabled": {old: "</alerts>", fresh: "</alerts><active-response><disabled>yes</disabled><command>vault-seal</command><level>12</level></active-response>"},
		"children of json that decode": {decoders: `<decoder name="a"><parent>json</parent><regex>x(y)</regex><order>id</order></decoder>` +
			`<decoder name="a"><parent>json</parent><plugin_decoder>JSON_Decoder</plugin_decoder></decoder>`},
	} {
		i := emptyManager(t)
		put(t, i.home("etc", "ossec.conf"), strings.Replace(string(stock), c.old, strings.Replace(c.fresh, "HOME", i.home(), 1), 1))
		put(t, i.home("etc", "rules", "zz_local_rules.xml"), c.rules)
		put(t, i.home("etc", "decoders", "local_decoder.xml"), c.decoders)
		if err := manager.RuleBase(cmp.Or(c.base, 100600)).Write(i.home("etc"), manager.Variant{}, false); err != nil {
			t.Fatal(err)
		}
		i.readManager()
		settings, unread := i.settings(t.Context())
		rules, err := i.ruleset(t.Context())
		if faults := health.FaultsOf(time.Now(), append(settings, rules...)); !health.Healthy(faults) || err != nil || unread != nil {
			t.Errorf("%s: %+v, %v, %v", name, faults, unread, err)
		}
	}
}

func TestRulesOfOthersNeedNoRestart(t *testing.T) {
	t.Parallel()
	i, started := emptyManager(t), time.Now().Add(-time.Hour)
	put(t, i.home("etc", "rules", "local_rules.xml"), "")
	if got := i.changedSince(started); got != "" {
		t.Error(got)
	}
	put(t, i.home("etc", "rules", "vault_rules.xml"), "")
	if i.changedSince(started) == "" {
		t.Error("a changed file of ours needs no restart")
	}
}

// Real alerts have a kilobyte and more, so a busy minute does not fit into what the check reads.
func TestABusyManagerOutrunsTheMemoryOfItsRules(t *testing.T) {
	t.Parallel()
	lines := func(n int, at time.Duration) string {
		return strings.Repeat(`{"timestamp":"`+time.Now().Add(at).Format("2006-01-02T15:04:05.000-0700")+`","full_log":"`+strings.Repeat("x", 1000)+`"}`+"\n", n)
	}
	for lately, want := range map[int]string{7000: "", 9000: "rule-memory-small"} {
		i := emptyManager(t)
		put(t, i.Config.Wazuh.AlertsFile(), lines(3000, -time.Hour)+lines(lately, time.Hour)) // however long this test takes
		if found, err := i.lastAlerts(t.Context()); err != nil || codes(found) != want {
			t.Errorf("%d alerts: %v, %v", lately, found, err)
		}
	}
}

func TestADamagedDatabase(t *testing.T) {
	t.Parallel()
	i := emptyManager(t)
	put(t, filepath.Join(i.Config.Store.Dir, "state.db"), strings.Repeat("no database", 1000))
	if found, err := i.store(t.Context()); err != nil || codes(found) != "store-damaged" {
		t.Errorf("%v, %v", found, err)
	}
}

// With the daemon's group Wazuh could not read its own file any more.
func TestWazuhsFilesStayInItsGroup(t *testing.T) {
	t.Parallel()
	i := emptyManager(t)
	i.wazuh.group, i.daemon.group = "wazuh", "custom-vault"
	for path, want := range map[string]string{i.home("etc", "ossec.conf"): "wazuh", i.home() + "-other": "custom-vault"} {
		if got := i.unreadable(path)[0].With["group"]; got != want {
			t.Errorf("%s: group %s", path, got)
		}
	}
}

// Each of these once left the check green, or had it name only what follows.
func TestQuietFaultsOfAManager(t *testing.T) {
	t.Parallel()
	stock, err := os.ReadFile("../../wazuh/ossecconf/testdata/manager/stock-two-blocks.conf")
	if err == nil {
		stock, err = ossecconf.ForManager(stock, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, fresh, rule, want string }{
		{old: string(stock), want: "ossec-conf-broken"},
		{old: "<integration>", fresh: "<integration><levle>3</levle>", want: "ossec-conf-broken"},
		{old: "<rule_dir>etc", fresh: `<rule_dir pattern="^local">etc`, want: "ruleset-elsewhere"},
		{old: "<rule_dir>etc", fresh: `<rule_dir pattern=".xml$">etc`},
		{rule: `<rule id="100001" level="0"><if_group>vault</if_group></rule>`, want: "rule-cannot-fire"},
		{rule: `<rule id="100001" level="0"><if_group>vault</if_group><match>ci</match></rule>`},
		{rule: `<rule id="100001" level="5" frequency="10000"></rule>`, want: "rule-beyond-limits"},
	} {
		i := emptyManager(t)
		put(t, i.home("etc", "ossec.conf"), strings.ReplaceAll(string(stock), c.old, c.fresh))
		put(t, i.home("etc", "rules", "zz.xml"), `<group name="local,">`+c.rule+"</group>")
		if err := manager.PublishedBase.Write(i.home("etc"), manager.Variant{}, false); err != nil {
			t.Fatal(err)
		}
		i.readManager()
		found, _ := runProbes(t.Context(), []probe{{"", i.settings}, {"", i.ruleset}})
		if got := codes(found); got != c.want {
			t.Errorf("%s%s: %q, want %q", c.fresh, c.rule, got, c.want)
		}
	}
}

func TestWhetherAnAgentCollectsTheLog(t *testing.T) {
	t.Parallel()
	const conf = `<agent_config name="^vault-1$"><localfile><log_format>syslog</log_format><location>/a.log</location>` +
		`<only-future-events>no</only-future-events></localfile>` +
		`<client_buffer><queue_size>100000</queue_size><events_per_second>1000</events_per_second></client_buffer></agent_config>`
	for _, c := range [][3]string{
		{"", "", ""}, {` name="^vault-1$"`, "", ""}, {"^vault-1$", "web|Vault", ""}, {"</localfile>", "", "agent-conf-broken"},
		{"100000", "5000", "agent-buffer-small"}, {">no<", ">yes<", "agent-skips-records"},
		{"<only-future-events>no</only-future-events>", "", "agent-skips-records"},
		{"vault-1", "vault-10", "audit-log-uncollected"}, {"syslog", "multi-line:3", "audit-log-uncollected"}, {"a.log", "a.log.1", "audit-log-uncollected"},
	} {
		i := emptyManager(t)
		put(t, i.home("etc", "shared", "default", "agent.conf"), strings.Replace(conf, c[0], c[1], 1))
		if got := codes(i.collected("prod/vault-1", "vault-1", "/a.log")); got != c[2] {
			t.Errorf("%q: %q", c, got)
		}
	}
}
