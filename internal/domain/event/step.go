package event

import "strings"

// StepAction says what a step does, so that a surface can offer it as a button. It appears in JSON.
type StepAction string

// The actions. The product can carry out those of the first group itself.
const (
	StepApprove StepAction = "approve" // Target is an approval
	StepRevoke  StepAction = "revoke"  // Target is a token's accessor
	StepDisable StepAction = "disable" // Target is an entity's id
	StepSeal    StepAction = "seal"    // Target is a cluster
	StepUndo    StepAction = "undo"    // Target is an incident
	StepResume  StepAction = "resume"
	StepRotate  StepAction = "rotate" // Target is an incident, whose checklist has the items
	StepClose   StepAction = "close"  // Target is an incident

	StepBlock       StepAction = "block" // Target is an address
	StepInvestigate StepAction = "investigate"
	StepRepair      StepAction = "repair"
)

// Step is one thing that an operator should do next.
type Step struct {
	// Text is an imperative sentence without the full stop. It is complete without Commands.
	Text     string     `json:"text"`
	Commands []string   `json:"commands,omitempty"` // for a shell
	Note     string     `json:"note,omitempty"`     // a side effect or a condition
	Action   StepAction `json:"action,omitempty"`
	Target   string     `json:"target,omitempty"`
}

// String returns the step as prose, with its commands in backticks.
func (s Step) String() string {
	text := s.Text
	if len(s.Commands) > 0 {
		text += ": `" + strings.Join(s.Commands, "`, `") + "`"
	}
	if s.Note != "" {
		text += ". " + s.Note
	}
	return text
}

// textOf prints the field do.
func textOf(steps []Step) string {
	sentences := make([]string, len(steps))
	for i, step := range steps {
		sentences[i] = step.String()
	}
	return strings.Join(sentences, ". ")
}

// advise returns advice of one step that no button carries out.
func advise(text string, commands ...string) []Step {
	return []Step{{Text: text, Commands: commands, Action: StepInvestigate}}
}

// noAction is the advice of an event that only informs.
var noAction = []Step{{Text: "No action is needed"}}
