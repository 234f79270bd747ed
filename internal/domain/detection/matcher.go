// Package detection gives an audit record the Wazuh rule that a manager would give it, without a manager. Its table is
// generated from ossec-snippets/rules, and lacks the rules that count: they are about more than one record.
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

// row is a rule as its file has it. The first row takes every record.
type row struct {
	id, level          int
	parents            []int
	groups, techniques []string
	description        string
	when               []condition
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

	root  *node
	cache map[string]*node // by keyFields: the tree without the rules that these fields exclude
	key   []byte
	runes []rune
}

// NewMatcher compiles the table.
func NewMatcher() *Matcher {
	m := &Matcher{cache: make(map[string]*node)}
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
		nodes[n.id] = n
	}
	const aboveAll = 99 // analysisd tries level 0 first, then from the highest level down, then in the order of the files
	for _, n := range nodes {
		slices.SortStableFunc(n.children, func(a, b *node) int { return cmp.Or(b.level, aboveAll) - cmp.Or(a.level, aboveAll) })
	}
	m.root = nodes[table[0].id]
	return m
}

// Match gives the rule in which a record ends. Level 0 raises no alert. The lists of the rule are shared.
func (m *Matcher) Match(line *alert.LogLine) alert.Rule {
	n := m.treeFor(line)
	for {
		next := slices.IndexFunc(n.children, func(child *node) bool { return hold(child.others, line) })
		if next < 0 {
			return alert.Rule{ID: n.name, Level: n.level, Description: n.describe(line), Groups: n.groups, Techniques: n.techniques}
		}
		n = n.children[next]
	}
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
		if left.children = append(left.children, child.pruned(line)); len(child.others) == 0 {
			break // it always matches
		}
	}
	return left
}

func hold(tests []test, line *alert.LogLine) bool {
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
func (r *row) describe(line *alert.LogLine) string {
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
