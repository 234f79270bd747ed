package event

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
