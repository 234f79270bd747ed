package event

import (
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
)

// Approval is what people are asked, and what they have answered so far.
type Approval struct {
	ID      string   `json:"id"`
	Action  string   `json:"action"`
	State   string   `json:"state" doc:"waiting, approved, denied, lapsed"`
	Until   string   `json:"until"`
	Needed  int      `json:"needed" doc:"people who have to say yes"`
	Answers []string `json:"answers,omitempty" doc:"\"alice: yes\""`
	Nodes   []string `json:"nodes,omitempty" doc:"that would be sealed, each with its agent"`
	Made    int      `json:"made,omitempty" doc:"tokens that were made with the token, or by the entity, and would go with it"`
	Plan    string   `json:"plan" doc:"hash of all that was shown"`
}

// The states of an approval.
const (
	ApprovalWaiting  = "waiting"
	ApprovalApproved = "approved"
	ApprovalDenied   = "denied"
	ApprovalLapsed   = "lapsed"
)

// Question is what an event about an approval tells besides.
type Question struct {
	Approval
	Act      escalation.Action
	Until    time.Time
	AlertID  string
	Agent    Agent
	Cluster  string
	Incident string
	Deed     string // who did what; empty: it is not known
	Rule     string // that asks for the act
	Instead  string // id of the approval whose place this one takes, since the plan has changed
	By, Why  string // who has answered last, and why
	Unread   bool   // see UnreadAlerts
}

// UnreadAlerts warns an approver while the daemon reads a backlog.
const UnreadAlerts = "custom-vault has not read all newer alerts yet: Vault may have been sealed and unsealed since"

// MadeText tells an approver how many other tokens a response would end. They may be a broker's, made for others.
func MadeText(made int) string {
	return "This also revokes " + display.Count(made, "token") + " created with it"
}

// Asked makes the event about how an approval stands: at first, and after each answer.
func Asked(q Question) Event {
	q.Approval.Until = stamp(q.Until)
	e := Event{
		V: Version, Kind: KindApproval, ID: IDOf(KindApproval, q.ID, q.State, fmt.Sprint(len(q.Answers))), AlertID: q.AlertID, Agent: q.Agent,
		Cluster: q.Cluster, Incident: q.Incident, Approval: &q.Approval,
	}
	e.describe(q.account())
	return e
}

func (q Question) account() account {
	act, until := ActionText(q.Act, q.Cluster), q.Until.UTC().Format("15:04 UTC")
	answer := Step{
		Text:     "Review the request on the Wazuh manager, and approve or reject it before " + until,
		Commands: []string{"enrich approvals", "enrich approve " + q.ID, "enrich deny " + q.ID + " --why REASON"},
		Action:   StepApprove, Target: q.ID,
	}
	byHand := []Step{SealStep(q.Cluster)}
	if q.Act != escalation.Seal {
		byHand = advise("If the attack continues, respond manually. The incident lists the steps", "enrich incident show "+q.Incident)
	}
	why := "rule " + q.Rule + " asks for it"
	if q.Deed != "" {
		why = q.Deed + " (rule " + q.Rule + ")"
	}
	by := named(q.By)
	if q.Why != "" {
		by += " (" + quoted(q.Why) + ")"
	}
	const stillIn = ". The attacker may still have access"
	switch {
	case q.State == ApprovalApproved:
		return account{did: by + " approved the request to " + act, why: why, next: advise("Wait for the result")}
	case q.State == ApprovalDenied:
		return account{did: by + " rejected the request to " + act + stillIn, why: why, next: byHand}
	case q.State == ApprovalLapsed:
		return account{did: "The request to " + act + " expired at " + until + " without enough approvals" + stillIn, why: why, next: byHand}
	case len(q.Answers) > 0:
		did := fmt.Sprintf("%s approved the request to %s. It has %d of %d approvals", by, act, len(q.Answers), q.Needed)
		return account{did: did, why: why, next: []Step{answer.If("As another approver")}}
	}
	a := account{lead: "Approval needed to " + act + ". Until then, the attacker may still have access", why: why, next: []Step{answer}}
	if q.Made > 0 {
		a.lead += ". " + MadeText(q.Made)
	}
	if q.Unread {
		a.lead += ". " + UnreadAlerts
	}
	switch {
	case q.Instead == "":
	case q.Act == escalation.Revoke:
		a.did = fmt.Sprintf("This replaces approval %s, because more tokens would now be revoked", q.Instead)
	default:
		a.did = fmt.Sprintf("This replaces approval %s, because the configuration of the cluster has changed", q.Instead)
	}
	return a
}

// named is the name of a user of the manager, as its administrator has chosen it.
func named(user string) string { return display.Clip(display.Visible(user), maxShown) }

// Halted makes the event about somebody who has stopped all responses, or lets them go out again.
func Halted(halted bool, by, why string, at time.Time) Event {
	kind, a := KindHalted, account{
		did: named(by) + " halted all responses of custom-vault",
		why: "nothing is revoked, disabled or sealed until an operator resumes them",
		next: []Step{{Text: "If this was not expected, resume them on the Wazuh manager", Commands: []string{"enrich resume"},
			Action: StepResume}},
	}
	if !halted {
		kind, a = KindResumed, account{did: named(by) + " resumed the responses of custom-vault", next: noAction}
	}
	if why = strings.TrimSpace(why); why != "" {
		a.did += ". Reason: " + quoted(why)
	}
	e := Event{V: Version, Kind: kind, ID: IDOf(kind, by, stamp(at))}
	e.describe(a)
	return e
}
