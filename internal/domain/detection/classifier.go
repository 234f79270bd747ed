package detection

import (
	"bytes"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Event is a line that an agent has sent.
type Event struct {
	ID       string    // unique
	At       time.Time // by the manager's clock
	Agent    string
	Location string
	Text     []byte
}

// Result is what a manager of Wazuh 4 would say of an event.
type Result struct {
	Rule    alert.Rule        // level 0 raises no alert
	Decoder string            // empty if none takes the line
	Fields  map[string]string // of a line that is no audit record
	Earlier []string          // the audit records that the rule has counted, as alert.LogLine.Brief has them; the newest first
}

const (
	auditDecoder = "vault-audit"
	sealProgram  = "vault-seal"
	// articlePrefix makes a line an audit record, however damaged the rest is.
	articlePrefix = "[vault audit]"
)

// Classifier takes the events of one manager in their order. It is for one goroutine at a time.
type Classifier struct {
	matcher  *Matcher
	decoders []decoder
	counter  *counter
	record   alert.LogLine
}

// NewClassifier compiles the tables.
func NewClassifier() *Classifier {
	m := NewMatcher()
	return &Classifier{matcher: m, decoders: m.compileDecoders(), counter: newCounter()}
}

// Classify finds the rule in which an event ends, and counts the event.
func (c *Classifier) Classify(e *Event) Result {
	c.counter.advance(e.At)
	program, text := cutHeader(e.Text)
	if string(program) != sealProgram {
		if c.record.Read(text) {
			result := c.applyRules(c.matcher.treeFor(&c.record), e, &c.record, c.record.Brief)
			result.Decoder = auditDecoder
			return result
		}
		if bytes.HasPrefix(text, []byte(articlePrefix)) {
			result := c.applyRules(c.matcher.root, e, textLine{}, noBrief)
			result.Decoder = auditDecoder
			return result
		}
	}
	decoder, line := c.decode(program, text)
	line["$location"] = []byte("(agent) any->" + e.Location) // the form that the rules expect
	result := c.applyRules(c.matcher.other, e, line, noBrief)
	result.Decoder = decoder
	result.Fields = make(map[string]string)
	for name, value := range line {
		if strings.HasPrefix(name, "vault_") {
			result.Fields[name] = string(value)
		}
	}
	return result
}

func noBrief() string { return "" }

// applyRules descends from n to the rule in which the line ends.
func (c *Classifier) applyRules(n *node, e *Event, line fields, brief func() string) Result {
	var earlier []countedLine
	isDue := func(f *frequency) bool {
		earlier = c.counter.earlier(f, e, line)
		return earlier != nil
	}
	parent := n
	for next := n.matchingChild(line, isDue); next != nil; next = n.matchingChild(line, isDue) {
		parent, n = n, next
	}
	result := Result{Rule: n.ruleFor(line)}
	if n.counts == nil {
		c.counter.remember(n.id, e, line, brief)
		return result
	}
	for _, old := range earlier {
		if old.brief != "" {
			result.Earlier = append(result.Earlier, old.brief)
		}
	}
	if n.counts.usesUp() {
		// The series holds the same lines whether or not the rule has matched, so that Restore has only the marks to set.
		c.counter.remember(parent.id, e, line, brief)
		c.counter.useUp(n.counts, e, line)
	}
	return result
}
