package escalation

import (
	"fmt"
	"regexp/syntax"

	"github.com/expr-lang/expr/ast"
)

// Bounds on what a condition may cost. Texts and lists of an alert are bounded where it is parsed (at most 2 kB and
// 64), so with these the time and the memory of a condition are bounded whatever an attacker writes.
const (
	maxNodes  = 300    // parts of a condition
	maxNested = 2      // any(…, any(…, …))
	maxSteps  = 2000   // instructions of its patterns: each may run for each character of a text
	maxMemory = 10_000 // values that are made while it is evaluated; expr does not count the bytes of texts
)

// costlyPart finds what an attacker's text could make expensive.
func costlyPart(node ast.Node) *wrong {
	var found *wrong
	steps := 0
	ast.Find(node, func(part ast.Node) bool {
		refuse := func(text string) { found = &wrong{part.Location().From, text} }
		switch n := part.(type) {
		case *ast.BuiltinNode:
			// expr takes the functions that have a predicate even if they are disabled. These two can double a text
			// again and again.
			if n.Name == "map" || n.Name == "reduce" {
				refuse(n.Name + " is not allowed: use any, all or count")
			}
		case *ast.BinaryNode:
			pattern, written := n.Right.(*ast.StringNode)
			switch {
			case n.Operator == "..":
				refuse("ranges are not allowed: compare with >= and <=")
			case n.Operator != "matches":
			case !written:
				refuse("the pattern after matches must be a literal, because an attacker may control a fact")
			default:
				if steps += stepsOf(pattern.Value); steps > maxSteps {
					refuse(fmt.Sprintf("the patterns have %d steps, and the limit is %d: use * or + instead of large "+
						"counts in braces", steps, maxSteps))
				}
			}
		}
		return false
	})
	if deep := nested(node, maxNested+1); found == nil && deep != nil {
		found = &wrong{deep.Location().From, fmt.Sprintf("any, all and similar functions may be nested at most %d deep", maxNested)}
	}
	if found == nil && writtenOut(node) > maxNodes {
		found = &wrong{0, fmt.Sprintf("the condition has more than %d parts once the names of let are expanded", maxNodes)}
	}
	return found
}

func stepsOf(pattern string) int {
	parsed, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return 0 // expr reports it
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return 0
	}
	return len(program.Inst)
}

// writtenOut counts the parts of a condition as if each name of let stood for its value, up to one more than are taken.
// Else each let could double a text or a list.
func writtenOut(node ast.Node) int {
	declared, sizes := make(map[ast.Node]string), make(map[string]int)
	ast.Find(node, func(part ast.Node) bool {
		if let, ok := part.(*ast.VariableDeclaratorNode); ok {
			declared[let.Value] = let.Name
		}
		return false
	})
	size := func(of ast.Node) (parts int) {
		ast.Find(of, func(part ast.Node) bool {
			if name, ok := part.(*ast.IdentifierNode); ok && sizes[name.Value] > 0 {
				parts += sizes[name.Value]
			} else {
				parts++
			}
			return false
		})
		return min(parts, maxNodes+1)
	}
	ast.Find(node, func(part ast.Node) bool { // comes to a value before it comes to the uses of its name
		if name, ok := declared[part]; ok {
			sizes[name] = max(sizes[name], size(part))
		}
		return false
	})
	return size(node)
}

// nested finds a predicate that stands in so many others, itself included.
func nested(node ast.Node, depth int) ast.Node {
	var deep ast.Node
	ast.Find(node, func(part ast.Node) bool {
		predicate, ok := part.(*ast.PredicateNode)
		switch {
		case !ok || deep != nil:
		case depth == 1:
			deep = part
		default:
			deep = nested(predicate.Node, depth-1)
		}
		return false
	})
	return deep
}
