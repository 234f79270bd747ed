package escalation

import (
	"slices"

	"github.com/expr-lang/expr/ast"
)

// laterFacts came after release 0.2.0, so a rule for that release may have a variable of the same name.
var laterFacts = []string{"session", "findings"}

// shadowedFacts returns the later facts for which a condition has a variable of its own.
func shadowedFacts(condition ast.Node) (shadowed []string) {
	ast.Find(condition, func(node ast.Node) bool {
		if let, ok := node.(*ast.VariableDeclaratorNode); ok && slices.Contains(laterFacts, let.Name) {
			shadowed = append(shadowed, let.Name)
		}
		return false
	})
	return shadowed
}

// variableRenamer renames such variables, because expr rejects one that has the name of a fact.
type variableRenamer []string

// Visit implements ast.Visitor.
func (names variableRenamer) Visit(node *ast.Node) {
	const suffix = " (variable)" // no condition can contain such a name
	switch n := (*node).(type) {
	case *ast.VariableDeclaratorNode:
		if slices.Contains(names, n.Name) {
			n.Name += suffix
		}
	case *ast.IdentifierNode:
		if slices.Contains(names, n.Value) {
			n.Value += suffix
		}
	}
}
