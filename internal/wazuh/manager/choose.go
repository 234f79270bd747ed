package manager

import (
	"errors"
	"fmt"
	"slices"
)

// Choose finds the ids for our rules on a manager. Wanted ones are taken, else those that they have already. Where they
// are new and somebody else has one of the published ids, they move to a free block.
func (i InstalledRules) Choose(wanted int) (RuleBase, error) {
	base := i.Base
	if wanted != 0 {
		base = RuleBase(wanted)
	}
	if err := base.check(); err != nil {
		return 0, err
	}
	clashes, err := i.at(base)
	if err != nil || len(clashes) == 0 {
		return base, err
	}
	free, ok := i.Free()
	switch {
	case !ok:
		return 0, errors.New("other rules of this manager have ids of custom-vault, and no block of ids is free: choose one with enrich ruleset install --base ID")
	case wanted == 0 && !i.There:
		return free, nil
	}
	return 0, fmt.Errorf("other rules of this manager have ids of custom-vault, such as %d. Choose other ids for the rules of custom-vault: enrich ruleset install --base %d", clashes[0], int(free))
}

// at are the ids that somebody else has and one of ours would have.
func (i InstalledRules) at(base RuleBase) ([]int, error) {
	own, err := ours()
	if err != nil {
		return nil, err
	}
	var clashes []int
	for _, id := range i.taken {
		if _, ok := own[id-int(base)+int(PublishedBase)]; ok {
			clashes = append(clashes, id)
		}
	}
	slices.Sort(clashes)
	return clashes, nil
}

// Free is a block in which nobody has a rule. The last three digits of each id stay, so that 100617 is still easily
// found.
func (i InstalledRules) Free() (RuleBase, bool) {
	for base := PublishedBase + 10_000; base.check() == nil; base += 1000 {
		if !slices.ContainsFunc(i.taken, base.Has) {
			return base, true
		}
	}
	return 0, false
}
