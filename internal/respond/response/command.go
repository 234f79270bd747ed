package response

import (
	"time"

	"custom-vault/internal/domain/escalation"
)

// Command is what a person has ordered, through the control socket or by a command that works without the daemon.
type Command struct {
	By      string            `json:"by"`  // who
	Why     string            `json:"why"` // in the person's words
	Cluster string            `json:"cluster"`
	Action  escalation.Action `json:"action"` // seal, revoke, disable, or drill
}

// NewCommanded makes the intent of a person's order. What the trigger says besides is whom it is about, and which
// incident; it may be empty.
func NewCommanded(c Command, trigger Trigger, at time.Time) (Intent, error) {
	trigger.Command, trigger.Evidence.Alerted = &c, at
	if trigger.Plan == "" {
		trigger.Plan = NewPlanID()
	}
	return newIntent(Intent{ID: Commanded(trigger.Plan), Cluster: c.Cluster, Action: c.Action, Severity: commanded}, trigger, at)
}

// commanded is the severity of what a person orders: it does not wait behind what rules ask for.
const commanded = 15
