package watch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/wazuh/manager"
)

// Rules of others may come while the daemon runs, and ours may be moved out of their way.
func TestRulesAreLookedAtAgain(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	rules := filepath.Join(home, "etc", "rules")
	install := func(base manager.RuleBase) {
		t.Helper()
		if err := base.Write(filepath.Join(home, "etc"), manager.Variant{}, false); err != nil {
			t.Fatal(err)
		}
	}
	install(manager.PublishedBase)
	cfg, now, r := config.Config{Wazuh: config.Wazuh{Home: home}}, time.Now(), new(InstalledRules)
	if clashes := r.Refresh(cfg, now); len(clashes) > 0 || r.Meaning("100621") != "100621" {
		t.Fatalf("%q; 100621 means %s", clashes, r.Meaning("100621"))
	}
	misp := `<group name="threat_intel,"><rule id="100621" level="5"><description>feed</description></rule></group>`
	if err := os.WriteFile(filepath.Join(rules, "misp.xml"), []byte(misp), 0o600); err != nil {
		t.Fatal(err)
	}
	clashes := r.Refresh(cfg, now.Add(checkRulesEvery))
	if len(clashes) != 1 || !strings.Contains(clashes[0], "100621") || !strings.Contains(clashes[0], "misp.xml") {
		t.Errorf("with the rules of a feed: %q", clashes)
	}
	install(110600)
	if clashes := r.Refresh(cfg, now.Add(2*checkRulesEvery)); len(clashes) > 0 || r.Meaning("110621") != "100621" {
		t.Errorf("moved: %q; 110621 means %s", clashes, r.Meaning("110621"))
	}
	if err := os.Mkdir(filepath.Join(rules, "feed.xml"), 0o700); err != nil { // which is no file that can be read
		t.Fatal(err)
	}
	started := new(InstalledRules)
	if started.Refresh(cfg, now); started.Meaning("110621") != "100621" {
		t.Errorf("beside a file that cannot be read, 110621 means %s", started.Meaning("110621"))
	}
	if err := os.RemoveAll(rules); err != nil {
		t.Fatal(err)
	}
	r.Refresh(cfg, now.Add(3*checkRulesEvery))
	if r.Meaning("100621") != "100621" {
		t.Errorf("without rules 100621 means %s", r.Meaning("100621"))
	}
}
