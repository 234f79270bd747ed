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

// UnreadAlerts warns whoever is asked while the daemon reads a backlog.
const UnreadAlerts = "custom-vault has not read all newer alerts yet: somebody may have sealed and unsealed Vault since"

// MadeText tells whoever is asked how many other tokens an act would end. They may be a broker's, made for others.
func MadeText(made int) string {
	return "That also ends what the audit log shows as made with it: " + display.Count(made, "token")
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
	answer := fmt.Sprintf("answer before %s. On the Wazuh manager, this shows what exactly would happen: `enrich approvals`. Then run `enrich approve %s` or `enrich deny %[2]s --why REASON`", until, q.ID)
	byHand := "if the attack goes on, " + sealByHand
	if q.Act != escalation.Seal {
		byHand = "if the attack goes on, do it by hand: this shows how: `enrich incident show " + q.Incident + "`"
	}
	why := "rule " + q.Rule + " asks for it"
	if q.Deed != "" {
		why = q.Deed + " (rule " + q.Rule + ")"
	}
	by := named(q.By)
	if q.Why != "" {
		by += " (" + quoted(q.Why) + ")"
	}
	switch {
	case q.State == ApprovalApproved:
		return account{did: by + " said yes: custom-vault may " + act, why: why, next: "wait for the event that says how it ended"}
	case q.State == ApprovalDenied:
		return account{did: by + " said no: custom-vault must not " + act + ". The attacker may still have access", why: why, next: byHand}
	case q.State == ApprovalLapsed:
		return account{did: fmt.Sprintf("Not enough people said yes before %s, so custom-vault does not %s. The attacker may still have access", until, act), why: why, next: byHand}
	case len(q.Answers) > 0:
		return account{did: fmt.Sprintf("%s said yes: custom-vault may %s. It needs a yes from %d people, and has %d", by, act, q.Needed, len(q.Answers)), why: why, next: "as somebody else, " + answer}
	}
	a := account{
		lead: fmt.Sprintf("custom-vault asks a person whether to %s. Until somebody approves it, the attacker may still have access", act),
		why:  why, next: answer,
	}
	if q.Made > 0 {
		a.lead += ". " + MadeText(q.Made)
	}
	if q.Unread {
		a.lead += ". " + UnreadAlerts
	}
	switch {
	case q.Instead == "":
	case q.Act == escalation.Revoke:
		a.did = fmt.Sprintf("This replaces approval %s, because more tokens would end now", q.Instead)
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
		did:  named(by) + " stopped all responses of custom-vault",
		why:  "custom-vault seals no Vault until somebody allows responses again",
		next: "if nobody can explain this, allow responses again: run this on the Wazuh manager: `enrich resume`",
	}
	if !halted {
		kind, a = KindResumed, account{did: named(by) + " allowed responses of custom-vault again", next: "nothing, if it was meant to happen"}
	}
	if why = strings.TrimSpace(why); why != "" {
		a.did += ", for this reason: " + quoted(why)
	}
	e := Event{V: Version, Kind: kind, ID: IDOf(kind, by, stamp(at))}
	e.describe(a)
	return e
}
