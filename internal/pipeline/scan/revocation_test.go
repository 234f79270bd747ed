package scan

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/rules"
)

func TestAScanKnowsOfItsOwnRevocations(t *testing.T) {
	t.Parallel()
	set, err := rules.Load(func(string) ([]byte, error) {
		return []byte(`rules:
  - {name: theft, when: 'path == "secret/data/stolen"', severity: 13, action: revoke, cooldown: 10m}
  - {name: returned, when: 'pattern.reminted', severity: 14, action: disable, for: 1h, cooldown: 10m}`), nil
	}, "/rules.yml")
	must(t, err)
	for issued, want := range map[time.Duration]escalation.Action{time.Second: escalation.Disable, -time.Hour: escalation.Revoke} {
		var l log
		l.request("eve", "read", "secret/data/stolen", true, "app")
		l.request("eve", "read", "secret/data/more", true, "app")
		for i := 2; i < len(l.lines); i++ {
			nextToken := `"token_issue_time":"` + noon.Add(issued).Format(time.RFC3339) + `","accessor":"acc-next"`
			l.lines[i] = strings.Replace(l.lines[i], `"accessor":"acc-eve"`, nextToken, 1)
		}
		file := filepath.Join(t.TempDir(), "audit.log")
		must(t, os.WriteFile(file, text(l.lines), 0o600))
		opts := defaults(t)
		opts.Rules = set.RuleSet
		result, err := Run(t.Context(), []string{file}, opts)
		must(t, err)
		if incidents := result.Report.Incidents; len(incidents) != 1 || incidents[0].Action != want {
			t.Errorf("the next token is issued after %s: %+v", issued, incidents)
		}
	}
}
