// Package escalation decides what follows from an alert: rules ask for an action, guards hold it back, and the Decision
// says both. It is pure: everything it looks at is an argument, the time included. It must never read a clock, a file
// or the network, and it cannot send anything.
package escalation

import (
	"custom-vault/internal/domain/observe"
)

// Decision is the outcome, with its grounds.
type Decision struct {
	Action   Action           `json:"action"`             // what is decided: the highest that rules ask for and guards allow
	Wanted   Action           `json:"wanted"`             // the highest that rules asked for
	Rule     string           `json:"rule"`               // the rule that asked for Wanted
	By       string           `json:"by,omitempty"`       // the rule that asked for Action, where that is an act below Wanted
	For      int64            `json:"for_s,omitempty"`    // how long an entity is disabled, in seconds
	Severity int              `json:"severity"`           // the graver, the higher: 0 to 15, like Wazuh's levels
	Alone    bool             `json:"alone,omitempty"`    // the rule acts on a single signal, without corroboration
	Reasons  []string         `json:"reasons,omitempty"`  // why the rule matched, in words
	Evidence []string         `json:"evidence,omitempty"` // what a person should look at
	Held     []Held           `json:"held,omitempty"`     // guards that hold Wanted back
	Between  []Rung           `json:"between,omitempty"`  // acts between Action and Wanted that are held back, too, the lowest first
	Asks     Action           `json:"asks,omitempty"`     // the act above Action that only an approval by people holds back
	Undone   string           `json:"undone,omitempty"`   // why Action is only told, though it is decided
	Also     []Act            `json:"also,omitempty"`     // the acts besides Action and Asks, the lowest first
	Below    []Rung           `json:"below,omitempty"`    // acts below Action that are held back, the lowest first
	Matched  []string         `json:"matched,omitempty"`  // every rule that matched
	Rested   []string         `json:"rested,omitempty"`   // those of them that have asked for the same a short while ago
	Found    []observe.Signal `json:"found,omitempty"`    // what the alert shows, for rules about later ones
	Problems []string         `json:"problems,omitempty"` // rules that could not be evaluated
	Cooling  []string         `json:"-"`                  // rules with a cooldown that begins now
	Besides  []string         `json:"-"`                  // why a rule that does not go by Wazuh's own asks at least to tell somebody

	Silence *Silence `json:"silence,omitempty"` // it makes the event quiet; nil: none does

	InSession []observe.Signal `json:"-"` // the part of Found that the alert's session has caused by itself

	Implies []Implication `json:"implies,omitempty"` // of every rule that matched

	// ByFindings are the rules among Matched that look at the detectors' findings, and so only restate them.
	ByFindings []string `json:"by_findings,omitempty"`

	References []string `json:"references,omitempty"` // of the rules that asked: ATT&CK techniques and addresses
	ByLevel    bool     `json:"by_level,omitempty"`   // the rule goes by Wazuh's own rule, which says why
}

// Rung is an act that a rule asked for and guards hold back.
type Rung struct {
	Action Action `json:"action"`
	Rule   string `json:"rule"`
	Held   []Held `json:"held"`
}

// Held is a guard that holds an action back.
type Held struct {
	Guard  string `json:"guard"`
	Reason string `json:"reason"`
}

// Next is the rung above the one that was decided on, and why it is not taken; ok is false where there is none above.
func (d Decision) Next() (next Rung, ok bool) {
	switch {
	case d.Action >= Seal:
		return Rung{}, false
	case len(d.Between) > 0:
		return d.Between[0], true
	case len(d.Held) > 0:
		return Rung{Action: d.Wanted, Rule: d.Rule, Held: d.Held}, true
	}
	return Rung{Action: d.Action + 1, Held: []Held{{Guard: NotAsked, Reason: "no rule asks for it"}}}, true
}

// NotAsked stands in place of a guard where no rule asks for an action.
const NotAsked = "not-asked"
