package scan

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
)

func TestADailyHabitIsNoIncident(t *testing.T) {
	t.Parallel()
	// Each has one real event: a mount is removed on the last day, and root makes a token on the first.
	for _, name := range []string{"one-token-in-two-places", "root-counts-its-children"} {
		incidents := scanCase(t, name).Incidents
		if len(incidents) != 1 || incidents[0].Action != escalation.Notify {
			t.Errorf("%s: %+v", name, incidents)
		}
	}
}

// afterTenDays returns the rules that page about a log, which follows ten days of one read a day by the same identity.
func afterTenDays(t *testing.T, opts Options, today log) (rules []string) {
	t.Helper()
	var lines []string
	for days := 10; days > 0; days-- {
		var l log
		l.request("eve", "read", "secret/data/own/key", true, "all")
		for _, line := range l.lines {
			line = strings.Replace(line, noon.Format(time.DateOnly), noon.AddDate(0, 0, -days).Format(time.DateOnly), 1)
			lines = append(lines, strings.Replace(line, `"id":"r0"`, fmt.Sprintf(`"id":"day%d"`, days), 1))
		}
	}
	file := filepath.Join(t.TempDir(), "audit.log")
	must(t, os.WriteFile(file, text(append(lines, today.lines...)), 0o600))
	opts.OnDecision = func(d Decision) error {
		if d.Action >= escalation.Notify {
			rules = append(rules, d.Rule)
		}
		return nil
	}
	_, err := Run(t.Context(), []string{file}, opts)
	must(t, err)
	return rules
}

func TestACooldownHidesNoWorseStage(t *testing.T) {
	t.Parallel()
	var l log
	for i := range 83 {
		l.request("eve", "read", fmt.Sprintf("secret/data/team%d/key%d", i%5, i), true, "all")
	}
	for i := range 83 {
		l.request("eve", "delete", fmt.Sprintf("secret/metadata/team%d/key%d", i%5, i), true, "all")
	}
	// The reads page at medium, and again at high, within the rule's cooldown of a day.
	want := []string{"secret-collection", "secret-collection", "data-destruction"}
	if got := afterTenDays(t, defaults(t), l); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestOneReadOfACriticalPathPages(t *testing.T) {
	t.Parallel()
	var l log
	l.request("eve", "read", "secret/data/infra/root-ca", true, "all")
	opts := defaults(t)
	if got := afterTenDays(t, opts, l); len(got) != 0 {
		t.Errorf("without the declaration: %q", got)
	}
	opts.Config.Declared.CriticalPaths = []declared.Path{"secret/data/infra/*"}
	if got := afterTenDays(t, opts, l); !slices.Equal(got, []string{"secret-collection"}) {
		t.Errorf("with it: %q", got)
	}
}
