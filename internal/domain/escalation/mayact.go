package escalation

import (
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"github.com/expr-lang/expr/vm"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
)

// brought are the facts that an alert brings with it. All others are known only once somebody has found out who acted,
// or has counted.
var brought = map[string]bool{
	"rule": true, "kind": true, "operation": true, "path": true, "outcome": true, "login": true, "entity_created": true, "mount": true, "mount_type": true,
	"namespace": true, "address": true, "user_agent": true, "message": true, "granting": true,
	"network": true, "outside": true, "honey": true, "administers": true, "time": true, "endpoint": true,
}

// MayAct names the rule that could ask for an act because of this alert, whoever has acted and whatever is counted; the
// gravest, if there are several. It is empty for an alert that can only inform. A rule that looks at what others
// or the detectors have found could act on an alert in which Wazuh's own rule has found something.
func (s *RuleSet) MayAct(a *alert.Alert, place declared.Place) string {
	var gravest *compiled
	e := evaluators.Get().(*evaluator)
	defer evaluators.Put(e)
	e.facts.setFromAlert(a, place)
	finding := a.Rule.Level >= signalLevel && len(e.facts.Rule.Rows) > 0
	for i := range s.rules {
		rule := &s.rules[i]
		needsFinding := rule.later || rule.onFindings
		if rule.may == nil || (needsFinding && !finding) || (gravest != nil && gravest.Action >= rule.Action) {
			continue
		}
		// A condition that cannot be evaluated without the rest may well hold with it.
		if matched, err := e.matches(rule.may); err != nil || matched {
			gravest = rule
		}
	}
	if gravest == nil {
		return ""
	}
	return gravest.Name
}

// MayActOnAnything reports whether a rule that asks for an act finds nothing in an alert itself that keeps it from
// that.
func (s *RuleSet) MayActOnAnything(rule int) bool {
	r := s.rules[rule]
	if r.may == nil || r.later || r.onFindings {
		return false
	}
	e := evaluatorOf(Facts{})
	defer evaluators.Put(e)
	matched, err := e.matches(r.may)
	return err != nil || matched
}

// mayOf compiles what of a condition can be told from an alert alone: it holds wherever the condition can.
func mayOf(text string) (*vm.Program, *wrong) {
	tree, err := parser.Parse(text)
	if err != nil {
		return nil, wrongOf(err)
	}
	return compileCondition(bound(tree.Node, true, func(name string) bool { return brought[name] }).String())
}

// bound replaces the parts of a condition that need more than is known. From above it holds wherever the condition can
// hold, from below only where the condition must.
func bound(node ast.Node, above bool, known func(name string) bool) ast.Node {
	switch n := node.(type) {
	case *ast.UnaryNode:
		if n.Operator == "not" || n.Operator == "!" {
			return &ast.UnaryNode{Operator: n.Operator, Node: bound(n.Node, !above, known)}
		}
	case *ast.BinaryNode:
		switch n.Operator {
		case "and", "&&", "or", "||":
			return &ast.BinaryNode{Operator: n.Operator, Left: bound(n.Left, above, known), Right: bound(n.Right, above, known)}
		}
	}
	if needsMore(node, known) {
		return &ast.BoolNode{Value: above}
	}
	return node
}
