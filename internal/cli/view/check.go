package view

import (
	"fmt"
	"io"
	"strings"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
)

// checkWidth is how many columns a text takes at most.
const checkWidth = 100

// Check is what enrich check has found.
type Check probe.Report

// Write tells a person what was found: the cause, the command that mends it, and below it what follows from it.
func (r Check) Write(w io.Writer) error {
	out := &checkPage{colours: terminal.ColoursOf(w)}
	for _, chain := range r.Faults {
		out.chain(chain)
	}
	for _, u := range r.Unseen {
		out.lines("not seen  ", "          ", u.Thing+": "+u.Why)
	}
	for _, s := range r.Skipped {
		out.lines("skipped   ", "          ", s.Thing+": "+s.Why)
	}
	for _, trip := range r.Trips {
		text := fmt.Sprintf("a request to Vault cluster %s was in alerts.json after %.1f s", trip.Cluster, float64(trip.RequestMS)/1000)
		if trip.EventMS > 0 {
			text += fmt.Sprintf(", an event after %.1f s", float64(trip.EventMS)/1000)
		}
		out.lines("chain     ", "          ", text)
	}
	for _, lack := range r.Coverage {
		out.lack(lack)
	}
	out.verdict(r)
	_, err := io.WriteString(w, out.String())
	return err
}

type checkPage struct {
	strings.Builder
	colours terminal.Colours
}

var colourOf = map[catalog.Severity]string{catalog.Error: terminal.Red, catalog.Warning: terminal.Yellow}

func (p *checkPage) severity(s catalog.Severity) string {
	text := fmt.Sprintf("%-10s", s)
	if colourOf[s] == "" {
		return text
	}
	return p.colours.Paint(colourOf[s], text)
}

// lines writes a text that may have several lines, each broken where it is too long.
func (p *checkPage) lines(first, indent, text string) {
	for line := range strings.Lines(text) {
		for _, part := range display.Wrap(display.Visible(strings.TrimRight(line, "\n")), checkWidth-len(indent)) {
			fmt.Fprintf(p, "%s%s\n", first, part)
			first = indent
		}
	}
}

func (p *checkPage) chain(c health.Chain) {
	const indent = "          "
	p.lines(p.severity(c.Severity), indent, fmt.Sprintf("%s (%s)", c.Text, c.Code))
	if c.Looked != "" && !strings.Contains(c.Text, c.Looked) {
		p.lines("  in      ", indent, c.Looked)
	}
	p.lines("  why     ", indent, c.Why)
	p.lines("  do      ", indent, c.Do)
	if c.Run != "" {
		fmt.Fprintf(p, "  run     %s\n", display.Visible(c.Run)) // in one line, to be copied
	}
	fmt.Fprintf(p, "  more    %s\n", c.Read)
	p.follows(c.Follows, "  ")
	p.WriteString("\n")
}

func (p *checkPage) lack(l coverage.Lack) {
	const indent = "          "
	p.lines("coverage  ", indent, lackHeadline(l))
	p.lines("  cost    ", indent, l.Cost)
	p.lines("  fix     ", indent, l.Fix)
	fmt.Fprintf(p, "          %s\n", display.Visible("$ "+l.Command)) // in one line, to be copied
}

// follows names what will be over when the cause is.
func (p *checkPage) follows(chains []health.Chain, indent string) {
	for _, c := range chains {
		p.lines(indent+"└ ", indent+"  ", fmt.Sprintf("%s: %s (%s)", c.Severity, c.Text, c.Code))
		p.follows(c.Follows, indent+"  ")
	}
}

func (p *checkPage) verdict(r Check) {
	things := fmt.Sprintf("%s looked at in %.1f s", display.Count(r.Things, "thing"), float64(r.TookMS)/1000)
	if r.Healthy && len(r.Unseen) > 0 {
		fmt.Fprintf(p, "%s no check failed, but some could not run; %s\n", p.colours.Paint(terminal.Yellow, "unsure   "),
			things)
		return
	}
	if r.Healthy {
		fmt.Fprintf(p, "%s nothing is wrong; %s\n", p.colours.Paint(terminal.Green, "healthy  "), things)
		return
	}
	errors, warnings := r.count(catalog.Error), r.count(catalog.Warning)
	fmt.Fprintf(p, "%s, %s; %s\nStart at the top: a problem marked └ follows from the one above it. Then run enrich check again.\n",
		display.Count(errors, "error"), display.Count(warnings, "warning"), things)
}

func (r Check) count(severity catalog.Severity) (n int) {
	var walk func([]health.Chain)
	walk = func(chains []health.Chain) {
		for _, c := range chains {
			if c.Severity == severity {
				n++
			}
			walk(c.Follows)
		}
	}
	walk(r.Faults)
	return n
}

// Verdict is the exit code: that of a failure for a fault, and another one where not everything could be looked at.
func (r Check) Verdict() error {
	switch {
	case !r.Healthy:
		return &exit.Error{Code: exit.Failed}
	case len(r.Unseen) > 0:
		return &exit.Error{Code: exit.Unproved}
	}
	return nil
}
