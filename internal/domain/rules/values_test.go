package rules

import (
	"strings"
	"testing"
)

func TestAValueThatAFactNeverHasIsOddAndStillLoads(t *testing.T) {
	t.Parallel()
	for condition, want := range map[string]string{
		`actor.kind != "machin"`:            `"machine"?`,
		`"SAT" == time.day`:                 `"sat"?`,
		`time.day not in ["sat", "Sunday"]`: `"sun"?`,
		`operation in ["write"]`:            `"update"?`,
		`any(signals, .family == "f")`:      `"F"?`,
		`any(around, #.family == "f")`:      `"F"?`,
		`"X" in families`:                   `E, F)`,
		`outcome == "success"`:              `asked)`,
		`actor.kind == "" or path == "x"`:   "",
		`upper(time.day) == "SAT"`:          "",
		`operation startsWith "re"`:         "",
		`operation == "renew"`:              "",
	} {
		text := []byte("rules: [{name: a, when: '" + condition + "'}]")
		if _, err := Parse(text); err != nil {
			t.Error(err)
		}
		if odd := OddValues(text); len(odd) != min(1, len(want)) || want != "" && !strings.HasSuffix(odd[0].Text, want) {
			t.Errorf("%s: want %s, got %v", condition, want, odd)
		}
	}
}

func TestClosedValuesAgreeWithTheReferenceAndOurSets(t *testing.T) {
	t.Parallel()
	docs := make(map[string]string)
	for _, fact := range Facts() {
		docs[strings.TrimPrefix(fact.Name, "signals[]")] = fact.Doc
	}
	for fact, values := range closed {
		for _, value := range values {
			if fact != "families" && !strings.Contains(docs[fact], value) {
				t.Errorf("the reference of %s lacks %s", fact, value)
			}
		}
	}
	for _, name := range []string{Default, Article} {
		text, err := Source(noFile, name)
		if odd := OddValues(text); err != nil || len(odd) > 0 {
			t.Errorf("%s: %v, %v", name, err, odd)
		}
	}
}
