package replay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/strictyaml"
)

// TestFile says what recorded alerts must lead to.
type TestFile struct {
	Rules []string `yaml:"rules" doc:"Sets and files of rules, as in decide.rules. If it is left out, default. Paths begin at the folder of this file."`
	Tests []Test   `yaml:"tests" doc:"The tests."`
}

// Test is one story: alerts in, decisions out. Everything is armed.
type Test struct {
	Name     string            `yaml:"name" doc:"Name of the test: what it shows."`
	Alerts   string            `yaml:"alerts" doc:"File with lines of alerts.json. Its path begins at the folder of this file."`
	Foreign  []string          `yaml:"foreign" doc:"Locations that are no sources of the cluster. All others in the alerts are sources."`
	People   []Person          `yaml:"people" doc:"What Vault would answer about tokens. Who owns another token, only the audit record says."`
	Declared declared.Declared `yaml:"declared" doc:"As the section declared of the configuration."`
	Reaches  escalation.Action `yaml:"reaches" doc:"The highest action that the alerts lead to must be this one."`
	ByLine   int               `yaml:"by_line" doc:"The line by which they must lead to it. 0: any line."`
	Rule     string            `yaml:"rule" doc:"The rule that must ask for this action."`
	AtMost   string            `yaml:"at_most" doc:"With this key the highest action may also be higher than reaches, up to this one."`
	HeldBy   string            `yaml:"held_by" doc:"A guard that must hold an action back."`
}

// Person is somebody with a token.
type Person struct {
	Accessor string    `yaml:"accessor" doc:"Accessor, as in the audit record. A batch token has none: give its entity."`
	Name     string    `yaml:"name" doc:"Login name."`
	Entity   string    `yaml:"entity" doc:"Id of the entity."`
	Method   string    `yaml:"method" doc:"Type of the auth method, such as approle."`
	Policies []string  `yaml:"policies" doc:"Policies of the token."`
	Batch    bool      `yaml:"batch" doc:"true for a batch token."`
	Created  time.Time `yaml:"created" doc:"Time at which the token was made."`
}

// ParseTests reads a file of tests.
func ParseTests(text []byte) (TestFile, error) {
	var file TestFile
	document, err := strictyaml.Read(text, &file, "yaml")
	if document == nil {
		return TestFile{}, err
	}
	for i, test := range file.Tests {
		test.check(document, fmt.Sprintf("$.tests[%d]", i))
	}
	return file, document.Err()
}

// check finds what no alerts could fulfil, and declarations that the daemon would refuse.
func (t Test) check(document *strictyaml.Document, at string) {
	if t.Alerts == "" {
		document.Fail(at+".alerts", "is missing")
	}
	if t.Reaches < escalation.Record {
		document.Fail(at+".reaches", fmt.Sprintf("%q is no action of a rule: only people order it", t.Reaches))
	}
	if most, ok := escalation.ParseAction(t.AtMost); !ok && t.AtMost != "" {
		document.Fail(at+".at_most", fmt.Sprintf("no action is called %q", t.AtMost))
	} else if ok && most < t.Reaches {
		document.Fail(at+".at_most", fmt.Sprintf("%s is lower than reaches", most))
	}
	var guards []string
	for _, guard := range escalation.Guards() {
		guards = append(guards, guard.Name)
	}
	if t.HeldBy != "" && !slices.Contains(guards, t.HeldBy) {
		text := fmt.Sprintf("no guard is called %q", t.HeldBy)
		if near := strictyaml.Nearest(t.HeldBy, guards); near != "" {
			text += fmt.Sprintf("; did you mean %q?", near)
		}
		document.Fail(at+".held_by", text)
	}
	inTest := func(path string) string { return at + strings.TrimPrefix(path, "$") }
	for _, problem := range config.DeclaredProblems(&t.Declared, func(path string) bool { return document.Unread(inTest(path)) }) {
		document.Fail(inTest(problem.Path), problem.Text)
	}
}

// Run takes the alerts through the pipeline, and says in which way they did not lead to what they must.
func (t Test) Run(ctx context.Context, rules *escalation.RuleSet, alerts []byte) ([]string, error) {
	parsed, numbers, err := parseAll(alerts)
	if err != nil {
		return nil, err
	}
	r := New(Options{Config: t.configuration(parsed), Rules: rules, Who: t.who, Armed: true})
	var highest, wanted escalation.Decision
	var reached [escalation.Seal + 1]int // for each action, the first line that leads to it or to more
	held := make(map[string]bool)
	for i, a := range parsed {
		decided, err := r.Next(ctx, a)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", numbers[i], err)
		}
		for _, d := range decided {
			if d.Decision.Action > highest.Action {
				for action := highest.Action + 1; action <= d.Decision.Action; action++ {
					reached[action] = numbers[i]
				}
				highest = d.Decision
			}
			if d.Decision.Wanted > wanted.Wanted {
				wanted = d.Decision
			}
			for _, rung := range d.Decision.HeldActs() {
				for _, h := range rung.Held {
					held[h.Guard] = true
				}
			}
		}
	}
	return t.judge(highest, wanted, reached[:], held), nil
}

func (t Test) judge(highest, wanted escalation.Decision, reached []int, held map[string]bool) []string {
	var wrong []string
	rule := highest.Rule
	if highest.By != "" {
		rule = highest.By
	}
	most, bounded := escalation.ParseAction(t.AtMost)
	if !bounded {
		most = t.Reaches
	}
	switch {
	case highest.Action < t.Reaches:
		why := ""
		for _, h := range wanted.Held {
			why += fmt.Sprintf("; rule %s asked for %s, and guard %s held it back", wanted.Rule, wanted.Wanted, h.Guard)
		}
		wrong = append(wrong, fmt.Sprintf("the highest action is %s, and must be %s%s", highest.Action, t.Reaches, why))
	case highest.Action > most:
		wrong = append(wrong, fmt.Sprintf("line %d leads to %s by rule %s, and must not lead to more than %s", reached[highest.Action], highest.Action, rule, most))
	case t.ByLine > 0 && reached[t.Reaches] > t.ByLine:
		wrong = append(wrong, fmt.Sprintf("%s is reached by line %d, and must be by line %d", t.Reaches, reached[t.Reaches], t.ByLine))
	case t.Rule != "" && t.Rule != rule:
		wrong = append(wrong, fmt.Sprintf("rule %s asked for %s, and not %s", rule, highest.Action, t.Rule))
	}
	if t.HeldBy != "" && !held[t.HeldBy] {
		wrong = append(wrong, "guard "+t.HeldBy+" holds nothing back")
	}
	return wrong
}

// parseAll reads the alerts about Vault, each with the number of its line.
func parseAll(text []byte) (all []*alert.Alert, numbers []int, err error) {
	number := 0
	for line := range bytes.Lines(text) {
		number++
		a, err := alert.Parse(line)
		switch {
		case len(bytes.TrimSpace(line)) == 0, errors.Is(err, alert.ErrNotVault):
		case err != nil:
			return nil, nil, fmt.Errorf("line %d: %w", number, err)
		default:
			all, numbers = append(all, a), append(numbers, number)
		}
	}
	if len(all) == 0 {
		return nil, nil, errors.New("no line of it is an alert about Vault")
	}
	return all, numbers, nil
}

// configuration is that of one cluster from which all alerts come, but for the foreign ones.
func (t Test) configuration(alerts []*alert.Alert) config.Config {
	cluster := config.Cluster{Name: "test"}
	for _, a := range alerts {
		if source := sourceOf(a); !slices.Contains(cluster.Sources, source) && !slices.Contains(t.Foreign, a.Location) {
			cluster.Sources = append(cluster.Sources, source)
		}
	}
	cfg := config.Default()
	cfg.Clusters, cfg.Declared = []config.Cluster{cluster}, t.Declared
	return cfg
}

// who is what Vault would say of those that the test names.
func (t Test) who(_ *alert.Alert, recorded identity.Identity) (identity.Identity, bool) {
	for _, p := range t.People {
		byAccessor := p.Accessor != "" && (p.Accessor == recorded.Accessor || p.Accessor == recorded.AccessorHash)
		if byEntity := p.Entity != "" && recorded.Entity != nil && recorded.Entity.ID == p.Entity; !byAccessor && !byEntity {
			continue
		}
		who := recorded
		who.Rung, who.Confidence, who.Why, who.Accessor = identity.RungAccessor, identity.Confirmed, identity.ReasonNone, p.Accessor
		who.Policies = identity.Policies{All: p.Policies, Token: p.Policies}
		who.Token.State, who.Token.Created, who.Token.Path = identity.StateLive, p.Created, "auth/"+p.Method+"/login"
		if slices.Contains(p.Policies, "root") {
			who.Reach = &identity.Reach{Powers: []string{identity.PowerRoot}}
		}
		if p.Batch {
			who.Token.Type, who.Rung = "batch", identity.RungEntity
		}
		who.Entity = nil
		if p.Entity != "" {
			who.Entity = &identity.Entity{ID: p.Entity, Name: p.Name, Confirmed: true, Aliases: []identity.Alias{{Name: p.Name, Mount: "auth/" + p.Method + "/", MountType: p.Method}}}
		}
		return who, true
	}
	return recorded, false
}
