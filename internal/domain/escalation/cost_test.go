package escalation

import (
	"fmt"
	"strings"
	"testing"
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
	for condition, want := range map[string]string{
		doubled("_ + _"):  "more than 300 parts",
		doubled("[_, _]"): "more than 300 parts",
		`reduce(actor.policies, #acc + #acc, path) == ""`:                   ": reduce ",
		`len(actor.policies | map(# + #) | map(# + #)) > 0`:                 ": map ",
		`path matches "(.?){1000}(.?){1000}"`:                               "steps",
		`path matches ".{900}" or path matches ".{901}.{902}"`:              "steps",
		`let reads = last_5m.reads; reads > 3 and reads < 9`:                "",
		`path startsWith mount + "data/" and path matches "^.{0,255}$"`:     "",
		`len(filter(signals, .done)) > 1 and count(signals, not .same) > 0`: "",
	} {
		for _, rule := range []Rule{{When: condition}, {When: "cut", Reasons: []string{"{" + condition + "}"}}} {
			if len(rule.Reasons) > 0 && strings.Contains(condition, "}") {
				continue // a value in a text ends at the first brace
			}
			_, err := Compile("", []Rule{rule})
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%.60s: %v, want %q", condition, err, want)
			}
		}
	}
}
