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
)

// ByExternal names the author of a seal that custom-vault did not start.
const ByExternal = "an external actor"

// Trigger is why there is a response: the decision, and the alert that it is about. It travels as the detail of an
// intent.
type Trigger struct {
	Decision escalation.Decision `json:"decision"`
	AlertID  string              `json:"alert_id"`
	AlertKey string              `json:"alert_key"`
	Agent    event.Agent         `json:"agent"`
	Evidence Evidence            `json:"evidence"`
	Subject  string              `json:"subject"`
	Name     string              `json:"name"`            // of the subject
	Maker    string              `json:"maker,omitempty"` // the subject that has made the token; they share a budget
	Whom     Whom                `json:"whom,omitzero"`
	Deed     string              `json:"deed,omitempty"` // who did what, in words; empty in what an earlier release has written
	From     string              `json:"from,omitempty"` // the address to block
	Incident string              `json:"incident"`
	Made     int                 `json:"made,omitempty"`     // tokens made with the token, as far as people were shown them
	Plan     string              `json:"plan,omitempty"`     // id of the plan to make; empty in what an earlier release has written
	Consent  *Consent            `json:"consent,omitempty"`  // nil: nobody was asked
	Command  *Command            `json:"command,omitempty"`  // nil: rules asked for it, and no person
	Followed bool                `json:"followed,omitempty"` // somebody else has ordered the seal, and custom-vault only looks
	Disabled time.Time           `json:"disabled,omitzero"`  // since when, by Vault's clock, the entity was found disabled
	Enabled  time.Time           `json:"enabled,omitzero"`   // when it was enabled again, likewise; only where that was within requestTime
	Again    string              `json:"again,omitempty"`    // the plan that is repeated, since what it closed was opened by no person

	Issued    time.Time `json:"issued,omitzero"`      // when the token was made
	Policies  []string  `json:"policies,omitempty"`   // of the token, as a lineage.PolicySet
	Certain   bool      `json:"certain,omitempty"`    // the evidence is proof by itself
	Shared    int       `json:"shared,omitempty"`     // those of Made that may be in other hands than the attacker's
	Found     []string  `json:"found,omitempty"`      // the attacker's tokens that a sweep has found for cut records
	GivenBack []string  `json:"given_back,omitempty"` // entities that a person has enabled since the evidence
	PartOf    string    `json:"part_of,omitempty"`    // the plan that needs this entity disabled to end a login
	Rogue     bool      `json:"rogue,omitempty"`      // the attacker has created that login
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
func (t Trigger) settled() bool {
	return t.Command != nil || t.Again != "" || t.PartOf != "" || t.Followed
}

// since completes the trigger that an earlier release has written, which kept no evidence: the alert is taken to be as
// old as what was decided on it.
func (t Trigger) since(decided time.Time) Trigger {
	if t.Evidence.Alerted.IsZero() {
		t.Evidence.Agent, t.Evidence.Alerted = wazuh.AgentID(t.Agent.ID), decided
	}
	return t
}

// Authority is the right to pursue one goal. Only Authorise gives it: to an armed decision, an approval, a person's order
// or drill, and the report of somebody else's seal.
type Authority struct{ orderedBy string }

// Authorise gives an intent the authority that its trigger has.
func Authorise(intent Intent, t Trigger, target Target) (Authority, error) {
	switch {
	case intent.Action == escalation.Follow && t.Followed: // it only looks
		return Authority{ByExternal}, nil
	case t.Command != nil:
		return byCommand(intent, t.Command)
	case t.Consent != nil:
		return byApproval(intent, t, target)
	}
	return byArmedDecision(intent, t.Decision)
}

// byArmedDecision is the authority of a decision that rules asked for, the configuration armed and no guard held back.
func byArmedDecision(intent Intent, d escalation.Decision) (Authority, error) {
	switch {
	case d.HeldBack() != "":
		return Authority{}, fmt.Errorf("the decision is held back by guard %s", d.HeldBack())
	case !escalation.Carries(d.Action) || d.Action > d.Wanted:
		return Authority{}, fmt.Errorf("the decision is to %s, which is no response that can be sent", d.Action)
	case intent.Action != d.Action:
		return Authority{}, fmt.Errorf("the intent is to %s, its trigger is a decision to %s", intent.Action, d.Action)
	}
	return Authority{"rule " + cmp.Or(d.By, d.Rule)}, nil
}

// byApproval is the authority of people who have approved exactly what would be done now.
func byApproval(intent Intent, t Trigger, target Target) (Authority, error) {
	asked, consent := t.Decision.Asks, t.Consent
	switch {
	case len(consent.By) == 0:
		return Authority{}, errors.New("it has not been approved")
	case !escalation.Carries(asked) || intent.Action != asked:
		return Authority{}, fmt.Errorf("people were asked about %s, the intent is to %s", asked, intent.Action)
	case Propose(target, asked, t).Hash() != consent.Proposal:
		return Authority{}, fmt.Errorf("the response has changed since it was approved (approval %s): the cluster's "+
			"configuration was modified", consent.Approval)
	}
	return Authority{fmt.Sprintf("rule %s, approved by %s", t.Decision.Rule, strings.Join(consent.By, " and "))}, nil
}

// byCommand is the authority of a person who has ordered a response, or a drill, whose orders cannot seal.
func byCommand(intent Intent, c *Command) (Authority, error) {
	switch {
	case !escalation.Carries(intent.Action) && intent.Action != escalation.Drill:
		return Authority{}, fmt.Errorf("the order is to %s, which is no response that can be sent", intent.Action)
	case c.By == "" || c.Why == "":
		return Authority{}, errors.New("the order does not say who gave it, and why")
	case c.Action != intent.Action || c.Cluster != intent.Cluster:
		return Authority{}, fmt.Errorf("the intent is to %s cluster %s, the order was to %s cluster %s",
			intent.Action, intent.Cluster, c.Action, c.Cluster)
	}
	return Authority{c.By}, nil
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
