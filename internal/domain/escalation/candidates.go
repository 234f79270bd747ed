package escalation

import (
	"encoding/binary"
	"reflect"
	"slices"
	"sync"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/vm"
)

// Few alerts differ in their coarse facts, and most conditions are false by these alone. So it is found out once for
// each combination which rules can match, and only those are asked.

// coarseValues are the facts with few values, besides the booleans. One that is missing here costs time, and no more.
var coarseValues = []string{
	"rule.id", "rule.level", "rule.groups", "rule.rows", "kind", "operation", "outcome", "mount_type", "actor.kind", "declared.job",
	"baseline.hands", "baseline.deed",
	"findings.credential", "findings.discovery", "findings.collection", "findings.impact", "findings.privilege", "findings.kinds",
}

// coarseFact is one of them, and where it stands in Facts.
type coarseFact struct {
	name  string
	index []int
}

var coarseFacts = coarseIn(reflect.TypeFor[Facts](), coarseFact{})

func coarseIn(facts reflect.Type, within coarseFact) (found []coarseFact) {
	for field := range facts.Fields() {
		tag := field.Tag.Get("expr")
		fact := coarseFact{within.name + tag, slices.Concat(within.index, field.Index)}
		switch kind := field.Type.Kind(); {
		case tag == "" || tag == "-":
		case kind == reflect.Struct && within.name == "":
			found = append(found, coarseIn(field.Type, coarseFact{tag + ".", fact.index})...)
		case kind == reflect.Bool, slices.Contains(coarseValues, fact.name):
			found = append(found, fact)
		}
	}
	return found
}

// appendKey writes a value so that no other one of its type looks the same.
func appendKey(key []byte, v reflect.Value) []byte {
	switch v.Kind() {
	case reflect.Bool:
		if v.Bool() {
			return append(key, 1)
		}
		return append(key, 0)
	case reflect.String:
		return append(binary.AppendUvarint(key, uint64(v.Len())), v.String()...)
	case reflect.Slice:
		key = binary.AppendUvarint(key, uint64(v.Len()))
		for i := range v.Len() {
			key = appendKey(key, v.Index(i))
		}
		return key
	default:
		return binary.AppendVarint(key, v.Int())
	}
}

// compileCoarse compiles what of a condition can be told from the coarse facts; nil where nothing can. It adds the facts that
// the condition names to the key of the cache.
func (c *candidates) compileCoarse(text string) *vm.Program {
	tree, err := parser.Parse(text)
	if err != nil {
		return nil
	}
	isCoarse := func(name string) bool {
		hasName := func(f coarseFact) bool { return f.name == name }
		i := slices.IndexFunc(coarseFacts, hasName)
		if i >= 0 && !slices.ContainsFunc(c.keyFacts, hasName) {
			c.keyFacts = append(c.keyFacts, coarseFacts[i])
		}
		return i >= 0
	}
	program, _ := compileCondition(bound(tree.Node, true, isCoarse).String())
	return program
}

// needsMore reports whether a clause names a fact that is not known, neither whole nor in the part that it reads.
func needsMore(clause ast.Node, known func(name string) bool) bool {
	var parts []ast.Node
	ast.Find(clause, func(node ast.Node) bool {
		if member, ok := node.(*ast.MemberNode); ok {
			whole, _ := member.Node.(*ast.IdentifierNode)
			if part, ok := member.Property.(*ast.StringNode); ok && whole != nil && known(whole.Value+"."+part.Value) {
				parts = append(parts, whole)
			}
		}
		return false
	})
	return ast.Find(clause, func(node ast.Node) bool {
		name, ok := node.(*ast.IdentifierNode)
		return ok && !known(name.Value) && !slices.Contains(parts, node)
	}) != nil
}

// Bounds on the cache.
const (
	maxCombinations = 4096
	maxCoarseKey    = 512 // bytes
)

// candidates is a cache, by coarse facts, of the rules that can match.
type candidates struct {
	keyFacts []coarseFact // those that a rule names

	mu    sync.Mutex
	rules map[string][]*compiled
}

// candidatesFor gives the rules that can match the evaluator's facts, in their order.
func (s *RuleSet) candidatesFor(e *evaluator) []*compiled {
	key, facts := make([]byte, 0, maxCoarseKey), reflect.ValueOf(&e.facts).Elem()
	c := &s.candidates
	for _, fact := range c.keyFacts {
		key = appendKey(key, facts.FieldByIndex(fact.index))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	rules, ok := c.rules[string(key)]
	if ok {
		return rules
	}
	for i := range s.rules {
		if rule := &s.rules[i]; rule.coarse == nil {
			rules = append(rules, rule)
		} else if may, err := e.matches(rule.coarse); may || err != nil {
			rules = append(rules, rule)
		}
	}
	if c.rules == nil || len(c.rules) == maxCombinations {
		c.rules = make(map[string][]*compiled)
	}
	if len(key) <= maxCoarseKey {
		c.rules[string(key)] = rules
	}
	return rules
}
