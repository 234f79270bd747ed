package pages

import (
	"fmt"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

// Plan is what a person is told of an act. Title and Effects are signed.
type Plan struct {
	Title    string
	Effects  []string
	Because  []string
	Notes    []string
	Until    time.Time           // when the question ends; zero: it is none
	Impact   *service.SealImpact // nil: it is no seal
	Button   string
	Grave    bool
	NeedsWhy bool
	Why      string // a reason that the person has typed on the page before
}

// Seconds is how long the question lasts.
func (p Plan) Seconds() int { return int(time.Until(p.Until).Seconds()) }

// Confirmation is the page on which a person signs for an act.
type Confirmation struct {
	Plan
	Act        string
	Hidden     map[string]string
	Back       string
	HasPasskey bool
}

func (c Confirmation) head() head { return head{template: "confirm", Title: c.Title} }

// Effects says what will stop.
func Effects(act escalation.Action, nodes []response.ProposedNode) []string {
	switch act {
	case escalation.Revoke:
		return []string{"The token is revoked permanently, with its child tokens and leases", "Its owner can log in again"}
	case escalation.Disable:
		return []string{"Vault denies all its tokens and logins, including those of its owner", "This can be undone"}
	default:
		effects := []string{"No application can read a secret until the key holders unseal Vault"}
		for _, node := range nodes {
			effects = append(effects, "Node "+approval.NodeText(node))
		}
		return effects
	}
}

// question is an approval that waits, as a card shows it.
type question struct {
	approval.Approval
	Stops     string
	Progress  string
	MayAnswer bool
}

func questionOf(f Frame, a approval.Approval) question {
	return question{a, stops(a.Proposal), progress(a), f.May(access.Approving(a.Proposal.Action))}
}

func stops(p response.Proposal) string {
	switch p.Action {
	case escalation.Revoke:
		return "Revokes " + display.Count(p.Made+1, "token")
	case escalation.Disable:
		if p.Made == 0 {
			return "Blocks all its tokens and logins"
		}
		return "Blocks all its tokens and logins. It has created " + display.Count(p.Made, "token")
	default:
		return "Seals Vault on " + display.Count(len(p.Nodes), "node")
	}
}

func progress(a approval.Approval) string {
	if a.Needed == 1 {
		return ""
	}
	var names []string
	for _, answer := range a.Answers {
		names = append(names, answer.By.Name)
	}
	if len(names) == 0 {
		return fmt.Sprintf("Needs %d approvals", a.Needed)
	}
	return fmt.Sprintf("%d of %d approvals: %s", len(names), a.Needed, display.Words(names, 100))
}

// AnswerPlan is what a yes or a no to an approval would do.
func AnswerPlan(a approval.Approval, yes bool) Plan {
	asked := a.Proposal
	p := Plan{Title: "Approve: " + asked.Act(), Button: "Approve", Grave: true, Until: a.Deadline}
	p.Effects = append([]string{stops(asked)}, Effects(asked.Action, asked.Nodes)...)
	if !yes {
		p.Title, p.Button, p.Grave, p.NeedsWhy = "Reject: "+asked.Act(), "Reject", false, true
		p.Effects = []string{"The response is not carried out, and the request ends for all approvers"}
	}
	if asked.Deed != "" {
		p.Because = []string{asked.Deed}
	}
	p.Because = append(p.Because, asked.Reasons...)
	if text := progress(a); text != "" {
		p.Notes = append(p.Notes, text)
	}
	if a.Unread {
		p.Notes = append(p.Notes, capital(event.UnreadAlerts))
	}
	return p
}

// Answered says what an answer has done.
func Answered(a approval.Approval) string {
	switch a.State {
	case approval.Approved:
		return "approved: the response starts after a last check of the guards"
	case approval.Denied:
		return "rejected: the response is not carried out"
	default:
		return progress(a)
	}
}

// Response follows an order.
type Response struct{ response.Standing }

func (r Response) head() head { return head{template: "response", Title: capital(r.Act), Live: true} }
