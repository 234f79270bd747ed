package rules

import (
	"slices"
	"sync"
)

// retiredRules is the frozen set. A default rule that is removed moves there unchanged.
var retiredRules = sync.OnceValue(func() []Rule { return shipped(Retired) })

// replacements names, for each retired rule that responds, the default rules that do its work today.
var replacements = map[string][]string{
	"machine-in-other-hands":   {"stolen-token", "compromised-machine"},
	"patient-thief":            {"compromised-machine", "secret-harvesting"},
	"patient-thief-in-batches": {"compromised-machine", "secret-harvesting"},
	"stolen-credential":        {"stolen-token", "compromised-machine", "secret-harvesting", "audit-sabotage"},
	"second-holder":            {"stolen-token"},
	"theft":                    {"stolen-token", "compromised-machine", "secret-harvesting"},
	"theft-goes-on":            {"attacker-returns"},
	"returns-after-revocation": {"attacker-returns", "stolen-password"},
}

// Restoring returns the set with some retired rules added, and those that they refer to. It skips a name that is not
// retired, that a loaded rule has, or that a file has switched off. The receiver stays unchanged.
func (s *Set) Restoring(names ...string) (*Set, error) {
	next := *s
	next.Restored = slices.Clone(s.Restored)
	next.restore(func(retired Rule) bool { return slices.Contains(names, retired.Name) })
	if len(next.Restored) == len(s.Restored) {
		return s, nil
	}
	return &next, next.compile()
}

// restore loads the wanted retired rules, and those that they refer to.
func (s *Set) restore(wanted func(Rule) bool) {
	var added []Rule
	for _, retired := range retiredRules() {
		if wanted(retired) && !s.isLoaded(retired.Name) && !slices.Contains(s.switchedOff, retired.Name) {
			added = append(added, retired)
		}
	}
	s.Restored = append(s.Restored, added...)
	s.restoreReferenced(added)
}

// restoreReferenced loads the retired rules whose signals some rules look for: by name, or by a row that no named set or
// file detects any more.
func (s *Set) restoreReferenced(referring []Rule) {
	for _, rule := range referring {
		names, rows := referencesTo("rule", rule.When), referencesTo("row", rule.When)
		s.restore(func(retired Rule) bool {
			byRow := retired.Row != "" && rows.include(retired.Row) && !s.detects(retired.Row)
			return byRow || names.include(retired.Name)
		})
	}
}

func (s *Set) isLoaded(name string) bool { return hasRule(s.Rules, name) || hasRule(s.Restored, name) }

func (s *Set) detects(row string) bool {
	return slices.ContainsFunc(s.Rules, func(rule Rule) bool { return rule.Row == row })
}
