// Package response carries a decision out: a plan, written before anything is sent; orders to the agents that are
// named, and no others; and proof from each Vault node itself. It is the only place from which a response can leave.
// What takes orders to agents, and what keeps plans, stands behind interfaces that are declared here. It must never
// believe an answer of a carrier: only a node's own seal-status says that it is sealed.
package response

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/respond/order"
)

// Trigger is why there is a response: the decision, and the alert that it is about. It travels as the detail of an
// intent.
type Trigger struct {
	Decision escalation.Decision `json:"decision"`
	AlertID  string              `json:"alert_id"`
	AlertKey string              `json:"alert_key"`
	Agent    event.Agent         `json:"agent"`
	Evidence Evidence            `json:"evidence"`
	Subject  string              `json:"subject"`
	Name     string              `json:"name"` // of the subject
	Whom     Whom                `json:"whom,omitzero"`
	Deed     string              `json:"deed,omitempty"` // who did what, in words; empty in what an earlier release has written
	From     string              `json:"from,omitempty"` // the address to block
	Incident string              `json:"incident"`
	Made     int                 `json:"made,omitempty"`     // tokens made with the token, as far as people were shown them
	Plan     string              `json:"plan,omitempty"`     // id of the plan to make; empty in what an earlier release has written
	Consent  *Consent            `json:"consent,omitempty"`  // nil: nobody was asked
	Command  *Command            `json:"command,omitempty"`  // nil: rules asked for it, and no person
	Followed bool                `json:"followed,omitempty"` // somebody else has ordered the seal, and custom-vault only looks
	Again    string              `json:"again,omitempty"`    // the plan that is repeated, since what it closed was opened by no person
}

// Detail is the trigger as an intent keeps it.
func (t Trigger) Detail() (string, error) {
	text, err := json.Marshal(t)
	if err != nil {
		return "", fmt.Errorf("encode the trigger of an intent: %w", err)
	}
	return string(text), nil
}

// settled reports whether nothing that became known since can change that there is to be a response.
func (t Trigger) settled() bool { return t.Command != nil || t.Again != "" || t.Followed }

// since completes the trigger that an earlier release has written, which kept no evidence: the alert is taken to be as
// old as what was decided on it.
func (t Trigger) since(decided time.Time) Trigger {
	if t.Evidence.Alerted.IsZero() {
		t.Evidence.Agent, t.Evidence.Alerted = wazuh.AgentID(t.Agent.ID), decided
	}
	return t
}

// Authority is the right to send one response. It cannot be made but by the constructors of this package, and nothing
// is sent without one.
type Authority struct {
	action    escalation.Action
	orderedBy string // by whom or what, in words
	trigger   Trigger
}

// ByArmedDecision gives the authority of a decision that rules asked for, the configuration armed and no guard held
// back.
func ByArmedDecision(intent Intent) (Authority, error) {
	trigger, err := checkedTrigger(intent)
	if err != nil {
		return Authority{}, err
	}
	d := trigger.Decision
	switch {
	case d.HeldBack() != "":
		return Authority{}, fmt.Errorf("the decision is held back by guard %s", d.HeldBack())
	case !escalation.Carries(d.Action) || d.Action > d.Wanted:
		return Authority{}, fmt.Errorf("the decision is to %s, which is no response that can be sent", d.Action)
	case intent.Action != d.Action:
		return Authority{}, fmt.Errorf("the intent is to %s, its trigger is a decision to %s", intent.Action, d.Action)
	}
	return Authority{action: d.Action, orderedBy: "rule " + cmp.Or(d.By, d.Rule), trigger: trigger.since(intent.Created)}, nil
}

// ByApproval gives the authority of people who have approved exactly what would be done now.
func ByApproval(intent Intent, target Target) (Authority, error) {
	trigger, err := checkedTrigger(intent)
	if err != nil {
		return Authority{}, err
	}
	asked, consent := trigger.Decision.Asks, trigger.Consent
	switch {
	case consent == nil || len(consent.By) == 0:
		return Authority{}, errors.New("nobody has approved it")
	case !escalation.Carries(asked) || intent.Action != asked:
		return Authority{}, fmt.Errorf("people were asked about %s, the intent is to %s", asked, intent.Action)
	case Propose(target, asked, trigger).Hash() != consent.Proposal:
		return Authority{}, fmt.Errorf("people have approved another plan than it would be now (approval %s): the configuration of the cluster has changed", consent.Approval)
	}
	by := fmt.Sprintf("rule %s, approved by %s", trigger.Decision.Rule, strings.Join(consent.By, " and "))
	return Authority{action: asked, orderedBy: by, trigger: trigger}, nil
}

// authorise gives an intent the authority that it has.
func authorise(intent Intent, target Target) (Authority, error) {
	trigger, err := checkedTrigger(intent)
	switch {
	case err != nil:
		return Authority{}, err
	case intent.Action == escalation.Follow:
		return byReport(intent)
	case trigger.Command != nil && intent.Action == escalation.Drill:
		return ByDrill(intent)
	case trigger.Command != nil:
		return ByCommand(intent)
	case trigger.Consent != nil:
		return ByApproval(intent, target)
	}
	return ByArmedDecision(intent)
}

// checkedTrigger reads why there is an intent, unless somebody has changed it.
func checkedTrigger(intent Intent) (trigger Trigger, err error) {
	if intent.Summed().Sum != intent.Sum {
		return trigger, fmt.Errorf("intent %s is not carried out: %w", intent.ID, errChanged)
	}
	if err := json.Unmarshal([]byte(intent.Detail), &trigger); err != nil {
		return trigger, fmt.Errorf("read the trigger of an intent: %w", err)
	}
	return trigger, nil
}

// ofPlan gives back the authority under which a plan was begun that a restart or a new configuration interrupted.
func (r *Responder) ofPlan(plan Plan, work Work) (Authority, error) {
	switch {
	case plan.Summed().Sum != plan.Sum:
		return Authority{}, fmt.Errorf("plan %s is not gone on with: %w", plan.ID, errChanged)
	case !r.can(plan.Action):
		return Authority{}, fmt.Errorf("plan %s is to %s, which this version cannot", plan.ID, plan.Action)
	}
	return Authority{action: plan.Action, orderedBy: work.OrderedBy, trigger: work.Trigger}, nil
}

// orderActions are those that agents are told.
var orderActions = map[escalation.Action]string{escalation.Seal: order.Seal, escalation.Drill: order.Drill}

// order makes the order of a plan to one of its agents. Without an authority it names nobody. It ends with the plan, so
// that one that was held up on its way does nothing later.
func (p *activePlan) order(agent wazuh.AgentID, at time.Time) Order {
	action, ok := orderActions[p.authority.action]
	if !ok {
		return Order{}
	}
	return Order{order.Order{
		Plan: p.ID, Step: at.UnixMilli(), Cluster: p.Cluster, Agent: agent, Action: action, Expires: p.Deadline, Fence: p.Work.Fence,
	}}
}
