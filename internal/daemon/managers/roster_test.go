package managers

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/store/postgres"
)

// rosterOf has the leader a, and b as change leaves it.
func rosterOf(change func(*postgres.Manager, *card)) *roster {
	stored := postgres.Roster{Holder: "a", Leads: true}
	for _, name := range []string{"a", "b"} {
		m, c := postgres.Manager{ID: name, Name: name}, card{V: cardVersion, Version: "1", Sums: sumsOf(config.Default(), "r"), Clock: time.Now()}
		if name == "b" {
			change(&m, &c)
		}
		text, _ := json.Marshal(c)
		m.Card = string(text)
		stored.Managers = append(stored.Managers, m)
	}
	return readRoster(stored, &roster{read: time.Now().Add(time.Hour), since: time.Now().Add(-time.Hour)})
}

func TestTheLeaderNamesWhatIsWrongWithAnotherManager(t *testing.T) {
	t.Parallel()
	configured := func(change func(*config.Config)) map[string]string {
		cfg := config.Default()
		change(&cfg)
		return sumsOf(cfg, "r")
	}
	for want, change := range map[string]func(*postgres.Manager, *card){
		"[] []": func(_ *postgres.Manager, c *card) {
			c.Sums = configured(func(cfg *config.Config) { cfg.Wazuh.Home, cfg.Decide.HaltFile, cfg.Store.Dir = "/a", "/b", "/c" })
		},
		"[manager-silent] []":       func(m *postgres.Manager, c *card) { m.Seen, c.Clock = time.Hour, c.Clock.Add(-time.Hour) },
		"[manager-faulty] []":       func(_ *postgres.Manager, c *card) { c.Unable = "a newer release has written the store" },
		"[manager-unready] []":      func(_ *postgres.Manager, c *card) { c.Takeover = &service.Takeover{Obstacles: []string{"no API"}} },
		"[manager-differs] [rules]": func(_ *postgres.Manager, c *card) { c.Sums["rules"] = "s" },
		"[manager-differs] [clock]": func(_ *postgres.Manager, c *card) { c.Clock = c.Clock.Add(time.Hour) },
		"[manager-differs] [decide declared]": func(_ *postgres.Manager, c *card) {
			c.Sums = configured(func(cfg *config.Config) {
				cfg.Decide.Seal, cfg.Declared.Protected = config.ModeArmed, []identity.Ref{"bob"}
			})
		},
		"[manager-differs] [version order key]": func(_ *postgres.Manager, c *card) { c.Version, c.Sums["publish"], c.Sums["order key"] = "2", "x", "y" },
	} {
		r, found := rosterOf(change), &catalog.Report{Now: time.Now()}
		r.report(found, "a")
		var codes []catalog.Code
		for _, f := range found.Found {
			codes = append(codes, f.Code)
		}
		if got := fmt.Sprint(codes, r.view("a")[1].Differs); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// A section that JSON cannot write would be equal everywhere.
func TestEachSectionHasASum(t *testing.T) {
	t.Parallel()
	cfg, err := config.File{Text: []byte(`declared: {networks: [{name: office, cidrs: [10.0.0.0/8]}]}
clusters: [{name: prod, ca_file: /ca, nodes: [{name: n, address: "https://n:8200", agent: "001"}]}]`)}.Check(nil)
	if err != nil {
		t.Fatal(err)
	}
	if sums := sumsOf(cfg, "r"); slices.Contains(slices.Collect(maps.Values(sums)), sumOf(func() {})) {
		t.Errorf("the sums are %v", sums)
	}
}

func TestWhoTriesForTheLease(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		holder string
		leads  bool
		b      func(*postgres.Manager, *card)
		want   bool
	}{
		"another one leads":          {"b", true, func(*postgres.Manager, *card) {}, false},
		"its lease has run out":      {"b", false, func(*postgres.Manager, *card) {}, true},
		"this one has crashed":       {"a", true, func(*postgres.Manager, *card) {}, true},
		"the armed node is there":    {"", false, func(_ *postgres.Manager, c *card) { c.Armed = true }, false},
		"the armed node is silent":   {"", false, func(m *postgres.Manager, c *card) { c.Armed, m.Seen = true, time.Hour }, true},
		"the armed node restarts":    {"", false, func(m *postgres.Manager, c *card) { c.Armed, m.Seen = true, time.Minute }, false},
		"the armed node cannot lead": {"", false, func(_ *postgres.Manager, c *card) { c.Armed, c.Unable = true, "why" }, true},
	} {
		r := rosterOf(c.b)
		if r.Holder, r.Leads = c.holder, c.leads; (r.isFor("a") && !r.hasArmed(15*time.Minute)) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}

func TestAnUnreadyFollowerLeavesTheLeaseToAReadyOne(t *testing.T) {
	t.Parallel()
	ready, unready := &service.Takeover{Ready: true}, &service.Takeover{}
	for name, c := range map[string]struct {
		own, other *service.Takeover
		otherSeen  time.Duration
		waits      bool
	}{
		"the other is ready":        {unready, ready, 0, true},
		"both are ready":            {ready, ready, 0, false},
		"neither is ready":          {unready, unready, 0, false},
		"the other has not checked": {unready, nil, 0, false},
		"the other is silent":       {unready, ready, time.Hour, false},
	} {
		r := &roster{cards: map[string]card{"own": {Takeover: c.own}, "other": {Takeover: c.other}}}
		r.Managers = []postgres.Manager{{ID: "own"}, {ID: "other", Seen: c.otherSeen}}
		if waits := r.hasReadierThan("own"); waits != c.waits {
			t.Errorf("%s: waits is %t", name, waits)
		}
	}
}
