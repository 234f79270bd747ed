package view

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/ledger"
)

// Incidents is a list of incidents.
type Incidents casefile.Listing

const incidentRow = "%-17s%-17s%-9s%-17s%s\n"

// Write lists incidents for a person.
func (l Incidents) Write(w io.Writer, _ time.Time) error {
	var p page
	if len(l.Incidents) > 0 {
		fmt.Fprintf(&p, incidentRow, "last alert (UTC)", "incident", "severity", "status", "title")
	}
	for _, n := range l.Incidents {
		title := n.Title
		if n.Assignee != "" {
			title += " (assigned to " + n.Assignee + ")"
		}
		fmt.Fprintf(&p, incidentRow, n.End.Format("2006-01-02 15:04"), display.Visible(n.ID), n.Severity, n.Status, display.Visible(title))
		if n.Found != "" {
			p.list(17, "", n.Found)
		}
	}
	switch {
	case len(l.Incidents) == 0 && l.Lesser == 0:
		fmt.Fprintln(&p, "no incident")
	case l.Lesser > 0:
		fmt.Fprintf(&p, "%s not shown; to list all, add --least watch\n", display.Count(l.Lesser, "incident"))
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// Alerts is all that is stored of the alerts of an incident.
type Alerts []casefile.StoredAlert

// Write writes a line of JSON for each.
func (r Alerts) Write(w io.Writer, _ time.Time) error {
	for i := range r {
		text, err := json.Marshal(r[i])
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(w, "%s\n", display.VisibleJSON(text)); err != nil {
			return err
		}
	}
	return nil
}

// Checklist is what people must revoke or replace.
type Checklist casefile.Checklist

func (c Checklist) open() (n int) {
	for _, item := range c.Items {
		if !item.Done {
			n++
		}
	}
	return n
}

// ExitCode is Unproved while an item is open. A release succeeds all the same: a sealed Vault can replace nothing.
func (c Checklist) ExitCode() int {
	if c.Released == "" && c.open() > 0 {
		return exit.Unproved
	}
	return exit.Done
}

// Write prints the list for a person.
func (c Checklist) Write(w io.Writer, _ time.Time) error {
	var s display.Sheet
	if c.Released != "" {
		s.Say("released", c.Released)
	}
	if c.Incident != "" {
		s.Say("incident", fmt.Sprintf("%s at Vault cluster %s: %d of %s open", c.Incident, c.Cluster, c.open(),
			display.Count(len(c.Items), "item")))
	}
	for _, item := range c.Items {
		line := "[ ] " + item.Do
		if item.Done {
			line = "[x] " + item.Do
		}
		if item.Proof != "" {
			line += " (" + item.Proof + ")"
		}
		s.Say(item.ID, line)
		if item.Rotation != nil {
			for _, note := range item.Rotation.Notes {
				s.Say("", "    "+note)
			}
		}
	}
	for _, note := range c.Notes {
		s.Say("note", note)
	}
	if c.open() > 0 {
		s.Say("next", "work from the top, before anybody else can reach Vault. This shows what is left: enrich incident rotate "+c.Incident)
		s.Say("", "tick off what custom-vault cannot see: enrich incident rotate "+c.Incident+" ITEM --why TEXT")
	}
	return s.Write(w)
}

// Certificate is the signed text that a cluster was closed.
type Certificate casefile.Certificate

// Write prints it as it was signed.
func (c Certificate) Write(w io.Writer, _ time.Time) error {
	_, err := io.WriteString(w, c.Text)
	return err
}

// WrittenTest is a test of rules that was made of an incident.
type WrittenTest struct{ *casefile.WrittenTest }

// Write says where it is, and how to run it.
func (t WrittenTest) Write(w io.Writer, _ time.Time) error {
	text := fmt.Sprintf("%s is written. To run it: enrich rules test %[1]s\n", display.Visible(t.Test))
	if t.Missing > 0 {
		text += display.Count(t.Missing, "alert") + " of the incident stand in none of the files, so the test may be wrong\n"
	}
	_, err := io.WriteString(w, text)
	return err
}

// LedgerRow writes a row of the ledger: as a line for a person, or as the JSON that is stored.
func LedgerRow(w io.Writer, row ledger.Row, asJSON bool) error {
	if !asJSON {
		return row.Write(w)
	}
	_, err := fmt.Fprintln(w, display.Visible(row.Entry))
	return err
}
