package escalation

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/observe"
	"custom-vault/test/golden"
)

func TestNoValueOfAReasonShowsControlCharacters(t *testing.T) {
	t.Parallel()
	const hostile = "x\x1b[2J\nsealed"
	e := evaluatorOf(Facts{Path: hostile, Actor: ActorFacts{Name: hostile, Policies: []string{hostile}}})
	for _, text := range []string{`{path}`, `{actor.policies}`, `{actor}`, `{[path]}`, `{filter(actor.policies, true)}`} {
		got := compileTemplate(text, func(err *wrong) { t.Fatal(text, err) }).fill(e)
		if strings.ContainsAny(got, "\x1b\n") || !strings.Contains(got, "sealed") {
			t.Errorf("%s gives %q", text, got)
		}
	}
}

func TestAReasonNamesTheFamiliesInWords(t *testing.T) {
	t.Parallel()
	facts := Facts{Signals: []observe.Signal{{Family: "F", Severity: 9}, {Family: "A", Severity: 7}, {Family: "D", Severity: 8}, {Family: "F", Severity: 8}}}
	facts.sum()
	got := compileTemplate("signs of {signs}", func(err *wrong) { t.Fatal(err) }).fill(evaluatorOf(facts))
	golden.Check(t, "", got)
}
