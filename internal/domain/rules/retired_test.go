package rules

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/escalation"
	"custom-vault/test/golden"
)

// loadWith loads the default set, and then a user's file with these rules.
func loadWith(t *testing.T, rules ...string) *Set {
	t.Helper()
	text := "rules: [" + strings.Join(rules, ", ") + "]"
	set, err := Load(func(string) ([]byte, error) { return []byte(text), nil }, Default, "/own.yml")
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func mine(condition string) string { return "{name: mine, action: notify, when: '" + condition + "'}" }

func TestARetiredRuleLoadsWhenItIsReferredTo(t *testing.T) {
	t.Parallel()
	worm := mine(`any(signals, .rule == "worm")`)
	for _, c := range []struct {
		rules []string
		want  string
	}{
		{[]string{worm}, "worm"},
		{[]string{mine(`none(around, "worm" == #.rule)`)}, "worm"},
		{[]string{mine(`len(signals) > 0 and signals[0].rule != "worm"`)}, "worm"},
		{[]string{mine(`any(signals, .rule not in ["survey", "slow-reader", "100617"])`)}, "slow-reader"},
		{[]string{mine(`let name = "worm"; let names = [name]; any(signals, .rule in names)`)}, "worm"},
		{[]string{mine(`any(signals, .rule startsWith "machine-by-")`)}, "machine-by-hand machine-by-hand-elsewhere"},
		{[]string{mine(`any(signals, .rule matches "^(worm|survey)$" or hasSuffix(.rule, "-key"))`)}, "first-plaintext-key worm"},
		{[]string{mine(`any(signals, .rule == "machine-in-other-hands")`)}, "machine-in-other-hands machine-by-hand-elsewhere many-refusals"},
		{[]string{mine(`any(signals, .row == "D4")`)}, "new-secrets-from-outside slow-reader"},
		{[]string{mine(`any(signals, .row == "F8")`)}, ""}, // default rules detect it
		{[]string{mine(`actor.name == "worm"`)}, ""},
		{[]string{worm, "{name: worm, off: true}"}, ""},
		{[]string{worm, "{name: worm, family: D, when: honey}"}, ""},
	} {
		set := loadWith(t, c.rules...)
		if got := strings.Join(namesOf(set.Restored), " "); got != c.want {
			t.Errorf("%s: restored %q, want %q", c.rules, got, c.want)
		}
		if len(set.RuleSet.Rules()) != len(set.Rules)+len(set.Restored) {
			t.Errorf("%s: the restored rules are not evaluated", c.rules)
		}
	}
}

// Add a line for a rule that retires. Never change one.
func TestRetiredRulesAreFrozen(t *testing.T) {
	t.Parallel()
	want := map[string]string{
		"administration-outside":    "ad3ba1ca",
		"bulk-decryption":           "257017f7",
		"first-plaintext-key":       "c8dc681c",
		"guessed-password":          "74b47d5d",
		"list-then-read":            "9a102726",
		"machine-by-hand":           "b5077409",
		"machine-by-hand-elsewhere": "afa5f886",
		"machine-in-other-hands":    "7d6f483c",
		"machine-outside":           "f1fee489",
		"many-certificates":         "5e9bfa11",
		"many-failed-logins":        "dbbcbf2e",
		"many-names":                "e808dc79",
		"many-refusals":             "be6e35aa",
		"many-roles":                "34e792c4",
		"mass-destruction":          "dde2016b",
		"new-certificate-role":      "7d19a44d",
		"new-entity":                "f7239b3a",
		"new-secrets-from-outside":  "917049fc",
		"other-hands":               "90d02cb7",
		"ownerless-token-outside":   "7025d874",
		"patient-thief":             "3cf9972e",
		"patient-thief-in-batches":  "4d93113e",
		"person-outside":            "de681d04",
		"returns-after-revocation":  "83937502",
		"second-holder":             "faecb67d",
		"sleeping-token":            "c8771f17",
		"slow-reader":               "281618b3",
		"stolen-credential":         "5a9a5338",
		"strong-deed":               "8a0ed06f",
		"sweep":                     "6af80a21",
		"sweep-in-ceremony":         "3217588c",
		"theft":                     "18e735d4",
		"theft-goes-on":             "a6e2a952",
		"token-in-two-networks":     "3656c1ee",
		"two-signals":               "8cf0ffc0",
		"unusual-deed":              "8b980b13",
		"unusual-wave-of-writes":    "a25be8b4",
		"wave-of-writes":            "06860bfa",
		"worm":                      "367b33cf",
	}
	got := make(map[string]string)
	for _, rule := range retiredRules() {
		c := rule.compiled()
		got[rule.Name] = fmt.Sprintf("%.4x", sha256.Sum256(fmt.Append(nil, c.When, c.Family, c.Row, c.Action, c.For, c.Severity, c.Cooldown)))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestEachRetiredResponseIsReplacedByADefaultRule(t *testing.T) {
	t.Parallel()
	current := shipped(Default)
	for _, rule := range retiredRules() {
		if hasRule(current, rule.Name) {
			t.Errorf("%s is both retired and a default rule", rule.Name)
		}
		if escalation.Carries(rule.Action) != (len(replacements[rule.Name]) > 0) {
			t.Errorf("%s asks for %s, and has the replacements %q", rule.Name, rule.Action, replacements[rule.Name])
		}
		if slices.ContainsFunc(replacements[rule.Name], func(name string) bool { return !hasRule(current, name) }) {
			t.Errorf("a replacement of %s is no default rule", rule.Name)
		}
	}
}

func TestReferencesThatCannotMatchAreReported(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]struct{ unknown, dead bool }{
		"sweep": {}, "worm": {}, "100617": {},
		"swep": {unknown: true, dead: true}, "theft": {dead: true}, "many-roles": {dead: true},
	} {
		set := loadWith(t, mine(`any(signals, .rule == "`+name+`")`), "{name: many-roles, off: true}")
		unknown, dead := set.UnknownReferences().Error(), set.DeadReferences().Error()
		if (unknown != "") != want.unknown || (dead != "") != want.dead {
			t.Errorf("%s: unknown %q, dead %q", name, unknown, dead)
		}
		if want.dead {
			golden.Check(t, name, unknown, dead)
		}
	}
}
