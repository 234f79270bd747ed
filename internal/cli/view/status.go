package view

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
)

// Status is how the running daemon stands.
type Status service.Status

// ExitCode is Failed where something is wrong.
func (s Status) ExitCode() int {
	if s.Healthy {
		return exit.Done
	}
	return exit.Failed
}

// Write tells a person how the daemon is, what is wrong first.
func (s Status) Write(w io.Writer, now time.Time) error {
	var out strings.Builder
	colour := map[string]string{"healthy": terminal.Green, string(catalog.Error): terminal.Red, string(catalog.Warning): terminal.Yellow}
	say := func(name, format string, args ...any) {
		label := fmt.Sprintf("%-10s", name)
		if colour[name] != "" {
			label = terminal.ColoursOf(w).Paint(colour[name], label)
		}
		fmt.Fprintf(&out, "%s %s\n", label, display.Visible(fmt.Sprintf(format, args...)))
	}
	if s.Healthy {
		say("healthy", "nothing is wrong")
	}
	for _, f := range s.Faults {
		say(string(f.Severity), "%s (%s, for %s)", f.Text, f.Code, now.Sub(f.Since).Round(time.Second))
		say("", "→ %s", f.Do)
		if f.Run != "" {
			say("", "$ %s", f.Run)
		}
	}
	say("daemon", "%s, process %d, up %s, configuration %s", s.Version, s.PID, now.Sub(s.Started).Round(time.Second), s.Config)
	for _, m := range s.Managers {
		say("manager", "%s", managerText(m, m.Name == s.Manager, now))
	}
	halted := ""
	if s.Halted {
		halted = ", halted"
	}
	if s.Modes.Seal != "" { // an older daemon does not send them
		say("modes", "%s", s.Modes)
	}
	say("sealing", "%s%s; responses: %d waiting, %d running", s.Seal, halted, s.Responses.Waiting, s.Responses.Running)
	for _, source := range s.Sources {
		say(source.Name, "%s to read", display.Count(source.Unread, "byte"))
	}
	for _, line := range auditStreamLines(s.AuditStream, now) {
		say("audit log", "%s", line)
	}
	say("events", "publishing %s; %d to send, %d sent and not yet in alerts.json", s.Publish, s.Outbox.Pending, s.Outbox.Sent)
	if b := s.Budget; b.PerDay > 0 {
		say("budget", "%d of %d notifications used today (UTC); %d held back", b.Used, b.PerDay, b.Held)
	}
	for _, c := range s.Clusters {
		if c.Sealed {
			say("vault", "cluster %s: it is sealed", c.Name)
			continue
		}
		say("vault", "cluster %s: %s; %s", c.Name, nodesText(c), tokenText(c, now))
	}
	for _, p := range s.Learning {
		say("learning", "%s", learningText(p))
	}
	for _, lack := range s.Coverage {
		say("coverage", "%s", lackHeadline(lack))
		say("", "%s", lack.Cost)
		say("", "→ %s", lack.Fix)
		say("", "$ %s", lack.Command)
	}
	say("store", "%.1f of %d MiB", float64(s.StoreBytes)/(1<<20), s.StoreMost>>20)
	_, err := io.WriteString(w, out.String())
	return err
}

func managerText(m service.Manager, this bool, now time.Time) string {
	about := slices.DeleteFunc([]string{map[bool]string{true: "this one"}[this], m.Role, m.Version}, func(word string) bool { return word == "" })
	text := fmt.Sprintf("%s (%s) ", m.Name, strings.Join(about, ", "))
	switch {
	case m.Silent:
		return text + "has been silent for " + now.Sub(m.Seen).Round(time.Second).String()
	case m.Leads:
		text += "leads"
	default:
		text += "follows; " + takeoverText(m.Takeover, now)
	}
	if text += "; " + display.Count(m.Unread, "byte") + " to hand over"; len(m.Differs) > 0 {
		text += "; differs in: " + strings.Join(m.Differs, ", ")
	}
	return text
}

func takeoverText(t *service.Takeover, now time.Time) string {
	switch {
	case t == nil:
		return "takeover not checked yet"
	case t.Ready:
		return fmt.Sprintf("ready to take over (checked %s ago)", max(0, now.Sub(t.Checked)).Round(time.Second))
	}
	return "NOT ready to take over (" + display.Line(strings.Join(t.Obstacles, "; "), 1000) + ")"
}

// nodesText says what came of the last call to each node.
func nodesText(c service.Cluster) string {
	because := strings.Join(c.Silent, ", ")
	switch {
	case !c.Asked:
		return fmt.Sprintf("the daemon has not asked it yet (%s)", display.Count(c.Nodes, "node"))
	case c.NodesSilent == 0:
		return fmt.Sprintf("it answers (%s)", display.Count(c.Nodes, "node"))
	case c.NodesSilent >= c.Nodes:
		return fmt.Sprintf("it does not answer (%s)", because)
	}
	return fmt.Sprintf("%d of %s do not answer (%s)", c.NodesSilent, display.Count(c.Nodes, "node"), because)
}

func tokenText(c service.Cluster, now time.Time) string {
	left := c.TokenExpires.Sub(now).Round(time.Second)
	switch {
	case !c.TokenTried:
		return "it has not said yet whether it accepts the daemon's token"
	case !c.TokenValid:
		return "it does not accept the daemon's token"
	case c.TokenExpires.IsZero():
		return "the daemon's token is valid, and has no known end"
	case left <= 0:
		return "the daemon's token has ended"
	case c.NodesSilent >= c.Nodes:
		return fmt.Sprintf("the daemon's token was valid at its last answer, and ends in %s", left)
	case c.Renewable:
		return fmt.Sprintf("the daemon's token is valid for %s, and the daemon renews it before that", left)
	}
	return fmt.Sprintf("the daemon's token is valid for %s, and cannot be renewed", left)
}
