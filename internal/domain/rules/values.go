package rules

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"custom-vault/internal/platform/strictyaml"
)

var families = []string{"A", "B", "C", "D", "E", "F"}

// closed are the values of the facts that have only a few, beside the empty text.
var closed = map[string][]string{
	"kind":       {"audit", "operational", "report", "unread", "other"},
	"operation":  {"create", "read", "update", "patch", "delete", "list", "scan", "help"},
	"outcome":    {"done", "denied", "failed", "asked"},
	"time.day":   {"mon", "tue", "wed", "thu", "fri", "sat", "sun"},
	"actor.kind": {"root", "person", "machine"},
	"actor.rung": {"accessor", "hash", "entity", "record", "nobody", "none"},
	"families":   families,
	".family":    families, // of a signal
}

// rareOperations exist, but are not worth proposing (vault: sdk/logical/request.go).
var rareOperations = []string{"alias-lookahead", "resolve-role", "header", "recover", "revoke", "renew", "rollback", "rotate", "scan"}

// commands of Vault's CLI, and the operations that the audit log has for them.
var commands = map[string]string{"write": "update", "put": "update", "get": "read"}

// OddValues finds where the conditions in a file of rules compare a fact with a text that it never has. Such a rule
// still loads.
func OddValues(text []byte) strictyaml.Mistakes {
	var read file
	document, _ := strictyaml.Read(text, &read, "yaml", "expr") // Parse reports what is wrong
	if document == nil {
		return nil
	}
	for i, rule := range read.Rules {
		tree, err := parser.Parse(rule.When)
		if err != nil || rule.Off {
			continue
		}
		comparisons(tree.Node, func(fact string, literal *ast.StringNode) {
			if doubt := oddValue(fact, literal.Value); doubt != "" {
				document.FailInside(fmt.Sprintf("$.rules[%d].when", i), literal.Location().From, doubt)
			}
		})
	}
	var odd strictyaml.Mistakes
	errors.As(document.Err(), &odd)
	return odd
}

// comparisons hands over each text that a condition compares with something, on either side, alone or in a list.
func comparisons(condition ast.Node, each func(fact string, literal *ast.StringNode)) {
	compare := func(fact, other ast.Node) {
		values := []ast.Node{other}
		if list, ok := other.(*ast.ArrayNode); ok {
			values = list.Nodes
		}
		for _, value := range values {
			if literal, ok := value.(*ast.StringNode); ok {
				each(fact.String(), literal)
			}
		}
	}
	ast.Find(condition, func(node ast.Node) bool {
		if n, ok := node.(*ast.BinaryNode); ok && slices.Contains([]string{"==", "!=", "in"}, n.Operator) {
			compare(n.Left, n.Right)
			compare(n.Right, n.Left)
		}
		return false
	})
}

// oddValue is the warning about a value that a fact never has; empty if it may have it.
func oddValue(fact, value string) string {
	values := closed[fact]
	if values == nil || value == "" || slices.Contains(values, value) || fact == "operation" && slices.Contains(rareOperations, value) {
		return ""
	}
	doubt := fmt.Sprintf("%q is no value of %s (%s)", value, fact, strings.Join(values, ", "))
	if near := nearestValue(strings.ToLower(value), values); near != "" {
		doubt += fmt.Sprintf("; did you mean %q?", near)
	}
	return doubt
}

func nearestValue(typed string, values []string) string {
	typed = cmp.Or(commands[typed], typed)
	for _, value := range values {
		if strings.EqualFold(typed, value) || len(value) > 1 && strings.HasPrefix(typed, value) {
			return value
		}
	}
	if near := strictyaml.Nearest(typed, values); len(near) > 1 { // each letter is near to every other
		return near
	}
	return ""
}
