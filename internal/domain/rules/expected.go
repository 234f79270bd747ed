package rules

// Expecting returns the set for a user's test that expects a rule. For a retired rule it has the default rules of 0.2.0:
// the rule needs their signals, and its replacement would otherwise decide first. The receiver stays unchanged.
func (s *Set) Expecting(name string) (*Set, error) {
	if !hasRule(retiredRules(), name) || hasRule(s.Rules, name) {
		return s, nil
	}
	then := *s
	then.Rules = s.asInSecondRelease()
	then.Restored = nil
	then.restoreReferenced(then.ownRules())
	then.restore(func(retired Rule) bool { return retired.Name == name })
	return &then, then.compile()
}
