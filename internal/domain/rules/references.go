package rules

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"custom-vault/internal/platform/strictyaml"
)

// reference is a text that a condition compares with a field of a signal, as in .rule == "sweep".
type reference struct {
	text     string
	operator string // empty: the text is the whole value
	at       int    // character of the condition
}

// partialComparisons are the operators and functions that compare a part of a value.
var partialComparisons = map[string]func(value, text string) bool{
	"startsWith": strings.HasPrefix,
	"hasPrefix":  strings.HasPrefix,
	"endsWith":   strings.HasSuffix,
	"hasSuffix":  strings.HasSuffix,
	"contains":   strings.Contains,
	"matches": func(value, pattern string) bool {
		matched, err := regexp.MatchString(pattern, value)
		return err == nil && matched
	},
}

func (r reference) fits(value string) bool {
	if compare := partialComparisons[r.operator]; compare != nil {
		return compare(value, r.text)
	}
	return value == r.text
}

type references []reference

func (all references) include(value string) bool {
	return slices.ContainsFunc(all, func(r reference) bool { return r.fits(value) })
}

// referencesTo finds the texts that a condition compares with one field of a signal, directly or through a let.
func referencesTo(field, condition string) references {
	tree, err := parser.Parse(condition)
	if err != nil {
		return nil
	}
	finder := referenceFinder{field: field, variables: make(map[string]ast.Node)}
	ast.Find(tree.Node, func(node ast.Node) bool {
		if let, ok := node.(*ast.VariableDeclaratorNode); ok {
			finder.variables[let.Name] = let.Value
		}
		return false
	})
	ast.Walk(&tree.Node, &finder)
	return finder.found
}

type referenceFinder struct {
	field     string
	variables map[string]ast.Node
	found     references
}

// Visit implements ast.Visitor.
func (f *referenceFinder) Visit(node *ast.Node) {
	switch n := (*node).(type) {
	case *ast.BinaryNode:
		if slices.Contains([]string{"==", "!=", "in"}, n.Operator) {
			f.compare(n.Left, "", n.Right)
			f.compare(n.Right, "", n.Left)
		} else if partialComparisons[n.Operator] != nil {
			f.compare(n.Left, n.Operator, n.Right)
		}
	case *ast.BuiltinNode:
		if partialComparisons[n.Name] != nil && len(n.Arguments) == 2 {
			f.compare(n.Arguments[0], n.Name, n.Arguments[1])
		}
	}
}

func (f *referenceFinder) compare(subject ast.Node, operator string, other ast.Node) {
	if !f.isField(subject) {
		return
	}
	values := []ast.Node{other}
	if list, ok := f.resolve(other).(*ast.ArrayNode); ok {
		values = list.Nodes
	}
	for _, value := range values {
		if literal, ok := f.resolve(value).(*ast.StringNode); ok {
			f.found = append(f.found, reference{text: literal.Value, operator: operator, at: literal.Location().From})
		}
	}
}

// isField reports whether an expression reads the field of a signal.
func (f *referenceFinder) isField(node ast.Node) bool {
	switch n := f.resolve(node).(type) {
	case *ast.MemberNode:
		property, ok := n.Property.(*ast.StringNode)
		return ok && property.Value == f.field
	case *ast.ChainNode:
		return f.isField(n.Node)
	}
	return false
}

// resolve replaces a variable by its value.
func (f *referenceFinder) resolve(node ast.Node) ast.Node {
	for range f.variables {
		name, ok := node.(*ast.IdentifierNode)
		if !ok || f.variables[name.Value] == nil {
			break
		}
		node = f.variables[name.Value]
	}
	return node
}

var wazuhRuleID = regexp.MustCompile(`^[0-9]+$`)

// UnknownReferences finds where a user's file looks for the signal of a rule that does not exist: neither in this set,
// nor in one that comes with the program, nor among others. The set is usable all the same.
func (s *Set) UnknownReferences(others ...Rule) strictyaml.Mistakes {
	return s.checkReferences(func(name string) string {
		known := slices.Concat(namesOf(s.Rules), namesOf(others), shippedNames(), s.switchedOff)
		if slices.Contains(known, name) {
			return ""
		}
		return fmt.Sprintf("no rule is called %q%s", name, suggestion(name, known))
	})
}

// DeadReferences finds where a user's file looks for a signal that no rule of this set leaves. It includes the unknown
// references. Use it on a complete set, such as the daemon's.
func (s *Set) DeadReferences() strictyaml.Mistakes {
	loaded := s.RuleSet.Rules()
	return s.checkReferences(func(name string) string {
		for _, rule := range loaded {
			if rule.Name == name && rule.Family == "" {
				return fmt.Sprintf("rule %s leaves no signal, because it has neither family nor row", name)
			}
			if rule.Name == name {
				return ""
			}
		}
		if slices.Contains(s.switchedOff, name) {
			return fmt.Sprintf("rule %s leaves no signal, because it is switched off", name)
		}
		return fmt.Sprintf("no loaded rule is called %q%s", name, suggestion(name, namesOf(s.Rules)))
	})
}

// checkReferences places what problemOf says about each rule name in the users' files. An empty text means none.
func (s *Set) checkReferences(problemOf func(name string) string) strictyaml.Mistakes {
	var all strictyaml.Mistakes
	for _, own := range s.files {
		document, _ := strictyaml.Read(own.text, new(file), "yaml", "expr") // Load has accepted it
		for i, rule := range own.rules {
			for _, ref := range referencesTo("rule", rule.When) {
				isName := ref.operator == "" && ref.text != "" && !wazuhRuleID.MatchString(ref.text)
				if !isName || !hasRule(s.Rules, rule.Name) {
					continue
				}
				if problem := problemOf(ref.text); problem != "" {
					document.FailInside(fmt.Sprintf("$.rules[%d].when", i), ref.at, problem)
				}
			}
		}
		var mistakes strictyaml.Mistakes
		errors.As(strictyaml.In(own.name, document.Err()), &mistakes)
		all = append(all, mistakes...)
	}
	return all
}
