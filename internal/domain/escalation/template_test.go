package escalation

import (
	"strings"
	"testing"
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
