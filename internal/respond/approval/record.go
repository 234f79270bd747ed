package approval

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/respond/ledger"
)

// Entry is what the ledger says when the approval is kept as it is now: that people are asked, or what somebody has
// said.
func (a Approval) Entry(at time.Time) ledger.Entry {
	p := a.Proposal
	e := ledger.Entry{
		Kind: ledger.Asked, At: at, Act: a.ID, ID: fmt.Sprintf("%s %s %d", a.ID, a.State, len(a.Answers)), By: "rule " + p.Rule, Due: a.Deadline,
		Action: p.Action.String(), Cluster: p.Cluster, Incident: p.Incident, Subject: p.Subject, AlertID: p.AlertID, Alert: p.AlertKey,
		Happened: a.Trigger.Evidence.Recorded, Sums: map[string]string{"plan": p.Hash()},
		Text: fmt.Sprintf("Approval requested to %s: %s. Approvals needed: %d", p.Act(), cmp.Or(p.Deed, p.Name), a.Needed),
	}
	if a.AskedBy != nil {
		e.By = a.AskedBy.text()
	}
	if a.State == Waiting && len(a.Answers) == 0 {
		return e
	}
	e.Kind, e.By, e.Ends, e.Outcome = ledger.Answered, "", a.State != Waiting, string(a.State)
	e.Text = fmt.Sprintf("Approval to %s: %s", p.Act(), a.outcome())
	byAnswer := a.State == Waiting || a.State == Approved || a.State == Denied
	if n := len(a.Answers); n > 0 && byAnswer {
		last := a.Answers[n-1]
		e.By = last.By.text()
		said := "no"
		if last.Yes {
			said = "yes"
		}
		e.Text = fmt.Sprintf("custom-vault had asked whether to %s, and %s said %s", p.Act(), e.By, said)
		if last.Why != "" {
			e.Text += ": " + last.Why
		}
	}
	return e
}

func (p Person) text() string {
	if !p.Known {
		return p.Name + ", person unknown"
	}
	if p.Account != "" {
		return p.Name + " (account " + p.Account + ")"
	}
	if number := fmt.Sprint(p.UID); !strings.Contains(p.Name, number) { // or he is in no /etc/passwd, and called after it
		return p.Name + " (uid " + number + ")"
	}
	return p.Name
}
