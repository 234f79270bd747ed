package view

import (
	"fmt"
	"io"
	"slices"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/response"
)

// Preview is what an order would lead to.
type Preview struct{ response.Preview }

// Write tells it to a person.
func (p Preview) Write(w io.Writer, _ time.Time) error {
	var s display.Sheet
	s.Say("would", fmt.Sprintf("%s Vault cluster %s", p.Action, p.Cluster))
	for _, node := range p.Nodes {
		if node.Ways() == "" {
			s.Say("", node.Name+": no agent to receive the command")
		} else {
			s.Say("", fmt.Sprintf("%s: by %s", node.Name, node.Ways()))
		}
	}
	if p.Held != "" {
		s.Say("held", p.Held)
	}
	return s.Write(w)
}

// ExitCode is Held where nothing would be done.
func (p Preview) ExitCode() int {
	if p.Held != "" {
		return exit.Held
	}
	return exit.Done
}

// Checked is what an order would lead to, and whether all that it needs is there.
type Checked struct {
	Preview
	Conditions []service.Condition `json:"conditions"`
}

// Write tells it to a person.
func (c Checked) Write(w io.Writer, now time.Time) error {
	if err := c.Preview.Write(w, now); err != nil {
		return err
	}
	var s display.Sheet
	for _, condition := range c.Conditions {
		name := "ready"
		if !condition.Met {
			name = "NOT READY"
		}
		s.Say(name, condition.About+": "+condition.Found)
	}
	return s.Write(w)
}

// ExitCode is Held where nothing would be done, and Unproved where not all of it could be.
func (c Checked) ExitCode() int {
	if code := c.Preview.ExitCode(); code != exit.Done {
		return code
	}
	if slices.ContainsFunc(c.Conditions, func(c service.Condition) bool { return !c.Met }) {
		return exit.Unproved
	}
	return exit.Done
}

// Ordered is how a response stands that a person has ordered.
type Ordered struct{ response.Standing }

// Write tells a person how it ended, and what is left to do.
func (o Ordered) Write(w io.Writer, _ time.Time) error {
	var s display.Sheet
	took := (time.Duration(o.TookMS) * time.Millisecond).String()
	switch {
	case o.Action == escalation.Drill && o.State != response.StandingHeld:
		s.Say("drill", o.drilled(took))
	case o.State == response.PlanClosed:
		s.Say("done", fmt.Sprintf("%s, in %s (plan %s)", o.Act, took, o.Plan))
	case o.State == response.PlanFound:
		s.Say("done", fmt.Sprintf("nothing was left to do: Vault cluster %s was sealed before (plan %s)", o.Cluster, o.Plan))
	case o.State == response.StandingHeld:
		s.Say("held", fmt.Sprintf("custom-vault does not %s: %s", o.Act, o.Reason))
	default:
		s.Say(o.State, fmt.Sprintf("custom-vault FAILED to %s: %s (plan %s)", o.Act, o.Reason, o.Plan))
	}
	for _, node := range o.Nodes {
		s.Say("", node.String())
	}
	if o.Unstored {
		s.Say("store", "it cannot be written, so Wazuh and the ledger learn of this when the daemon runs on a store that works. "+
			"Note what you did, and for how long: if the disk is full, the daemon forgets it when it ends")
	}
	if o.ExitCode() == exit.Unproved || o.ExitCode() == exit.Failed {
		s.Say("next", response.ByHand(o.Action))
	}
	return s.Write(w)
}

// drilled says how many nodes would have sealed.
func (o Ordered) drilled(took string) string {
	ready := 0
	for _, node := range o.Nodes {
		if node.State == response.NodeReady {
			ready++
		}
	}
	return fmt.Sprintf("%d of %s of Vault cluster %s would have sealed, %s (plan %s)", ready, display.Count(len(o.Nodes), "node"),
		o.Cluster, took, o.Plan)
}

// ExitCode tells scripts how it ended.
func (o Ordered) ExitCode() int {
	switch o.State {
	case response.PlanClosed, response.PlanFound:
		return exit.Done
	case response.StandingHeld, response.PlanCancelled:
		return exit.Held
	case response.PlanPartly:
		return exit.Unproved
	}
	return exit.Failed
}

// Said is what an action has done, in a sentence.
type Said service.Said

// Write tells it to a person.
func (s Said) Write(w io.Writer, _ time.Time) error {
	_, err := fmt.Fprintln(w, s.Text)
	return err
}
