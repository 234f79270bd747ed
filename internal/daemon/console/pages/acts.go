package pages

import (
	"fmt"
	"time"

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
	Until    time.Time // when the question ends; zero: it is none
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
		return []string{"The token ends for good, and so do its child tokens and leases", "Its owner can log in again"}
	case escalation.Disable:
		return []string{"Vault refuses all its tokens and logins, also those of its rightful owner", "This can be undone"}
	default:
		effects := []string{"No application gets a secret until the holders of the keys unseal Vault"}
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
		if p.Made == 0 {
			return "1 token stops"
		}
		return fmt.Sprintf("%d tokens stop: this one, and %d made with it", p.Made+1, p.Made)
	case escalation.Disable:
		if p.Made == 0 {
			return "All its tokens and logins stop"
		}
		return "All its tokens and logins stop. It has made " + display.Count(p.Made, "token")
	default:
		return "All of Vault stops, on " + display.Count(len(p.Nodes), "node")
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
		return fmt.Sprintf("It takes %d people", a.Needed)
	}
	return fmt.Sprintf("%d of %d people have approved: %s", len(names), a.Needed, display.Words(names, 100))
}

// AnswerPlan is what a yes or a no to an approval would do.
func AnswerPlan(a approval.Approval, yes bool) Plan {
	asked := a.Proposal
	p := Plan{Title: "Approve: " + asked.Act(), Button: "Approve", Grave: true, Until: a.Deadline}
	p.Effects = append([]string{stops(asked)}, Effects(asked.Action, asked.Nodes)...)
	if !yes {
		p.Title, p.Button, p.Grave, p.NeedsWhy = "Refuse: "+asked.Act(), "Refuse", false, true
		p.Effects = []string{"Nothing is stopped, and the question ends for everybody"}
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
		return "approved: custom-vault checks its guards once more, and begins"
	case approval.Denied:
		return "refused: custom-vault does nothing"
	default:
		return progress(a)
	}
}

// Response follows an order.
type Response struct{ response.Standing }

func (r Response) head() head { return head{template: "response", Title: capital(r.Act), Live: true} }
