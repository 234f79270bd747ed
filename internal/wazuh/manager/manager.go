package manager

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// RulesAt reads the rules of the manager whose home is given. One that has none yet is as good.
func RulesAt(home string) (InstalledRules, error) {
	dir := filepath.Join(home, "etc", "rules")
	found, err := InspectRules(os.DirFS(dir))
	if err != nil {
		return found, fmt.Errorf("look at the manager's rules in %s: %w", dir, err)
	}
	return found, nil
}

// WriteRules writes our decoders and rules below dir, for the manager whose home is given, and says which ids they have
// there. What is wanted is as in Choose, ChooseLevels and ChooseProfile.
func WriteRules(home, dir string, wanted int, wantedVariant Variant) (RuleBase, error) {
	base, variant, declared, err := chosenFor(home, wanted, wantedVariant)
	if err != nil {
		return 0, err
	}
	return base, base.Write(dir, variant, declared)
}

// chosenFor finds out how our files are to be on a manager: their ids, their variant, and whether the rules for declared
// jobs are among them.
func chosenFor(home string, wanted int, wantedVariant Variant) (base RuleBase, v Variant, declared bool, err error) {
	installed, err := RulesAt(home)
	if err != nil {
		return 0, v, false, err
	}
	if base, err = installed.Choose(wanted); err != nil {
		return 0, v, false, err
	}
	if v.Profile, err = installed.ChooseProfile(wantedVariant.Profile); err != nil {
		return 0, v, false, err
	}
	if v.Levels, err = installed.ChooseLevels(string(wantedVariant.Levels)); err != nil {
		return 0, v, false, err
	}
	conf, err := os.ReadFile(filepath.Join(home, "etc", "ossec.conf"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // there is none below DESTDIR
		return 0, v, false, fmt.Errorf("look for our list in the manager's configuration: %w", err)
	}
	return base, v, DeclaresJobList(conf), nil
}
