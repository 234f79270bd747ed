package escalation

import (
	"fmt"
	"strings"
	"testing"

	"custom-vault/test/golden"
)

// doubled has 40 names, each of which holds the one before it twice.
func doubled(form string) string {
	var out strings.Builder
	out.WriteString("let a0 = path; ")
	for i := range 40 {
		fmt.Fprintf(&out, "let a%d = %s; ", i+1, strings.ReplaceAll(form, "_", fmt.Sprint("a", i)))
	}
	return out.String() + "a40 == a40"
}

// A short text must not be able to take all memory, or to stop all decisions.
func TestWhatGrowsWithoutBoundsIsRefusedAtLoad(t *testing.T) {
	t.Parallel()
	for condition, refused := range map[string]bool{
		doubled("_ + _"):  true,
		doubled("[_, _]"): true,
		`reduce(actor.policies, #acc + #acc, path) == ""`:                   true,
		`len(actor.policies | map(# + #) | map(# + #)) > 0`:                 true,
		`path matches "(.?){1000}(.?){1000}"`:                               true,
		`path matches ".{900}" or path matches ".{901}.{902}"`:              true,
		`let reads = last_5m.reads; reads > 3 and reads < 9`:                false,
		`path startsWith mount + "data/" and path matches "^.{0,255}$"`:     false,
		`len(filter(signals, .done)) > 1 and count(signals, not .same) > 0`: false,
	} {
		for _, rule := range []Rule{{When: condition}, {When: "cut", Reasons: []string{"{" + condition + "}"}}} {
			if len(rule.Reasons) > 0 && strings.Contains(condition, "}") {
				continue // a value in a text ends at the first brace
			}
			_, err := Compile("", []Rule{rule})
			if (err != nil) != refused {
				t.Errorf("%.60s: %v", condition, err)
			} else if refused {
				message, _, _ := strings.Cut(err.Error(), "\n")
				golden.Check(t, fmt.Sprintf("%.80s, with %d reasons", condition, len(rule.Reasons)), message)
			}
		}
	}
}
