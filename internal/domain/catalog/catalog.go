// Package catalog has one entry for each fault, event, guard and log code: what happened, why it matters, and what to
// do. enrich status, check and texts, the metrics, the log and the reference pages all read it. It is pure, and never
// holds the text of an alert.
//
// To add a fault, write its entry into the faults_*.go of its area, and call Report.Add in the component that sees it.
package catalog

import (
	"slices"

	"custom-vault/internal/domain/escalation"
)

// Kind says where a text is met.
type Kind string

// The kinds.
const (
	KindFault Kind = "fault" // in enrich status, the log and the metrics
	KindEvent Kind = "event" // in Wazuh, by custom_vault.event; of a response with its state
	KindGuard Kind = "guard" // in custom_vault.decision.held
	KindLog   Kind = "log"   // at the beginning of a line of the log
)

// Text is what can be said under one code.
type Text struct {
	Kind  Kind     `json:"kind"`
	Code  string   `json:"code"`
	What  string   `json:"what"`          // happened
	Why   string   `json:"why"`           // it matters
	Do    string   `json:"do"`            // about it
	Run   string   `json:"run,omitempty"` // the command that mends it; enrich check fills in what stands in {}
	Steps []string `json:"steps,omitempty"`
}

// All are all texts, faults first.
func All() []Text {
	var all []Text
	for _, f := range Faults() {
		all = append(all, Text{Kind: KindFault, Code: string(f.Code), What: f.What, Why: f.Why, Do: f.Do, Run: f.Run, Steps: f.Steps})
	}
	return slices.Concat(all, events, guardTexts(escalation.Guards()), logs)
}
