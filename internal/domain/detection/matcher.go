// Package detection gives a line of Vault's logs the rule that a manager of Wazuh 4 would give it, without a manager. Its
// tables are generated from ossec-snippets. A Matcher looks at one audit record alone. A Classifier takes any line, and also
// applies the rules that count.
package detection

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

// auditRoot is the rule that takes every audit record.
const auditRoot = 100610

// row is a rule as its file has it.
type row struct {
	id, level          int
	parents            []int
	groups, techniques []string
	description        string
	when               []condition
	counts             *frequency // nil: the rule is about one line
}

// fields is a decoded line. The empty name is its text.
type fields interface {
	Field(name string) (text []byte, ok bool)
}

// condition holds if the record has the field, and the pattern matches it. Without a field it is about the whole text.
type condition struct{ field, pattern string }

type test struct {
	field   string
	matches func([]byte) bool
}

// node is a rule with those that are tried after it has matched, in their order.
type node struct {
	*row
	name     string
	keyed    []test // about keyFields
	others   []test
	children []*node
}

// keyFields decide nearly everything, and few combinations of them make up a log.
var keyFields = []string{"type", "request.operation", "request.mount_type", "request.path"}

// Bounds on the cache.
const (
	maxCached = 20_000
	maxKey    = 512 // bytes
)

// Matcher is for one goroutine at a time.
type Matcher struct {
	TimedOut int // matches that took too long, and counted as none

	root  *node            // for audit records
	other *node            // for all other lines; it is no rule, and has level 0
	cache map[string]*node // by keyFields: the tree without the rules that these fields exclude
	key   []byte
	runes []rune
}

// NewMatcher compiles the table.
func NewMatcher() *Matcher {
	m := &Matcher{cache: make(map[string]*node), other: &node{row: &row{}}}
	nodes, compiled := make(map[int]*node), make(map[string]func([]byte) bool)
	for i := range table {
		n := &node{row: &table[i], name: strconv.Itoa(table[i].id)}
		if passes := prefilters[n.id]; passes != nil {
			n.others = append(n.others, test{"", passes})
		}
		for _, c := range n.when {
			if compiled[c.pattern] == nil {
				compiled[c.pattern] = m.compile(c.pattern)
			}
			if t := (test{c.field, compiled[c.pattern]}); slices.Contains(keyFields, c.field) {
				n.keyed = append(n.keyed, t)
			} else {
				n.others = append(n.others, t)
			}
		}
		for _, id := range n.parents {
			nodes[id].children = append(nodes[id].children, n)
		}
		if len(n.parents) == 0 && n.id != auditRoot {
			m.other.children = append(m.other.children, n)
		}
		nodes[n.id] = n
	}
	nodes[m.other.id] = m.other
	const aboveAll = 99 // analysisd tries level 0 first, then from the highest level down, then in the order of the files
	for _, n := range nodes {
		slices.SortStableFunc(n.children, func(a, b *node) int { return cmp.Or(b.level, aboveAll) - cmp.Or(a.level, aboveAll) })
	}
	m.root = nodes[auditRoot]
	return m
}

// Match gives the rule in which a record ends, leaving out the rules that count. Level 0 raises no alert. The lists of the
// rule are shared.
func (m *Matcher) Match(line *alert.LogLine) alert.Rule {
	n := m.treeFor(line)
	for next := n.matchingChild(line, nil); next != nil; next = n.matchingChild(line, nil) {
		n = next
	}
	return n.ruleFor(line)
}

// matchingChild returns the first child that matches, or nil. A rule that counts matches only if isDue is set, and agrees.
func (n *node) matchingChild(line fields, isDue func(*frequency) bool) *node {
	for _, child := range n.children {
		if child.counts != nil && isDue == nil {
			continue
		}
		if hold(child.others, line) && (child.counts == nil || isDue(child.counts)) {
			return child
		}
	}
	return nil
}

func (n *node) ruleFor(line fields) alert.Rule {
	rule := alert.Rule{ID: n.name, Level: n.level, Description: n.describe(line), Groups: n.groups, Techniques: n.techniques}
	if n.counts != nil {
		rule.Frequency = n.counts.times
	}
	return rule
}

func (m *Matcher) treeFor(line *alert.LogLine) *node {
	m.key = m.key[:0]
	for _, name := range keyFields {
		if text, ok := line.Field(name); ok {
			m.key = append(binary.AppendUvarint(m.key, uint64(len(text))+1), text...)
		} else {
			m.key = append(m.key, 0)
		}
	}
	tree := m.cache[string(m.key)]
	if tree == nil {
		if tree = m.root.pruned(line); len(m.cache) == maxCached {
			clear(m.cache)
		}
		if len(m.key) <= maxKey {
			m.cache[string(m.key)] = tree
		}
	}
	return tree
}

// pruned leaves the rules below n that a record with the line's keyFields can reach.
func (n *node) pruned(line *alert.LogLine) *node {
	left := &node{row: n.row, name: n.name, others: n.others}
	for _, child := range n.children {
		if !hold(child.keyed, line) {
			continue
		}
		left.children = append(left.children, child.pruned(line))
		if len(child.others) == 0 && child.counts == nil {
			break // it always matches
		}
	}
	return left
}

func hold(tests []test, line fields) bool {
	for _, t := range tests {
		if text, ok := line.Field(t.field); !ok || !t.matches(text) {
			return false
		}
	}
	return true
}

// maxValue bounds a field in a description, in bytes.
const maxValue = 1024

// describe puts the fields of the record in place of each $(name).
func (r *row) describe(line fields) string {
	var out strings.Builder
	out.Grow(len(r.description) + 64)
	for rest := r.description; rest != ""; {
		before, behind, found := strings.Cut(rest, "$(")
		out.WriteString(before)
		var name string
		if name, rest, _ = strings.Cut(behind, ")"); found {
			text, _ := line.Field(name)
			out.WriteString(display.Clip(string(text), maxValue))
		}
	}
	return out.String()
}
