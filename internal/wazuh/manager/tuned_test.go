package manager

import (
	"strings"
	"testing"
	"testing/fstest"

	snippets "custom-vault/ossec-snippets"
)

func TestAFrequencyRuleIsTunedByAnEditAnOverwriteOrAChild(t *testing.T) {
	t.Parallel()
	shipped, err := snippets.Files.ReadFile("rules/" + firstFile)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		frequency, local string
		tuned            bool
	}{
		"as shipped":   {"10", `<!-- <if_sid>100617</if_sid> --><rule id="120000" level="0"><if_sid>100618</if_sid></rule>`, false},
		"edited":       {"50", "", true},
		"overwritten":  {"10", `<rule id="100617" level="10" frequency="50" overwrite="yes"></rule>`, true},
		"an exception": {"10", `<rule id="120000" level="0"><if_sid>100618, 100617</if_sid></rule>`, true},
	} {
		first := strings.Replace(string(shipped), `frequency="10"`, `frequency="`+c.frequency+`"`, 1)
		found, err := InspectRules(fstest.MapFS{firstFile: {Data: []byte(first)}, "local_rules.xml": {Data: []byte(c.local)}})
		if err != nil || found.Tuned("100617") != c.tuned {
			t.Errorf("%s: %t, %v", name, found.Tuned("100617"), err)
		}
	}
}
