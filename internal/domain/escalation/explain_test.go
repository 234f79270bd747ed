package escalation

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
)

// Of a condition the parts are told that have decided it, each with what it looks at.
func TestARuleSaysWhyItDidOrDidNotMatch(t *testing.T) {
	t.Parallel()
	in := Input{Alert: &alert.Alert{Rule: alert.Rule{ID: "100611", Level: 3}, Kind: alert.KindAudit, Timestamp: time.Unix(1, 0), Record: &alert.Record{Path: "secret/a", Operation: "read"}}}
	for condition, want := range map[string]Evaluation{
		`rule.level >= 8 and path startsWith "secret/"`:           {Why: []Clause{{Text: "rule.level >= 8", Values: []Value{{"rule.level", "3"}}}}},
		`rule.level >= 8 or operation == "read"`:                  {Matched: true, Why: []Clause{{Text: `operation == "read"`, Holds: true, Values: []Value{{"operation", "read"}}}}},
		`not (operation == "read")`:                               {Why: []Clause{{Text: `operation == "read"`, Holds: true, Values: []Value{{"operation", "read"}}}}},
		`kind == "audit" and not honey and mount == ""`:           {Matched: true, Why: []Clause{{Text: `kind == "audit"`, Holds: true, Values: []Value{{"kind", "audit"}}}, {Text: "honey"}, {Text: `mount == ""`, Holds: true, Values: []Value{{"mount", "empty"}}}}},
		`any(signals, .family == "F")`:                            {Skipped: true},
		`any(rule.groups, # == "vault") or last_5m.reads > 10000`: {Why: []Clause{{Text: `any(rule.groups, # == "vault")`, Values: []Value{{"rule.groups", "empty"}}}, {Text: "last_5m.reads > 10000", Values: []Value{{"last_5m.reads", "0"}}}}},
	} {
		set, err := Compile("", []Rule{{Name: "r", When: condition, Action: Watch}})
		if err != nil {
			t.Fatal(err)
		}
		want.Rule, want.Action = "r", Watch
		if d := cmp.Diff([]Evaluation{want}, Explain(set, in)); d != "" {
			t.Errorf("%s (-want +got):\n%s", condition, d)
		}
	}
}
