package rules

import (
	"fmt"
	"slices"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"custom-vault/internal/domain/escalation"
)

// Failure is an example of a rule that does not come out as it must.
type Failure struct {
	Rule    string
	Example string // matches[0]
	Text    string
}

func (f Failure) String() string { return fmt.Sprintf("rule %s, %s: %s", f.Rule, f.Example, f.Text) }

// Try holds a rule to its own examples.
func (r Rule) Try() []Failure { return r.try(r.When) }

func (r Rule) try(condition string) []Failure {
	set, err := escalation.Compile("", []escalation.Rule{{Name: r.Name, When: condition}})
	if err != nil {
		return []Failure{{r.Name, "when", err.Error()}}
	}
	var failures []Failure
	each := func(name string, examples []escalation.Facts, want bool) {
		for i, example := range examples {
			matches, err := set.Holds(0, example)
			text := map[bool]string{true: "it does not match, and must", false: "it matches, and must not"}[want]
			if err != nil {
				text = err.Error()
			}
			if err != nil || matches != want {
				failures = append(failures, Failure{r.Name, fmt.Sprintf("%s[%d]", name, i), text})
			}
		}
	}
	each("matches", r.Matches, true)
	each("ignores", r.Ignores, false)
	return failures
}

// Uncovered are the clauses of a condition that could say the opposite without any example noticing it.
func (r Rule) Uncovered() []string {
	var uncovered []string
	for i := 0; ; i++ {
		tree, err := parser.Parse(r.When)
		if err != nil {
			return nil
		}
		left, clause := i, ""
		negate(&tree.Node, func(node *ast.Node) {
			if left == 0 {
				clause = (*node).String()
				*node = &ast.UnaryNode{Operator: "not", Node: *node}
			}
			left--
		})
		if clause == "" {
			return uncovered
		}
		if len(r.try(tree.Node.String())) == 0 {
			uncovered = append(uncovered, clause)
		}
	}
}

// negate hands over every clause: what stands between and, or and not, also inside any and its kind, behind let, and in
// a choice between two conditions.
func negate(node *ast.Node, clause func(*ast.Node)) {
	switch n := (*node).(type) {
	case *ast.BinaryNode:
		switch n.Operator {
		case "and", "&&", "or", "||":
			negate(&n.Left, clause)
			negate(&n.Right, clause)
			return
		}
	case *ast.UnaryNode:
		if n.Operator == "not" || n.Operator == "!" {
			negate(&n.Node, clause)
			return
		}
	case *ast.VariableDeclaratorNode:
		negateInside(&n.Value, clause)
		negate(&n.Expr, clause)
		return
	case *ast.ConditionalNode:
		negate(&n.Cond, clause)
		negate(&n.Exp1, clause)
		negate(&n.Exp2, clause)
		return
	case *ast.BuiltinNode:
		if asks(n) {
			negateInside(node, clause)
			return
		}
	}
	negateInside(node, clause)
	clause(node)
}

// negateInside hands over the clauses within a value, such as those of count in count(signals, .done) > 1.
func negateInside(node *ast.Node, clause func(*ast.Node)) {
	switch n := (*node).(type) {
	case *ast.BinaryNode:
		if slices.Contains([]string{"and", "&&", "or", "||"}, n.Operator) {
			negate(node, clause)
			return
		}
		negateInside(&n.Left, clause)
		negateInside(&n.Right, clause)
	case *ast.UnaryNode:
		negateInside(&n.Node, clause)
	case *ast.ConditionalNode:
		negate(&n.Cond, clause)
		negateInside(&n.Exp1, clause)
		negateInside(&n.Exp2, clause)
	case *ast.BuiltinNode:
		for i := range n.Arguments {
			if predicate, ok := n.Arguments[i].(*ast.PredicateNode); ok && asks(n) {
				negate(&predicate.Node, clause)
			} else {
				negateInside(&n.Arguments[i], clause)
			}
		}
	}
}

// asks reports whether a function takes a condition, and asks it about each item of a list.
func asks(function *ast.BuiltinNode) bool {
	return len(function.Arguments) == 2 && slices.Contains([]string{"all", "any", "none", "one", "count", "filter"}, function.Name)
}
