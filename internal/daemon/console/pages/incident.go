package pages

import (
	"slices"
	"strconv"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/approval"
)

// Incident lays out the view of one incident.
type Incident struct {
	service.Case
	AskedVault bool   // about the checklist, which must not be repeated every few seconds
	Dashboard  string // address of Wazuh's dashboard; empty: none is configured
	Wazuh5     bool
}

func (n Incident) head() head {
	v := n.View
	return head{template: "incident", Title: v.Title, Tab: "incidents", Live: !n.AskedVault, Incident: &incidentAttributes{
		Status: string(v.Status), Severity: v.Severity.String(),
		Requests: strconv.Itoa(v.Totals.Requests), SecretsRead: strconv.Itoa(v.Totals.SecretsRead),
	}}
}

// incidentAttributes are the data attributes of the main element.
type incidentAttributes struct{ Status, Severity, Requests, SecretsRead string }

// step is a next step. Where the reader can take it in the console, it has buttons in place of commands.
type step struct {
	event.Step
	Buttons  []button
	Question *question // the pending approval that the step is about
}

type button struct{ Text, Href string }

// Steps returns the view's next steps for a reader.
func (n Incident) Steps(reader Frame) []step {
	steps := make([]step, len(n.View.Next))
	for i, next := range n.View.Next {
		s := step{Step: next}
		pending := slices.IndexFunc(n.Approvals, func(a approval.Approval) bool { return a.ID == next.Target })
		b, right := n.buttonFor(next)
		switch {
		case next.Action == event.StepApprove && pending >= 0:
			s.Question = new(questionOf(reader, n.Approvals[pending]))
			s.Commands = nil
		case b.Href != "" && reader.May(right):
			s.Buttons = []button{b}
			s.Commands = nil
			if next.Action == event.StepClose {
				s.Note = "" // it explains the command's placeholder
			}
		}
		steps[i] = s
	}
	return steps
}

// buttonFor returns the zero button for a step that the console cannot carry out.
func (n Incident) buttonFor(s event.Step) (button, access.Right) {
	if s.Target == "" && s.Action != event.StepResume {
		return button{}, ""
	}
	switch s.Action {
	case event.StepRevoke:
		return button{"Revoke the token…", link("/act/revoke", "cluster", n.Cluster, "of", s.Target)}, access.Ordering(escalation.Revoke)
	case event.StepDisable:
		return button{"Disable the identity…", link("/act/revoke", "cluster", n.Cluster, "of", s.Target)}, access.Ordering(escalation.Disable)
	case event.StepSeal:
		return button{"Seal Vault…", link("/act/seal", "cluster", s.Target)}, access.Seal
	case event.StepUndo:
		return button{"Enable the identity…", link("/act/undo", "of", s.Target)}, access.Revoke
	case event.StepResume:
		return button{"Resume responses…", "/act/resume"}, access.Resume
	case event.StepClose:
		return button{"Close the incident…", "/incidents/" + n.ID + "/close"}, access.Close
	case event.StepRotate:
		if len(n.Checklist.Items) > 0 {
			return button{"Open the checklist", "#rotate"}, access.Read
		}
	case event.StepApprove, event.StepBlock, event.StepInvestigate, event.StepRepair:
	}
	return button{}, ""
}

// moments is a timeline whose middle is folded away if it is long.
type moments struct{ Begin, Middle, End []casefile.Moment }

// Moments keeps the first and the last ones in sight.
func (n Incident) Moments() moments {
	const edge = 8
	if all := n.Timeline; len(all) > 3*edge {
		return moments{all[:edge], all[edge : len(all)-edge], all[len(all)-edge:]}
	}
	return moments{Begin: n.Timeline}
}

// Ticked counts the checklist's items that are done.
func (n Incident) Ticked() (done int) {
	for _, item := range n.Checklist.Items {
		if item.Done {
			done++
		}
	}
	return done
}

// Closing asks for a verdict.
type Closing struct{ service.Case }

func (Closing) head() head {
	return head{template: "close", Title: "Close the incident", Tab: "incidents"}
}
