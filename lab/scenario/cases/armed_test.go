package cases

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/testbed"
)

// eagerRules asks for one response to every request with a token.
const eagerRules = `rules:
  - name: eager
    when: kind == "audit" and not actor.anonymous
    severity: 13
    %s
    reasons: [every request is suspicious]
`

var eagerActions = map[Word]string{"revoke": "action: revoke", "disable": "action: disable\n    for: 1h"}

// A case that forbids a response proves nothing unless the response could happen there. So each such case is played with a rule that
// asks for it, and has to fail.
func TestSlowEachCheckAgainstAResponseCanFail(t *testing.T) {
	t.Parallel()
	folders, err := Find("testdata", "*")
	if err != nil {
		t.Fatal(err)
	}
	for action := range eagerActions {
		var eager []string
		for _, folder := range folders {
			if forbids(t, folder, action) {
				eager = append(eager, withEagerRules(t, folder, action))
			}
		}
		if len(eager) == 0 {
			t.Fatalf("no case forbids %s", action)
		}
		for _, result := range playAll(t, eager, time.Second) {
			want := "never: expected no " + Alert{Event: "enriched", Action: action}.String()
			failed := slices.ContainsFunc(result.Problems, func(problem string) bool { return strings.HasPrefix(problem, want) })
			if !failed {
				var out strings.Builder
				result.Print(&out)
				t.Errorf("the check against %s does not fail:\n%s", action, &out)
			}
		}
	}
}

func forbids(t *testing.T, folder string, action Word) bool {
	t.Helper()
	c, err := Read(folder)
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(c.Never, func(a Alert) bool { return a.Action == action })
}

// withEagerRules copies a case, and puts eagerRules in place of the default rules.
func withEagerRules(t *testing.T, folder string, action Word) string {
	t.Helper()
	home := testbed.Home(t)
	rules := filepath.Join(home, "eager.yml")
	testbed.Write(t, rules, 0o600, fmt.Sprintf(eagerRules, eagerActions[action]))
	changed := filepath.Join(home, filepath.Base(folder))
	if err := os.CopyFS(changed, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}
	expect, err := os.ReadFile(filepath.Join(changed, expectFile))
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(expect), `"rules": "default"`, fmt.Sprintf(`"rules": %q`, rules), 1)
	testbed.Write(t, filepath.Join(changed, expectFile), 0o600, text)
	return changed
}
