package rules

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/test/golden"
)

func noFile(path string) ([]byte, error) { return nil, errors.New("no file " + path) }

// A shipped rule is as good as its examples: they come out, and no part of its condition could say the opposite
// unnoticed.
func TestTheShippedRulesAreHeldByTheirExamples(t *testing.T) {
	t.Parallel()
	for _, name := range []string{Default, Article, Retired} {
		set, err := Load(noFile, name)
		if err != nil {
			t.Fatalf("%s:\n%v", name, err)
		}
		for _, rule := range set.Rules {
			for _, failure := range rule.Try() {
				t.Errorf("%s: %s", name, failure)
			}
			for _, clause := range rule.Uncovered() {
				t.Errorf("%s: rule %s: no example looks at %s", name, rule.Name, clause)
			}
			if rule.Description == "" || len(rule.Reasons) == 0 {
				t.Errorf("%s: rule %s does not say what it is about", name, rule.Name)
			}
		}
	}
}

// Nothing of the default set seals on one signal, and neither does what the article counts.
func TestNothingOfTheDefaultSetSealsAlone(t *testing.T) {
	t.Parallel()
	set, err := Load(noFile, Default)
	if err != nil {
		t.Fatal(err)
	}
	for _, rule := range set.Rules {
		if rule.Alone || strings.Contains(rule.When, "1006") && rule.Action > escalation.Notify {
			t.Errorf("rule %s: %+v", rule.Name, rule)
		}
	}
}

const own = `rules:
  - name: notable
    off: true
  - name: incident
    when: rule.level >= 13
    action: notify
  - name: mine
    when: path startsWith "secret/"
`

func TestARuleOfALaterFileTakesThePlaceOfAnEarlierOne(t *testing.T) {
	t.Parallel()
	set, err := Load(func(string) ([]byte, error) { return []byte(own), nil }, Article, "/etc/own.yml")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, rule := range set.RuleSet.Rules() {
		names = append(names, rule.Name+" "+rule.When)
	}
	want := []string{"incident rule.level >= 13", `article-exfiltration rule.id == "100617"`, `article-destruction rule.id == "100618"`, `mine path startsWith "secret/"`}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Error(diff)
	}
	_, err = Load(noFile, "defualt")
	golden.CheckError(t, "a misspelt set", err)
}

const wrong = `rules:
  - name: Big Name
    when: rule.lvl >= 8
  - name: two
    when: >
      rule.level >= 8
      and aktor.kind == "root"
    family: Z
    row: d1
    action: notfy
  - name: two
    severity: 16
    for: 1h
    cooldown: 48h
  - name: three
    when: any(signals, .famly == "A")
    reasons: ["{actor.nme} did it"]
    matches: [{pth: x}]
`

// Everything is told at once, where it stands, with the nearest right name.
func TestAllMistakesOfAFileAreTold(t *testing.T) {
	t.Parallel()
	_, err := Parse([]byte(wrong))
	golden.CheckError(t, "", err)
	checkPlaces(t, err, "2:11 3:16 7:11 8:13 9:10 10:13 11:5 11:11 12:15 13:10 14:15 16:25 17:23 18:16")
}

// checkPlaces checks the line and the column of each mistake.
func checkPlaces(t *testing.T, err error, want string) {
	t.Helper()
	if got := strings.Join(regexp.MustCompile(`(?m)^\d+:\d+`).FindAllString(fmt.Sprint(err), -1), " "); got != want {
		t.Errorf("mistakes at %s, want %s", got, want)
	}
}

func TestAllMistakesOfOneTextAreTold(t *testing.T) {
	t.Parallel()
	_, err := Parse([]byte(`rules:
  - name: a
    when: pth == "a" and cut and (operaton == "read" or any(signals, .famly == "A" and .don)) and path > 3
    reasons: ["{pth} by {actor.nme} {"]
`))
	golden.CheckError(t, "", err)
	checkPlaces(t, err, "3:11 3:35 3:71 3:89 3:104 4:17 4:32 4:37")
}

func TestAnOperatorOrFunctionThatIsMisspeltIsNamed(t *testing.T) {
	t.Parallel()
	for condition, want := range map[string]string{
		`path startswith "secret/"`: `"startsWith"`, `path = "x"`: `"=="`, `cut AND login`: `"and"`, `lenn(path) > 1`: `"len"`,
	} {
		if _, err := Parse([]byte("rules: [{name: a, action: notify, when: '" + condition + "'}]")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", condition, err)
		}
	}
}

func TestAConditionThatCouldNeverMatchIsRefused(t *testing.T) {
	t.Parallel()
	for _, condition := range []string{
		`actor.age > duration("30d")`,
		`any(signals, .age < duration("15min"))`,
		`len($env.signals) > 0`,
	} {
		_, err := Parse([]byte("rules: [{name: a, when: '" + condition + "'}]"))
		golden.CheckError(t, condition, err)
	}
}

func TestSwitchingOffWhatNobodyHasIsDoubted(t *testing.T) {
	t.Parallel()
	text := "rules: [{name: sweep, off: true}, {name: patient-thief, off: true}, {name: many-failed-login, off: true}]"
	set, err := Load(func(string) ([]byte, error) { return []byte(text), nil }, "./own.yml")
	if err != nil {
		t.Fatal(err)
	}
	doubts := set.Doubts()
	if len(doubts) != 1 || !strings.Contains(doubts[0], `"many-failed-logins"`) {
		t.Errorf("%q", doubts)
	}
}

// A clause that no example looks at could say the opposite.
func TestWhatNoExampleLooksAtIsFound(t *testing.T) {
	t.Parallel()
	rule := Rule{
		Name: "r", When: `rule.level > 3 and (operation == "read" or not login) and any(signals, .row == "A1" and .done)`,
		Matches: []escalation.Facts{{Rule: escalation.RuleFacts{Level: 4}, Operation: "read"}},
		Ignores: []escalation.Facts{{Operation: "read"}},
	}
	rule.Matches[0].Signals = append(rule.Matches[0].Signals, signalOf("A1"))
	if failures := rule.Try(); len(failures) > 0 {
		t.Fatal(failures)
	}
	if diff := cmp.Diff([]string{`operation == "read"`, "login"}, rule.Uncovered()); diff != "" {
		t.Error(diff)
	}
	rule.Matches, rule.Ignores = rule.Ignores, rule.Matches
	if failures := rule.Try(); len(failures) != 2 {
		t.Error(failures)
	}
}

func TestClausesWithinOtherPartsAreNegatedToo(t *testing.T) {
	t.Parallel()
	example := escalation.Facts{Login: true, Signals: []observe.Signal{signalOf("A1")}}
	for condition, want := range map[string][]string{
		`count(signals, .done or .anonymous) >= 1`:         {".anonymous"},
		`len(filter(signals, .done or .anonymous)) > 0`:    {".anonymous"},
		`let n = len(signals); n > 0 and (login or honey)`: {"honey"},
		`let odd = login or honey; odd`:                    {"honey"},
		`login ? not cut : honey`:                          {"honey"},
		`(login or honey ? 1 : 2) == 1`:                    {"honey"},
	} {
		rule := Rule{Name: "r", When: condition, Matches: []escalation.Facts{example}}
		if failures := rule.Try(); len(failures) > 0 {
			t.Fatal(failures)
		}
		if diff := cmp.Diff(want, rule.Uncovered()); diff != "" {
			t.Errorf("%s:\n%s", condition, diff)
		}
	}
}

func signalOf(row string) observe.Signal { return observe.Signal{Row: row, Done: true} }

// Whoever looks for a row of the table finds the rule that detects it.
func TestEachRuleStandsInItsRowOfTheDocs(t *testing.T) {
	t.Parallel()
	docs, err := os.ReadFile("../../../docs/detections.md")
	if err != nil {
		t.Fatal(err)
	}
	set, err := Load(noFile, Default)
	if err != nil {
		t.Fatal(err)
	}
	told := make(map[string]string) // by rule: its row
	for line := range strings.Lines(string(docs)) {
		cells := strings.Split(line, "|")
		if len(cells) < 7 {
			continue
		}
		for _, name := range regexp.MustCompile("`([a-z0-9-]+)`").FindAllStringSubmatch(cells[3], -1) {
			told[name[1]] += strings.TrimSpace(cells[1]) + " "
		}
	}
	for _, rule := range set.Rules {
		if rule.Row != "" && !slices.Contains(strings.Fields(told[rule.Name]), rule.Row) {
			t.Errorf("row %s of docs/detections.md does not name rule %s", rule.Row, rule.Name)
		}
	}
}

// Else every alert would wait for Vault, and none would go first in a flood.
func TestNoDefaultRuleCouldActOnAnyAlert(t *testing.T) {
	t.Parallel()
	set, err := Load(noFile, Default)
	if err != nil {
		t.Fatal(err)
	}
	for i, rule := range set.Rules {
		if set.MayActOnAnything(i) {
			t.Errorf("rule %s could", rule.Name)
		}
	}
}
