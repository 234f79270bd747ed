package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/approval"
)

// Approvals are those that wait.
type Approvals []approval.Approval

// Write tells a person what waits for an answer, and what exactly would happen.
func (waiting Approvals) Write(w io.Writer, now time.Time) error {
	if len(waiting) == 0 {
		_, err := fmt.Fprintln(w, "no approvals are pending")
		return err
	}
	for i, a := range waiting {
		if i > 0 {
			if _, err := fmt.Fprintln(w); err != nil {
				return err
			}
		}
		if err := approvalSheet(a, now).Write(w); err != nil {
			return err
		}
	}
	return nil
}

// effects are what acts mean for everybody.
var effects = map[escalation.Action]string{
	escalation.Revoke:  "with all tokens and leases that were made with it",
	escalation.Disable: "Vault denies all its tokens and logins meanwhile",
	escalation.Seal:    "no application gets a secret until the key holders unseal Vault",
}

func approvalSheet(a approval.Approval, now time.Time) display.Sheet {
	p := a.Proposal
	var s display.Sheet
	s.Say("approval", fmt.Sprintf("%s, until %s (%s left)", a.ID, a.Deadline.UTC().Format("15:04:05 UTC"), max(a.Deadline.Sub(now),
		0).Round(time.Second)))
	s.Say("would", fmt.Sprintf("%s: %s", p.Act(), effects[p.Action]))
	if p.Made > 0 {
		s.Say("", event.MadeText(p.Made))
	}
	for _, node := range p.Nodes {
		s.Say("", approval.NodeText(node))
	}
	because := p.Deed
	if because == "" {
		because = "of " + p.Name
	}
	s.Say("because", display.Clip(because, 400))
	for _, reason := range p.Reasons {
		s.Say("", reason)
	}
	s.Say("rule", p.Rule)
	for _, line := range p.Evidence {
		s.Say("look at", line)
	}
	s.Say("alert", fmt.Sprintf("%s (this shows it: enrich explain %[1]s)", p.AlertID))
	if p.Incident != "" {
		s.Say("incident", p.Incident)
	}
	if a.Needed > 1 {
		var names []string
		for _, answer := range a.Answers {
			names = append(names, answer.By.Name)
		}
		s.Say("approved", fmt.Sprintf("by %d of %d people%s", len(names), a.Needed, listed(names)))
	}
	if a.Unread {
		s.Say("caution", event.UnreadAlerts)
	}
	s.Say("answer", "enrich approve "+a.ID)
	s.Say("", "enrich deny "+a.ID+" --why REASON")
	return s
}

func listed(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return ": " + strings.Join(names, ", ")
}

// Answered is an approval that has just got an answer.
type Answered approval.Approval

// Write tells a person what the answer has done.
func (a Answered) Write(w io.Writer, _ time.Time) error {
	_, err := fmt.Fprintln(w, a.said())
	return err
}

func (a Answered) said() string {
	switch a.State {
	case approval.Approved:
		return fmt.Sprintf("approved: custom-vault checks the guards again, and then begins to %s. An event reports the result",
			a.Proposal.Act())
	case approval.Denied:
		return "rejected: custom-vault does nothing"
	default:
		return fmt.Sprintf("recorded: %d of %d approvals. Expires at %s", len(a.Answers), a.Needed,
			a.Deadline.UTC().Format("15:04:05 UTC"))
	}
}
