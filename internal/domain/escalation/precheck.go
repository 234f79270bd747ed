package escalation

import (
	"reflect"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
)

// precheck is the plain parts with which a condition begins, such as `login and last_5m.failed_logins >= 5`. For most
// alerts one of them is false, and to find that out here is many times faster than with expr. It never makes a
// condition true: only expr does.
type precheck []plain[bool]

// plain gives the value of a part of a condition that cannot fail. It is nil for every other part.
type plain[T any] func(facts addresses) T

// passes is false only where the condition is false.
func (p precheck) passes(facts addresses) bool {
	for _, holds := range p {
		if !holds(facts) {
			return false
		}
	}
	return true
}

// precheckOf stops at the first part that is not plain: that part may fail, and expr has to report it.
func precheckOf(condition string) (p precheck) {
	tree, err := parser.Parse(condition)
	if err != nil {
		return nil
	}
	for _, part := range conjuncts(tree.Node) {
		next := truthOf(part)
		if next == nil {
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

func truthOf(node ast.Node) plain[bool] {
	switch n := node.(type) {
	case *ast.BoolNode:
		return constant(n.Value)
	case *ast.BinaryNode:
		switch n.Operator {
		case "and", "&&":
			return both(truthOf(n.Left), truthOf(n.Right), func(a, b bool) bool { return a && b })
		case "or", "||":
			return both(truthOf(n.Left), truthOf(n.Right), func(a, b bool) bool { return a || b })
		case "==":
			return both(textOf(n.Left), textOf(n.Right), func(a, b string) bool { return a == b })
		case "startsWith":
			return both(textOf(n.Left), textOf(n.Right), strings.HasPrefix)
		case "in":
			return both(factOf[[]string](n.Right), textOf(n.Left), slices.Contains)
		case ">":
			return both(numberOf(n.Left), numberOf(n.Right), func(a, b int) bool { return a > b })
		case ">=":
			return both(numberOf(n.Left), numberOf(n.Right), func(a, b int) bool { return a >= b })
		}
	}
	return factOf[bool](node)
}

func textOf(node ast.Node) plain[string] {
	if n, ok := node.(*ast.StringNode); ok {
		return constant(n.Value)
	}
	return factOf[string](node)
}

func numberOf(node ast.Node) plain[int] {
	switch n := node.(type) {
	case *ast.IntegerNode:
		return constant(n.Value)
	case *ast.BinaryNode:
		if n.Operator == "*" {
			return both(numberOf(n.Left), numberOf(n.Right), func(a, b int) int { return a * b })
		}
	case *ast.BuiltinNode:
		if n.Name == "max" && len(n.Arguments) == 2 {
			return both(numberOf(n.Arguments[0]), numberOf(n.Arguments[1]), func(a, b int) int { return max(a, b) })
		}
	}
	return factOf[int](node)
}

func constant[T any](value T) plain[T] { return func(addresses) T { return value } }

// both is plain if both its operands are.
func both[A, B, T any](a plain[A], b plain[B], operator func(A, B) T) plain[T] {
	if a == nil || b == nil {
		return nil
	}
	return func(facts addresses) T { return operator(a(facts), b(facts)) }
}

// factOf is nil unless the node names a fact of that type.
func factOf[T any](node ast.Node) plain[T] {
	name := nameOf(node)
	i := slices.IndexFunc(leaves, func(f reflect.StructField) bool { return f.Name == name && f.Type == reflect.TypeFor[T]() })
	if i < 0 {
		return nil
	}
	return func(facts addresses) T { return *facts[i].(*T) }
}

// nameOf is the name with dots that a node spells, such as last_5m.reads. Of other nodes it is the name of no fact.
func nameOf(node ast.Node) string {
	switch n := node.(type) {
	case *ast.IdentifierNode:
		return n.Value
	case *ast.MemberNode:
		if property, ok := n.Property.(*ast.StringNode); ok {
			return nameOf(n.Node) + "." + property.Value
		}
	}
	return ""
}

// leaves are the fields in Facts that are no structs, each with its name in conditions and its index from Facts on.
var leaves = leavesOf(reflect.TypeFor[Facts](), "", nil)

func leavesOf(t reflect.Type, prefix string, index []int) (all []reflect.StructField) {
	for f := range t.Fields() {
		f.Name, f.Index = prefix+f.Tag.Get("expr"), slices.Concat(index, f.Index)
		if f.Type.Kind() == reflect.Struct {
			all = append(all, leavesOf(f.Type, f.Name+".", f.Index)...)
		} else {
			all = append(all, f)
		}
	}
	return all
}

// addresses point to the leaves of one value of Facts, in their order.
type addresses []any

func addressesOf(facts *Facts) addresses {
	all := make(addresses, len(leaves))
	for i, leaf := range leaves {
		all[i] = reflect.ValueOf(facts).Elem().FieldByIndex(leaf.Index).Addr().Interface()
	}
	return all
}
