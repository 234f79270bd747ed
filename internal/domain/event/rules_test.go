package event

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// A destination that wants events from a level on gets those to which Wazuh gives this level. The test reads the kinds
// and states from the rules, so it knows a new rule by itself.
func TestAnEventHasTheLevelOfItsRule(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../ossec-snippets/rules/vault_rules_enriched.xml")
	if err != nil {
		t.Fatal(err)
	}
	rules := regexp.MustCompile(`<rule id="(\d+)" level="(\d+)">\s*<if_sid>[^<]*</if_sid>\s*`+
		`<field name="custom_vault\.(event|response\.state|response\.detail|approval\.state)"[^>]*>([^<]*)<`).FindAllStringSubmatch(string(text), -1)
	if len(rules) < 30 {
		t.Fatalf("only %d rules were understood", len(rules))
	}
	for _, rule := range rules {
		id, level, field := rule[1], rule[2], rule[3]
		for value := range strings.SplitSeq(rule[4], "|") {
			value = strings.Trim(value, "^$")
			e := map[string]Event{
				"event":           {Kind: Kind(value)},
				"response.state":  {Kind: KindResponse, Response: &Response{State: value}},
				"response.detail": {Kind: KindResponse, Response: &Response{State: "held", Detail: value}},
				"approval.state":  {Kind: KindApproval, Approval: &Approval{State: value}},
			}[field]
			if strconv.Itoa(e.WazuhLevel()) != level {
				t.Errorf("rule %s: WazuhLevel is %d for the %s %q, want %s", id, e.WazuhLevel(), field, value, level)
			}
		}
	}
}
