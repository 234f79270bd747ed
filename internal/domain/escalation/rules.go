package escalation

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"time"

	"github.com/expr-lang/expr/vm"
)

// Rule asks for an action when its condition holds.
type Rule struct {
	Name     string
	Family   string // of the signal that it leaves when it matches, A to F; empty: it leaves none
	Row      string // of the table in docs/detections.md that it detects
	When     string // expr over Facts
	Action   Action
	For      time.Duration // how long an entity is disabled
	Severity int           // 0: the alert's own level
	Alone    bool          // acts on one signal without corroboration, and says so wherever it appears
	Cooldown time.Duration // how long it asks for nothing more because of the same subject
	Reasons  []string      // why it asks, with facts in braces: {actor.name}
	Evidence []string      // what a person should look at, likewise

	References []string    // ATT&CK techniques and addresses
	Implies    Implication `json:",omitempty"` // left out, so that rules without one keep their hash
}

// Implication is what a match says about an incident, besides the action that it asks for.
type Implication string

// OtherHands says that somebody has the credential who should not.
const OtherHands Implication = "other-hands"

// RuleSet is compiled rules. It may be used by any number of goroutines.
type RuleSet struct {
	name  string
	hash  string
	rules []compiled

	candidates candidates
}

type compiled struct {
	Rule
	when       *vm.Program
	may        *vm.Program // see MayAct; nil for a rule that asks for no act
	later      bool        // it looks at what other rules have found
	onFindings bool        // it looks at what the detectors have found
	reasons    []template
	evidence   []template
	coarse     *vm.Program // holds wherever when can, by coarse facts alone; nil: always
}

// Name is the set's name.
func (s *RuleSet) Name() string { return s.name }

// Hash is a SHA-256 over the rules: sets that decide alike by the same words have the same, wherever these stand
// written.
func (s *RuleSet) Hash() string { return s.hash }

// Written is the set as text, and Read is the set of such a text.
func Written(s *RuleSet) (string, error) {
	text, err := json.Marshal(writtenSet{s.name, s.Rules()})
	return string(text), err
}

// Read reads a set that was written down.
func Read(text string) (*RuleSet, error) {
	var set writtenSet
	if err := json.Unmarshal([]byte(text), &set); err != nil {
		return nil, err
	}
	return Compile(set.Name, set.Rules)
}

type writtenSet struct {
	Name  string
	Rules []Rule
}

func hashOf(rules []Rule) string {
	text, _ := json.Marshal(rules) // there is nothing in a rule that JSON does not have
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}

// Rules are those of the set, in their order.
func (s *RuleSet) Rules() []Rule {
	rules := make([]Rule, len(s.rules))
	for i, rule := range s.rules {
		rules[i] = rule.Rule
	}
	return rules
}

// Holds reports whether a rule's condition holds over facts that somebody gives as an example.
func (s *RuleSet) Holds(rule int, facts Facts) (bool, error) {
	if facts.sum(); len(facts.Around) == 0 {
		facts.Around = facts.Signals
	}
	e := evaluatorOf(facts)
	defer evaluators.Put(e)
	return e.matches(s.rules[rule].when)
}
