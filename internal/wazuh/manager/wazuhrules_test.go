package manager

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	snippets "custom-vault/ossec-snippets"
	"custom-vault/test/golden"
)

// feeds is a rule file as those of threat-intelligence feeds have it: each id is one of ours.
const feeds = `<!-- <rule id="100600" level="3"> is a comment -->
<group name="threat_intel,">
  <rule level="10" id='100620'><field name="integration">^misp$</field><description>feed event</description></rule>
  <rule id="100621" level="5"><if_sid>100620</if_sid><description>
    feed: no connection</description></rule>
</group>`

func rulesOf(files map[string]string) fstest.MapFS {
	dir := fstest.MapFS{}
	for name, text := range files {
		dir[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return dir
}

// installed is a file of ours as a manager has it.
func installed(t *testing.T, base RuleBase) string {
	t.Helper()
	text, err := snippets.Files.ReadFile("rules/vault_rules.xml")
	if err != nil {
		t.Fatal(err)
	}
	return string(base.move(text))
}

func look(t *testing.T, files map[string]string) InstalledRules {
	t.Helper()
	found, err := InspectRules(rulesOf(files))
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestIDsAreChosenForAManager(t *testing.T) {
	t.Parallel()
	const overwriting = `<group name="local,"><rule id="100617" level="0" overwrite="yes"><description>quiet</description></rule></group>`
	for name, c := range map[string]struct {
		files  map[string]string
		wanted int
		want   RuleBase
		err    string
	}{
		"a new manager":                         {nil, 0, PublishedBase, ""},
		"beside a feed they move by themselves": {map[string]string{"misp.xml": feeds}, 0, 110600, ""},
		"and past whoever is there":             {map[string]string{"misp.xml": feeds, "own.xml": strings.ReplaceAll(feeds, "1006", "1109")}, 0, 111600, ""},
		"an upgrade keeps them":                 {map[string]string{firstFile: installed(t, 117000)}, 0, 117000, ""},
		"a choice is taken":                     {map[string]string{firstFile: installed(t, 117000)}, 118000, 118000, ""},
		"an upgrade does not move them unasked": {map[string]string{firstFile: installed(t, PublishedBase), "misp.xml": feeds}, 0, 0, "110600"},
		"a choice that is taken already":        {map[string]string{"misp.xml": feeds}, 100600, 0, "enrich ruleset install --base 110600"},
		"Wazuh's own ids":                       {nil, 5500, 0, "999999"},
		"seven digits":                          {nil, 999_900, 0, "999999"},
		"who changes a rule of ours":            {map[string]string{firstFile: installed(t, PublishedBase), "local_rules.xml": overwriting}, 0, PublishedBase, ""},
		"the published article":                 {map[string]string{articleFile: strings.ReplaceAll(feeds, "threat_intel", "vault")}, 0, PublishedBase, ""},
	} {
		got, err := look(t, c.files).Choose(c.wanted)
		if got != c.want || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: %d, %v; want %d, %q", name, int(got), err, int(c.want), c.err)
		}
		if err != nil {
			golden.CheckError(t, name, err)
		}
	}
}

// Whoever has chosen the article's levels has them after an upgrade, too, also with other ids.
func TestAnUpgradeKeepsTheLevels(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		there  Levels
		wanted string
		want   Levels
		levels [2]string
	}{
		{"", "", QuietLevels, [2]string{"10", "10"}}, {"", "article", Article, [2]string{"14", "15"}},
		{Article, "", Article, [2]string{"14", "15"}}, {Article, "quiet", QuietLevels, [2]string{"10", "10"}}, {QuietLevels, "", QuietLevels, [2]string{"10", "10"}},
	} {
		manager := t.TempDir()
		if c.there != "" {
			if err := RuleBase(110600).Write(manager, Variant{Levels: c.there}, false); err != nil {
				t.Fatal(err)
			}
		}
		found, err := InspectRules(os.DirFS(filepath.Join(manager, "rules")))
		if err != nil {
			t.Fatal(err)
		}
		levels, err := found.ChooseLevels(c.wanted)
		if err != nil || levels != c.want {
			t.Errorf("%q wanted where %q is there: %q, %v", c.wanted, c.there, levels, err)
		}
		if err := PublishedBase.Write(manager, Variant{Levels: levels}, false); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(manager, "rules", firstFile))
		if err != nil {
			t.Fatal(err)
		}
		for i, id := range []string{"100617", "100618"} {
			if want := `<rule id="` + id + `" level="` + c.levels[i] + `"`; !strings.Contains(string(text), want) {
				t.Errorf("%q wanted where %q is there: no %s", c.wanted, c.there, want)
			}
		}
	}
	if _, err := (InstalledRules{}).ChooseLevels("loud"); err == nil {
		t.Error("levels that nobody knows are taken")
	}
}

func TestClashesAreTold(t *testing.T) {
	t.Parallel()
	found := look(t, map[string]string{firstFile: installed(t, PublishedBase), "misp.xml": feeds, "zz.xml": strings.ReplaceAll(feeds, "10062", "10063")})
	var told []string
	for _, clash := range found.Clashes {
		told = append(told, clash.String())
	}
	golden.Check(t, "", told...)
	if moved := look(t, map[string]string{firstFile: installed(t, 110600), "misp.xml": feeds}); len(moved.Clashes) > 0 {
		t.Errorf("moved out of the way, and still %v", moved.Clashes)
	}
}

func TestAMovedRuleKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		base       RuleBase
		rule, want string
	}{
		{PublishedBase, "100617", "100617"}, {110600, "110617", "100617"}, {110600, "110999", "100999"}, {110600, "111000", "111000"},
		{110600, "100617", "100617"}, // an alert of before the move
		{100700, "100717", "100617"}, {110600, "5710", "5710"}, {110600, "", ""}, {110600, "x", "x"},
	} {
		if got := c.base.Meaning(c.rule); got != c.want {
			t.Errorf("with our rules at %s, %s means %s, want %s", c.base, c.rule, got, c.want)
		}
	}
}

// Every id moves: in rules, in what refers to them, and in what people read.
func TestAllIDsMoveTogether(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := RuleBase(117000).Write(dir, Variant{Levels: Article}, true); err != nil {
		t.Fatal(err)
	}
	old := regexp.MustCompile(`\b100[6-9]\d\d\b`)
	files, err := filepath.Glob(filepath.Join(dir, "*", "*.xml"))
	if err != nil || len(files) < 12 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if left := old.Find(text); left != nil {
			t.Errorf("%s still has %s", file, left)
		}
	}
}

func TestOnlyIDsOfEntitiesAreListed(t *testing.T) {
	t.Parallel()
	list, unknown := JobListOf([]Job{{"external-secrets", "00edce59-352b-4d7b-24fa-5d7c0df0b4eb"}, {"backup", ""}, {"terraform", "ci:x"}})
	if list != "00edce59-352b-4d7b-24fa-5d7c0df0b4eb:external-secrets\n" || strings.Join(unknown, " ") != "backup terraform" {
		t.Errorf("%q, without %q", list, unknown)
	}
}

func TestTheListIsFoundInOssecConf(t *testing.T) {
	t.Parallel()
	for conf, want := range map[string]bool{
		"<ossec_config><ruleset><list>etc/lists/audit-keys</list></ruleset></ossec_config>": false,
		"<ruleset>\n<list> etc/lists/vault-declared-jobs </list></ruleset>":                 true,
		"<!-- <list>etc/lists/vault-declared-jobs</list> -->":                               false,
		"": false,
	} {
		if got := DeclaresJobList([]byte(conf)); got != want {
			t.Errorf("%q: %t", conf, got)
		}
	}
}
