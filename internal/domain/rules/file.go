package rules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/strictyaml"
)

// file is a file of rules.
type file struct {
	Rules []Rule `yaml:"rules" doc:"The rules. Their order matters only between rules that ask for the same."`
}

// Rule is a rule as people write it. Struct tags are the declaration of a key: its name, and its documentation, which
// stands in docs/rules.md.
type Rule struct {
	Name        string                 `yaml:"name" doc:"Name of the rule in events: small letters, digits and dashes. A rule of a later file replaces an earlier rule of the same name." required:"true"`
	Off         bool                   `yaml:"off" doc:"true switches the rule of this name off. The other keys are then not needed."`
	Description string                 `yaml:"description" doc:"What the rule finds, and the usual innocent cause."`
	Family      string                 `yaml:"family" doc:"What the rule is about: A blinding, B keys, C privilege, D taking, E destroying, F credential. If it is left out, the family of row. With a family, a match is a signal that other rules see."`
	Row         string                 `yaml:"row" doc:"Row of the table in docs/detections.md, such as D1."`
	When        string                 `yaml:"when" doc:"The condition." required:"true"`
	Severity    int                    `yaml:"severity" doc:"How serious a match is, from 1 to 15. If it is left out, the level of the Wazuh rule. With notify, the event has at least this level. Wazuh sends a mail from level 12 on."`
	Action      escalation.Action      `yaml:"action" doc:"record, watch, notify, revoke, disable or seal."`
	For         time.Duration          `yaml:"for" doc:"For how long the entity is disabled. The action disable needs it, and no other action has it."`
	Alone       bool                   `yaml:"alone" doc:"true: the rule may seal without a second signal. The event about the seal says so, and enrich rules lint warns."`
	Cooldown    time.Duration          `yaml:"cooldown" doc:"After requesting an action, the rule requests nothing more for the same actor for this long, at most 24h. Unsealing Vault ends the cooldown."`
	Reasons     []string               `yaml:"reasons" doc:"Why the rule asks for the action. Values stand in braces: {actor.name} read {last_5m.read_paths} paths."`
	Evidence    []string               `yaml:"evidence" doc:"What a person should look at, written in the same way."`
	References  []string               `yaml:"references" doc:"Where to read more: an ATT&CK technique, a web address."`
	Implies     escalation.Implication `yaml:"implies" doc:"other-hands: a match shows that the credential is compromised. The incident says so, and advises rotating it."`
	Matches     []escalation.Facts     `yaml:"matches" doc:"Examples that must match. Each example gives some of the values that a condition can name. The other values are empty."`
	Ignores     []escalation.Facts     `yaml:"ignores" doc:"Examples that must not match."`
}

// maxRules bounds a file: each rule costs time with every alert.
const maxRules = 500

var (
	ruleName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,63}$`)
	rowName  = regexp.MustCompile(`^[A-Z][0-9]{1,2}$`)
)

// Parse reads rules from YAML. Everything that is wrong with them is told at once.
func Parse(text []byte) ([]Rule, error) {
	var read file
	document, err := strictyaml.Read(text, &read, "yaml", "expr")
	if document == nil {
		return nil, err
	}
	if len(read.Rules) > maxRules {
		document.Fail("$.rules", fmt.Sprintf("the file has %d of them, at most %d are taken", len(read.Rules), maxRules))
	}
	for i, rule := range read.Rules {
		check(document, fmt.Sprintf("$.rules[%d]", i), rule, read.Rules[:i])
	}
	compile(document, read.Rules)
	if err := document.Err(); err != nil {
		return nil, err
	}
	return read.Rules, nil
}

func check(document *strictyaml.Document, at string, rule Rule, before []Rule) {
	fail := func(key, format string, args ...any) { document.Fail(at+key, fmt.Sprintf(format, args...)) }
	if !ruleName.MatchString(rule.Name) {
		fail(".name", "%q is no name of small letters, digits and dashes", rule.Name)
	}
	if slices.ContainsFunc(before, func(other Rule) bool { return other.Name == rule.Name }) {
		fail(".name", "rule %q is there twice", rule.Name)
	}
	if rule.Off || document.Unread(at+".off") {
		return
	}
	if rule.When == "" {
		fail(".when", "is missing")
	}
	if rule.Family != "" && !slices.Contains(families, rule.Family) {
		fail(".family", "%q is none of A, B, C, D, E, F", rule.Family)
	}
	if rule.Row != "" && !rowName.MatchString(rule.Row) {
		fail(".row", "%q is no row of docs/detections.md, such as D1", rule.Row)
	}
	if rule.Action == escalation.Drill || rule.Action == escalation.Follow {
		fail(".action", "%q is no action of a rule: only people order it", rule.Action)
	}
	if rule.Implies != "" && rule.Implies != escalation.OtherHands {
		fail(".implies", "%q is not %s", rule.Implies, escalation.OtherHands)
	}
	if rule.Severity < 0 || rule.Severity > 15 {
		fail(".severity", "%d is not between 1 and 15", rule.Severity)
	}
	if rule.Cooldown < 0 || rule.Cooldown > observe.Memory {
		fail(".cooldown", "%s is not between 0s and %s", rule.Cooldown, observe.Memory)
	}
	if ((rule.For > 0) != (rule.Action == escalation.Disable) || rule.For < 0) && !document.Unread(at+".action") {
		fail(".for", "belongs to the action disable, which needs it: for how long")
	}
}

// compile checks conditions and the braces in texts.
func compile(document *strictyaml.Document, rules []Rule) {
	var asked []escalation.Rule
	var places []int
	for i, rule := range rules {
		if !rule.Off && rule.When != "" {
			asked, places = append(asked, rule.compiled()), append(places, i)
		}
	}
	_, err := escalation.Compile("", asked)
	for _, m := range escalation.MistakesOf(err) {
		text := m.Text
		if near := nearest(textOf(rules[places[m.Rule]], m.Field), m); near != "" {
			text += "; did you mean " + near + "?"
		}
		document.FailInside(fmt.Sprintf("$.rules[%d].%s", places[m.Rule], m.Field), m.At, text)
	}
}

// textOf is the text in which a mistake was made.
func textOf(rule Rule, field string) string {
	name, place, _ := strings.Cut(strings.TrimSuffix(field, "]"), "[")
	var i int
	_, _ = fmt.Sscan(place, &i) // 0 for a field that is no list
	switch name {
	case "reasons":
		return rule.Reasons[i]
	case "evidence":
		return rule.Evidence[i]
	}
	return rule.When
}

func (r Rule) compiled() escalation.Rule {
	family := r.Family
	if family == "" && r.Row != "" {
		family = escalation.FamilyOf(r.Row)
	}
	return escalation.Rule{
		Name: r.Name, Family: family, Row: r.Row, When: r.When, Action: r.Action, For: r.For, Severity: r.Severity, Alone: r.Alone,
		Cooldown: r.Cooldown, Reasons: r.Reasons, Evidence: r.Evidence, References: r.References, Implies: r.Implies,
	}
}
