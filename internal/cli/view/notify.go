package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
)

// Destinations are those in notify.
type Destinations []service.Destination

// Write tells a person how the destinations are.
func (all Destinations) Write(w io.Writer, now time.Time) error {
	var out strings.Builder
	if len(all) == 0 {
		out.WriteString("the configuration names no destination in notify\n")
	}
	ago := func(at time.Time) string {
		if at.IsZero() {
			return "never since the daemon started"
		}
		return display.Age(now.Sub(at)) + " ago"
	}
	for _, d := range all {
		state := terminal.ColoursOf(w).Paint(terminal.Green, "ready")
		if d.Away {
			state = terminal.ColoursOf(w).Paint(terminal.Red, "takes nothing")
		}
		fmt.Fprintf(&out, "%s (%s): %s\n  waiting: %s", d.Name, d.Kind, state, display.Count(d.Waiting, "event"))
		if !d.Oldest.IsZero() {
			fmt.Fprintf(&out, ", the oldest for %s", display.Age(now.Sub(d.Oldest)))
		}
		fmt.Fprintf(&out, "; given up: %d\n  last success: %s\n", d.GivenUp, ago(d.LastSuccess))
		if d.LastError != "" {
			fmt.Fprintf(&out, "  last error: %s: %s\n", ago(d.LastFailure), display.Visible(d.LastError))
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// Sample is what a destination has answered to a sample.
type Sample service.Sample

// Write tells a person what the destination has answered.
func (s Sample) Write(w io.Writer, _ time.Time) error {
	says := "has taken the sample"
	if !s.Taken {
		says = "has not taken the sample (" + s.Outcome + ")"
	}
	_, err := fmt.Fprintf(w, "%s %s after %d ms: %s\n", s.Name, says, s.TookMS, display.Visible(s.Answer))
	return err
}

// ExitCode is exit.Failed where the destination has not taken the sample.
func (s Sample) ExitCode() int {
	if s.Taken {
		return exit.Done
	}
	return exit.Failed
}

// Silences are those that are not over.
type Silences []escalation.Silence

// Write tells a person what is silenced.
func (all Silences) Write(w io.Writer, _ time.Time) error {
	var out strings.Builder
	if len(all) == 0 {
		out.WriteString("nothing is silenced\n")
	}
	for _, s := range all {
		fmt.Fprintf(&out, "%s  %s\n  %s\n", s.ID, display.Visible(s.About()), display.Visible(s.String()))
	}
	_, err := io.WriteString(w, out.String())
	return err
}
