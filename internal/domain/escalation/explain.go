package escalation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/display"
)

// Evaluation is how a rule has seen an alert.
type Evaluation struct {
	Rule    string   `json:"rule"`
	Action  Action   `json:"action"` // that it asks for when it matches
	Matched bool     `json:"matched"`
	Rested  bool     `json:"rested,omitempty"`  // it matched, and has asked for the same a short while ago
	Skipped bool     `json:"skipped,omitempty"` // it looks at what others have found, and they have found nothing
	Instead string   `json:"instead,omitempty"` // why it asks for disable, though it says revoke
	Failed  string   `json:"failed,omitempty"`  // why its condition could not be evaluated
	Why     []Clause `json:"why,omitempty"`     // the parts of its condition that have decided it
}

// Clause is a part of a condition, with the values that it looks at.
type Clause struct {
	Text   string  `json:"text"`
	Holds  bool    `json:"holds"`
	Values []Value `json:"values,omitempty"`
}

// Value is a fact as a rule has seen it.
type Value struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Explain lets every rule look, and tells why it did or did not match. It has to be asked before the decision is
// remembered.
func Explain(rules *RuleSet, in Input) []Evaluation {
	l := rules.review(&in)
	evaluations := make([]Evaluation, len(rules.rules))
	for i := range rules.rules {
		rule := &rules.rules[i]
		evaluation := Evaluation{Rule: rule.Name, Action: rule.Action, Skipped: rule.later && len(l.found) == 0}
		if m := slices.IndexFunc(l.matched, func(a asking) bool { return a.compiled == rule }); m >= 0 {
			evaluation.Matched, evaluation.Rested = true, l.matched[m].rests
			evaluation.Action, evaluation.Instead = l.matched[m].Action, l.matched[m].instead
		}
		if tree, err := parser.Parse(rule.When); err == nil && !evaluation.Skipped {
			if _, err := l.matches(rule.when); err != nil {
				evaluation.Failed = display.Shorten(wrongOf(err).text, maxText)
			} else {
				evaluation.Why = l.because(tree.Node, evaluation.Matched)
			}
		}
		evaluations[i] = evaluation
	}
	return evaluations
}

// Against are the guards that hold an act back, or would if a rule asked for it.
func Against(rules *RuleSet, in Input, action Action) []Held {
	if action <= Notify {
		return nil
	}
	l := rules.review(&in)
	in.Asking = &Asking{Rule: "none", Found: l.found, Around: l.around}
	if asked := l.by(action); len(asked) > 0 {
		in.Asking = l.asking(asked[0], in)
	}
	return heldBy(in, action, deciding)
}

// because finds the parts of a condition that make it what it is.
func (l *review) because(node ast.Node, holds bool) []Clause {
	switch n := node.(type) {
	case *ast.UnaryNode:
		if n.Operator == "not" || n.Operator == "!" {
			return l.because(n.Node, !holds)
		}
	case *ast.BinaryNode:
		if slices.Contains([]string{"and", "&&", "or", "||"}, n.Operator) {
			var all []Clause
			for _, side := range []ast.Node{n.Left, n.Right} {
				if l.holds(side) == holds {
					all = append(all, l.because(side, holds)...)
				}
			}
			return all
		}
	}
	return []Clause{{Text: node.String(), Holds: holds, Values: l.values(node)}}
}

func (l *review) holds(part ast.Node) bool {
	c, wrong := compileCondition(part.String())
	if wrong != nil {
		return false
	}
	matched, err := l.matches(c)
	return err == nil && matched
}

// values fills in the facts that a part of a condition names.
func (l *review) values(part ast.Node) []Value {
	var names []string
	ast.Find(part, func(node ast.Node) bool {
		switch node.(type) {
		case *ast.IdentifierNode, *ast.MemberNode:
			names = append(names, node.String())
		}
		return false
	})
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	var values []Value
	for i, name := range names {
		longer := func(other string) bool { return other == name || strings.HasPrefix(other, name+".") }
		if slices.ContainsFunc(names[:i], longer) || name == part.String() {
			continue
		}
		program, wrong := compileExpression(name)
		if wrong != nil {
			continue // a field of what any and its kind go through
		}
		if value, err := l.run(program); err == nil {
			values = append(values, Value{name, explained(value)})
		}
	}
	return values
}

func explained(value any) string {
	signals, ok := value.([]observe.Signal)
	switch {
	case value == "": // a condition compares it with "", so it is not just unknown
		return "empty"
	case !ok:
		return cmp.Or(shownValue(value), "empty")
	}
	words := make([]string, len(signals))
	for i, s := range signals {
		words[i] = fmt.Sprintf("%s %s of severity %d", s.Family, s.Rule, s.Severity)
	}
	if len(words) == 0 {
		return "none"
	}
	return display.Shorten(strings.Join(words, ", "), maxText)
}
