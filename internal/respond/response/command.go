package response

import (
	"errors"
	"fmt"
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
	detail, err := trigger.Detail()
	if err != nil {
		return Intent{}, err
	}
	return Intent{ID: Commanded(trigger.Plan), Cluster: c.Cluster, Action: c.Action, Severity: commanded, Created: at, Detail: detail}.Summed(), nil
}

// commanded is the severity of what a person orders: it does not wait behind what rules ask for.
const commanded = 15

// ByCommand gives the authority of a person who has ordered a response.
func ByCommand(intent Intent) (Authority, error) {
	if intent.Action <= escalation.Notify {
		return Authority{}, fmt.Errorf("the order is to %s, which is no response that can be sent", intent.Action)
	}
	return ordered(intent)
}

// ByDrill gives the authority to do everything but the act: orders under it cannot seal.
func ByDrill(intent Intent) (Authority, error) {
	if intent.Action != escalation.Drill {
		return Authority{}, fmt.Errorf("the order is to %s, and no drill", intent.Action)
	}
	return ordered(intent)
}

// ordered is the authority of an intent that a person's order has led to.
func ordered(intent Intent) (Authority, error) {
	trigger, err := checkedTrigger(intent)
	if err != nil {
		return Authority{}, err
	}
	c := trigger.Command
	switch {
	case c == nil:
		return Authority{}, errors.New("nobody has ordered it")
	case c.By == "" || c.Why == "":
		return Authority{}, errors.New("the order does not say who gave it, and why")
	case c.Action != intent.Action || c.Cluster != intent.Cluster:
		return Authority{}, fmt.Errorf("the intent is to %s cluster %s, the order was to %s cluster %s", intent.Action, intent.Cluster, c.Action, c.Cluster)
	}
	return Authority{action: c.Action, orderedBy: c.By, trigger: trigger}, nil
}
