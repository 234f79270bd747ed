package manager

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestAnUpgradeKeepsTheProfile(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	for _, step := range []struct{ wanted, want Profile }{{"", Full}, {Busy, Busy}, {"", Busy}, {Full, Full}} {
		if _, err := InstallRules(home, 110600, Variant{Profile: step.wanted}); err != nil {
			t.Fatal(err)
		}
		found, err := RulesAt(home)
		silent := strings.Count(readFile(t, filepath.Join(home, "etc/rules", firstFile)), "<options>no_log</options>")
		if err != nil || found.Profile != step.want || (silent == 1) != (step.want == Busy) || found.Tuned("100617") {
			t.Errorf("%q is wanted: %+v, %d rules without alerts, %v", step.wanted, found, silent, err)
		}
	}
	if _, err := InstallRules(home, 0, Variant{Profile: "idle"}); err == nil {
		t.Error("a profile that nobody knows is taken")
	}
}
