package escalation

import (
	"reflect"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
)

// precheck is the plain comparisons with which a condition begins, such as `login and last_5m.failed_logins >= 5`. For
// most alerts one of them is false, and to find that out here is several times faster than with expr. It never makes a
// condition true: only expr does.
type precheck []comparison

// comparison compares one fact with a constant.
type comparison func(facts reflect.Value) bool

// passes is false only where the condition is false.
func (p precheck) passes(facts *Facts) bool {
	all := reflect.ValueOf(facts).Elem()
	for _, holds := range p {
		if !holds(all) {
			return false
		}
	}
	return true
}

// precheckOf stops at the first part that is no plain comparison: that part may fail, and expr has to report it.
func precheckOf(condition string) (p precheck) {
	tree, err := parser.Parse(condition)
	if err != nil {
		return nil
	}
	for _, part := range conjuncts(tree.Node) {
		next, plain := comparisonOf(part)
		if !plain {
			break
		}
		p = append(p, next)
	}
	return p
}

// conjuncts are the parts of "a and b and c", in their order.
func conjuncts(node ast.Node) []ast.Node {
	if n, ok := node.(*ast.BinaryNode); ok && (n.Operator == "and" || n.Operator == "&&") {
		return append(conjuncts(n.Left), conjuncts(n.Right)...)
	}
	return []ast.Node{node}
}

// comparisonOf knows these forms: fact, fact == "text", fact startsWith "text", "text" in fact, and fact >= number.
func comparisonOf(node ast.Node) (c comparison, plain bool) {
	binary, ok := node.(*ast.BinaryNode)
	if !ok {
		return compare(node, func(fact bool) bool { return fact })
	}
	if text, ok := binary.Left.(*ast.StringNode); ok && binary.Operator == "in" {
		return compare(binary.Right, func(fact []string) bool { return slices.Contains(fact, text.Value) })
	}
	text, isText := binary.Right.(*ast.StringNode)
	number, isNumber := binary.Right.(*ast.IntegerNode)
	switch {
	case isText && binary.Operator == "==":
		return compare(binary.Left, func(fact string) bool { return fact == text.Value })
	case isText && binary.Operator == "startsWith":
		return compare(binary.Left, func(fact string) bool { return strings.HasPrefix(fact, text.Value) })
	case isNumber && binary.Operator == ">=":
		return compare(binary.Left, func(fact int) bool { return fact >= number.Value })
	}
	return nil, false
}

// compare applies holds to the fact that a node names. plain is false if it names no fact of that type.
func compare[T any](node ast.Node, holds func(fact T) bool) (c comparison, plain bool) {
	index, is := fieldOf(node)
	return func(facts reflect.Value) bool {
		fact, _ := reflect.TypeAssert[T](facts.FieldByIndex(index))
		return holds(fact)
	}, is == reflect.TypeFor[T]()
}

// fieldOf finds the field of Facts that a node names. Its type is nil if the node is something else.
func fieldOf(node ast.Node) (index []int, is reflect.Type) {
	var name string
	switch n := node.(type) {
	case *ast.IdentifierNode:
		name, is = n.Value, reflect.TypeFor[Facts]()
	case *ast.MemberNode:
		if property, ok := n.Property.(*ast.StringNode); ok {
			name = property.Value
			index, is = fieldOf(n.Node)
		}
	}
	if is == nil || is.Kind() != reflect.Struct {
		return nil, nil
	}
	for i := range is.NumField() {
		if field := is.Field(i); field.Tag.Get("expr") == name {
			return append(index, i), field.Type
		}
	}
	return nil, nil
}
