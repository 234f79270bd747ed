package escalation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/vm"
)

// Functions are those that a condition may call: none makes a text or a list longer, or reads a clock.
func Functions() []string {
	return []string{
		"all", "any", "none", "one", "count", "len", "lower", "upper", "trim", "trimPrefix", "trimSuffix", "hasPrefix", "hasSuffix",
		"indexOf", "max", "min", "abs", "int", "duration",
	}
}

// Mistake is something wrong with a rule.
type Mistake struct {
	Rule  int    // its place in the set
	Field string // when, reasons[0], evidence[0]
	At    int    // character of the field's text
	Text  string
}

// Mistakes are all that is wrong with a set.
type Mistakes []Mistake

func (m Mistakes) Error() string {
	all := make([]string, len(m))
	for i, mistake := range m {
		all[i] = fmt.Sprintf("rule %d, %s, character %d: %s", mistake.Rule+1, mistake.Field, mistake.At+1, mistake.Text)
	}
	return strings.Join(all, "\n")
}

// MistakesOf are the mistakes that Compile has told; nil for another error.
func MistakesOf(err error) Mistakes {
	var mistakes Mistakes
	errors.As(err, &mistakes)
	return mistakes
}

// Compile checks every rule against Facts. What is wrong with any of them is told at once, as Mistakes.
func Compile(name string, rules []Rule) (*RuleSet, error) {
	set := &RuleSet{name: name, hash: hashOf(rules)}
	var mistakes Mistakes
	for i, rule := range rules {
		next := compiled{Rule: rule}
		note := func(field string, err *wrong) {
			if err != nil {
				mistakes = append(mistakes, Mistake{Rule: i, Field: field, At: err.at, Text: err.text})
			}
		}
		var err *wrong
		if next.when, err = compileCondition(rule.When); err != nil {
			for _, each := range allWrong(rule.When, err) {
				note("when", each)
			}
		} else {
			next.later = names(rule.When, "signals", "around", "weight", "families", "signs") || readsSessionFact(rule.When, "signals")
			next.onFindings = readsFindings(rule.When)
			next.coarse = set.candidates.compileCoarse(rule.When)
			if rule.Action > Notify {
				next.may, err = mayOf(rule.When)
				note("when", err)
			}
		}
		next.reasons = compileTemplates("reasons", rule.Reasons, note)
		next.evidence = compileTemplates("evidence", rule.Evidence, note)
		set.rules = append(set.rules, next)
	}
	if len(mistakes) > 0 {
		return nil, mistakes
	}
	return set, nil
}

// wrong is what is wrong with an expression, and at which of its characters.
type wrong struct {
	at   int
	text string
}

func wrongOf(err error) *wrong {
	var located *file.Error
	if !errors.As(err, &located) {
		return &wrong{text: err.Error()}
	}
	return &wrong{at: located.From, text: strings.ReplaceAll(strings.ReplaceAll(located.Message, "escalation.", ""), "observe.", "")}
}

// allWrong adds the mistakes in other clauses of a condition to the first one. expr tells only one at a time.
func allWrong(condition string, first *wrong) []*wrong {
	told := mending{first}
	for {
		_, next := compileExpression(condition, expr.AsBool(), expr.Patch(told))
		if next == nil || told.has(next.at) {
			return told
		}
		told = append(told, next)
	}
}

// mending puts true in the place of each clause that has one of these mistakes.
type mending []*wrong

func (m mending) has(at int) bool {
	return slices.ContainsFunc(m, func(w *wrong) bool { return w.at == at })
}

// Visit implements ast.Visitor. It comes to the inner clauses first.
func (m mending) Visit(node *ast.Node) {
	n, ok := (*node).(*ast.BinaryNode)
	if !ok || !slices.Contains([]string{"and", "&&", "or", "||"}, n.Operator) {
		return
	}
	for _, side := range []*ast.Node{&n.Left, &n.Right} {
		if ast.Find(*side, func(part ast.Node) bool { return m.has(part.Location().From) }) != nil {
			*side = &ast.BoolNode{Value: true}
			(*side).SetLocation(file.Location{From: -1}) // no mistake stands there
		}
	}
}

// compileCondition compiles an expression that is true or false.
func compileCondition(text string) (*vm.Program, *wrong) {
	return compileExpression(text, expr.AsBool())
}

func compileExpression(text string, more ...expr.Option) (*vm.Program, *wrong) {
	options := append([]expr.Option{expr.Env(Facts{}), expr.MaxNodes(maxNodes), expr.DisableAllBuiltins()}, more...)
	for _, function := range Functions() {
		options = append(options, expr.EnableBuiltin(function))
	}
	tree, parseErr := parser.Parse(text)
	if parseErr == nil {
		options = append(options, expr.Patch(variableRenamer(shadowedFacts(tree.Node))))
	}
	program, err := expr.Compile(text, options...)
	if err := cmp.Or(err, parseErr); err != nil {
		return nil, wrongOf(err)
	}
	if costly := costlyPart(tree.Node); costly != nil {
		return nil, costly
	}
	if futile := futilePart(tree.Node); futile != nil {
		return nil, futile
	}
	return program, nil
}

// futilePart finds what expr takes, and what would keep a rule from ever matching.
func futilePart(node ast.Node) *wrong {
	var found *wrong
	ast.Find(node, func(part ast.Node) bool {
		switch n := part.(type) {
		case *ast.IdentifierNode:
			if n.Value == "$env" { // it hides which facts a rule looks at, and so when the rule has to be asked
				found = &wrong{n.Location().From, "$env is not allowed: use the name of the fact"}
			}
		case *ast.BuiltinNode:
			if n.Name != "duration" || len(n.Arguments) != 1 {
				break
			}
			if text, written := n.Arguments[0].(*ast.StringNode); written {
				if _, err := time.ParseDuration(text.Value); err != nil {
					found = &wrong{text.Location().From, fmt.Sprintf("%q is not a duration such as 30s, 5m or 48h: conditions "+
						"have no unit for days", text.Value)}
				}
			}
		}
		return false
	})
	return found
}

// readsFindings reports whether a condition names findings or session.findings.
func readsFindings(condition string) bool {
	tree, err := parser.Parse(condition)
	if err != nil || slices.Contains(shadowedFacts(tree.Node), "findings") {
		return false
	}
	return names(condition, "findings") || readsSessionFact(condition, "findings")
}

// names reports whether a condition names one of the facts.
func names(condition string, facts ...string) bool {
	tree, err := parser.Parse(condition)
	return err == nil && ast.Find(tree.Node, func(part ast.Node) bool {
		name, ok := part.(*ast.IdentifierNode)
		if !ok {
			return false
		}
		for _, fact := range facts {
			if name.Value == fact {
				return true
			}
		}
		return false
	}) != nil
}
