package escalation

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestEveryCoarseValueIsAFactThatHasAKey(t *testing.T) {
	t.Parallel()
	for _, name := range coarseValues {
		i := slices.IndexFunc(coarseFacts, func(f coarseFact) bool { return f.name == name })
		if i < 0 {
			t.Fatalf("there is no fact %s", name)
		}
		appendKey(nil, reflect.ValueOf(Facts{}).FieldByIndex(coarseFacts[i].index))
	}
}

func TestEveryRuleThatMatchesIsACandidate(t *testing.T) {
	t.Parallel()
	var rules []Rule
	for i, when := range []string{
		`outside`, `not (outside and path == "a")`, `login or path == "a"`, `outside == (path == "a")`, `operation == "read" and path == "a"`,
		`actor.kind == "root" and actor.name == "a"`, `actor["name"] == "a" and not login`, `any(rule.rows, # == path)`, `"a" in rule.rows`,
		`let a = actor; a.name == "a"`, `(login ? actor.name : actor.kind) == "a"`, `rule.level > 1 and (login or actor.name == "a")`,
	} {
		rules = append(rules, Rule{Name: fmt.Sprint("r", i), When: when, Action: Notify})
	}
	set, err := Compile("test", rules)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(set.candidatesFor(evaluatorOf(Facts{}))); n != 7 {
		t.Errorf("%d rules are asked about empty facts", n)
	}
	word := rapid.SampledFrom([]string{"", "a", "read", "root"})
	rapid.Check(t, func(t *rapid.T) {
		e := evaluatorOf(Facts{
			Outside: rapid.Bool().Draw(t, "outside"), Login: rapid.Bool().Draw(t, "login"), Path: word.Draw(t, "path"), Operation: word.Draw(t, "operation"),
			Actor: ActorFacts{Kind: word.Draw(t, "kind"), Name: word.Draw(t, "name")},
			Rule:  RuleFacts{Level: rapid.IntRange(0, 3).Draw(t, "level"), Rows: rapid.SliceOfN(word, 0, 2).Draw(t, "rows")},
		})
		asked := set.candidatesFor(e)
		for i := range set.rules {
			if matches, _ := e.matches(set.rules[i].when); matches && !slices.Contains(asked, &set.rules[i]) {
				t.Fatalf("%s is not asked", set.rules[i].When)
			}
		}
	})
}
