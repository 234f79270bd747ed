package escalation

import (
	"slices"

	"github.com/expr-lang/expr/parser"
)

// lookedUp are the facts that neither an audit record nor an older answer about the same entity tells for sure.
var lookedUp = []string{"actor", "actor.confirmed", "actor.groups", "actor.method", "actor.orphan", "actor.powers", "actor.rung"}

func needsLookup(condition string) bool {
	tree, err := parser.Parse(condition)
	return err != nil || needsMore(tree.Node, func(name string) bool { return !slices.Contains(lookedUp, name) })
}

// NeedsLookups reports whether a condition can match only once Vault was asked about the actor's token. Then no alert
// can be told to be routine without asking.
func (s *RuleSet) NeedsLookups() bool {
	return slices.ContainsFunc(s.rules, func(rule compiled) bool { return needsLookup(rule.When) })
}

// Acting reports whether one of the named rules asks for an act.
func (s *RuleSet) Acting(names []string) bool {
	for i := 0; i < len(s.rules) && len(names) > 0; i++ {
		if s.rules[i].Action > Notify && slices.Contains(names, s.rules[i].Name) {
			return true
		}
	}
	return false
}
