package manager

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func install(t *testing.T, home string, base int, levels string) Placed {
	t.Helper()
	placed, err := InstallRules(home, base, Variant{Levels: Levels(levels)})
	if err != nil {
		t.Fatal(err)
	}
	return placed
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o660); err != nil {
		t.Fatal(err)
	}
}

// Article's levels stand for a new release here: they change the file vault_rules.xml, and no other.
func TestAnUpgradeWritesOverNothingThatSomebodyHasChanged(t *testing.T) {
	t.Parallel()
	const name = "etc/rules/vault_rules.xml"
	home := t.TempDir()
	rules := filepath.Join(home, name)
	if first := install(t, home, 110600, ""); len(first.Written) < 12 || len(first.Beside)+len(first.Aside) > 0 {
		t.Fatalf("the first time: %+v", first)
	}
	if again := install(t, home, 0, ""); len(again.Written)+len(again.Beside) > 0 || again.Base != 110600 {
		t.Errorf("once more without a change: %+v", again)
	}
	if upgrade := install(t, home, 0, "article"); !slices.Equal(upgrade.Written, []string{name}) {
		t.Errorf("a new release of an untouched file: %+v", upgrade)
	}

	mine := readFile(t, rules) + "<!-- mine -->\n"
	writeFile(t, rules, mine)
	upgrade := install(t, home, 0, "quiet")
	if !slices.Equal(upgrade.Beside, []string{name + ".new"}) || len(upgrade.Written) > 0 || readFile(t, rules) != mine {
		t.Errorf("a new release of a changed file: %+v", upgrade)
	}

	// Whoever has taken over what is new, and keeps their own, is not asked again about the same release.
	if err := os.Remove(rules + ".new"); err != nil {
		t.Fatal(err)
	}
	if again := install(t, home, 0, "quiet"); len(again.Written)+len(again.Beside)+len(again.Aside) > 0 || readFile(t, rules) != mine {
		t.Errorf("the same release again: %+v", again)
	}

	// Whoever takes the new file has one of ours again, and the next release replaces it.
	install(t, home, 0, "article")
	if err := os.Rename(rules+".new", rules); err != nil {
		t.Fatal(err)
	}
	if next := install(t, home, 0, "quiet"); !slices.Equal(next.Written, []string{name}) {
		t.Errorf("the release after the new file was taken: %+v", next)
	}
}

// Where nobody has noted what was installed, nobody can tell whether a file was changed. And a changed file cannot stay
// where it is if the rules around it have other ids.
func TestWhatCannotStayIsPutAside(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	install(t, home, 0, "")
	rules := filepath.Join(home, "etc/rules/vault_rules_own.xml")
	for about, c := range map[string]struct {
		record bool
		base   int
	}{"no record": {false, 0}, "other ids": {true, 110600}} {
		mine := readFile(t, rules) + "<!-- " + about + " -->\n"
		writeFile(t, rules, mine)
		if !c.record {
			if err := os.Remove(filepath.Join(home, record)); err != nil {
				t.Fatal(err)
			}
		}
		placed := install(t, home, c.base, "")
		if len(placed.Aside) != 1 || len(placed.Beside) > 0 {
			t.Fatalf("%s: %+v", about, placed)
		}
		if readFile(t, filepath.Join(home, placed.Aside[0])) != mine || readFile(t, rules) == mine {
			t.Errorf("%s: the file was not put aside", about)
		}
	}
}

// Wazuh loads each file that lies there, so one that a release does not bring any more must go.
func TestARuleFileThatIsNotNeededGoes(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	install(t, home, 0, "")
	gone, changed := "etc/rules/vault_rules_gone.xml", "etc/rules/vault_rules_changed.xml"
	writeFile(t, filepath.Join(home, gone), "<group/>")
	writeFile(t, filepath.Join(home, changed), "<group/><!-- mine -->")
	list := readFile(t, filepath.Join(home, record))
	was := sum([]byte("<group/>"))
	writeFile(t, filepath.Join(home, record), list+was+"  "+gone+"\n"+was+"  "+changed+"\n")

	placed := install(t, home, 0, "")
	if !slices.Equal(placed.Written, []string{gone}) || len(placed.Aside) != 1 {
		t.Fatalf("%+v", placed)
	}
	left, err := filepath.Glob(filepath.Join(home, "etc/rules/vault_rules_[cg][oh]*"))
	if err != nil || !slices.Equal(left, []string{filepath.Join(home, placed.Aside[0])}) {
		t.Errorf("left: %q, %v", left, err)
	}
	if readFile(t, filepath.Join(home, record)) != list {
		t.Error("the record still has them")
	}
}
