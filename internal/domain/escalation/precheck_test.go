package escalation

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestAPrecheckEndsAtTheFirstPartThatIsNotPlain(t *testing.T) {
	t.Parallel()
	for condition, want := range map[string]int{
		`login and last_5m.failed_logins >= 5 && outcome == "denied"`:        3,
		`"A1" in rule.rows and (path startsWith "sys/" and honey)`:           3,
		`login and int(path) > 3 and honey`:                                  1,
		`login and honey or outside`:                                         1,
		`login and honey or int(path) > 3`:                                   0,
		`last_5m.reads > max(20, 3 * usual.read_paths) and (honey or login)`: 2,
		`not login and honey`:                                                0,
	} {
		if got := len(precheckOf(condition)); got != want {
			t.Errorf("%s: %d plain parts, want %d", condition, got, want)
		}
	}
}

// With and without its precheck a condition has the same result, and fails for the same facts.
func TestAPrecheckChangesNoResult(t *testing.T) {
	t.Parallel()
	parts := rapid.SampledFrom([]string{
		`login`, `not login`, `actor.batch`, `actor["batch"]`, `actor?.batch`, `(login or actor.batch)`, `(let x = login; x)`,
		`path == "a"`, `path != "a"`, `"a" == path`, `path startsWith "a"`, `"ab" startsWith path`, `path >= "a"`, `path == actor.name`,
		`"a" in rule.rows`, `"a" not in rule.rows`, `path in rule.rows`, `"batch" in actor`, `rule.rows[0] == "a"`, `int(path) >= 1`,
		`rule.level >= 1`, `rule.level >= -1`, `rule.level >= 0.5`, `rule.level > 1`, `rule.level == 1`, `last_5m.reads >= 2`, `last_1h.reads >= 2`,
		`true`, `false`, `(login and int(path) > 0)`, `(int(path) > 0 or login)`, `actor.age > duration("1s")`, `actor.name in rule.rows`,
		`last_5m.reads > max(1, 2 * last_1h.reads)`, `max(last_5m.reads, 1, rule.level) > 1`, `last_5m.reads * last_1h.reads >= rule.level`,
	})
	text, number := rapid.SampledFrom([]string{"", "a", "ab", "1"}), rapid.IntRange(0, 2)
	rapid.Check(t, func(t *rapid.T) {
		var condition strings.Builder
		for range rapid.IntRange(0, 3).Draw(t, "operators") {
			condition.WriteString(parts.Draw(t, "part") + rapid.SampledFrom([]string{" and ", " && ", " or "}).Draw(t, "operator"))
		}
		set, err := Compile("test", []Rule{{Name: "it", When: condition.String() + parts.Draw(t, "part")}})
		if err != nil {
			t.Fatal(err)
		}
		for range 20 {
			e := evaluatorOf(Facts{
				Login: rapid.Bool().Draw(t, "login"), Path: text.Draw(t, "path"), Actor: ActorFacts{Batch: rapid.Bool().Draw(t, "batch")},
				Rule: RuleFacts{Level: number.Draw(t, "level"), Rows: rapid.SliceOfN(text, 0, 2).Draw(t, "rows")},
			})
			e.facts.Last5m.Reads, e.facts.Last1h.Reads = number.Draw(t, "5m"), number.Draw(t, "1h")
			got, failed := e.matches(set.rules[0].when)
			if want, err := e.run(set.rules[0].when.program); got != (want == true) || (failed == nil) != (err == nil) {
				t.Fatalf("%s is %v (%v), and for expr alone %v (%v)", set.rules[0].When, got, failed, want, err)
			}
		}
	})
}
