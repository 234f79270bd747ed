package view

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
)

// Scan is what a scan has found.
type Scan struct{ scan.Report }

// How much of a scan a terminal gets; JSON has all.
const (
	maxIncidentsShown = 20
	maxActorsShown    = 5
)

// WriteText tells a person what a scan has found.
func (s Scan) WriteText(w io.Writer) error {
	p := &page{colours: terminal.ColoursOf(w)}
	fmt.Fprintln(p, p.colours.Paint(terminal.Bold, s.Headline()))
	p.list(0, "", s.Span())
	for _, n := range s.incidents(maxIncidentsShown) {
		p.line("")
		p.say(n.Action.String(), display.Word(n.Actor, maxText))
		p.list(indent, "", display.Visible(n.When))
		for _, step := range n.Steps {
			p.list(indent, step.At+" ", display.Visible(step.Text))
			if step.Source != "" {
				p.list(indent+len(step.At)+1, "", display.Visible("("+step.Source+")"))
			}
		}
		for _, aside := range n.Asides {
			p.list(indent, "", display.Visible(aside))
		}
	}
	if more := len(s.Incidents) - maxIncidentsShown; more > 0 {
		p.line("")
		p.line("and %s: --html and --json have them", display.Count(more, "lesser incident"))
	}
	if watched := s.watched(maxActorsShown); len(watched.List) > 0 {
		p.line("")
		p.say(watched.Name, watched.Text)
		for _, item := range watched.List {
			p.list(indent, "- ", display.Visible(item))
		}
	}
	for _, lack := range s.Coverage {
		p.line("")
		p.say("coverage", display.Visible(lackHeadline(lack)))
		p.list(indent, "", lack.Cost)
		p.list(indent, "", lack.Fix)
		p.line("%*s$ %s", indent, "", lack.Command) // in one line, to be copied
	}
	for _, f := range s.overview(maxActorsShown) {
		p.line("")
		p.say(f.Name, display.Visible(f.Text))
		for _, item := range f.List {
			p.list(indent, "- ", display.Visible(item))
		}
	}
	for i, note := range s.Notes() {
		if i == 0 {
			p.line("")
		}
		p.line("%s", note)
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// Headline counts the incidents.
func (s Scan) Headline() string {
	acts := 0
	for _, n := range s.Incidents {
		if n.Action > escalation.Notify {
			acts++
		}
	}
	text := fmt.Sprintf("%s; in %d an armed daemon would have acted", display.Count(len(s.Incidents), "incident"), acts)
	switch {
	case len(s.Incidents) == 0 && coverage.Has(s.Coverage, coverage.History):
		text = "The log is too short to judge"
		if s.AllWatched > 0 {
			text += "; " + display.Count(s.AllWatched, "activity") + " to review"
		}
	case len(s.Incidents) == 0 && len(s.Coverage) > 0:
		text = "The log cannot be judged in full: " + s.lackTitles()
	case len(s.Incidents) == 0:
		text = "No rule found an incident"
	case acts == 0:
		text = display.Count(len(s.Incidents), "incident") + "; an armed daemon would only have told people"
	}
	if len(s.Incidents) > 0 && len(s.Coverage) > 0 {
		text += ". There may be more: " + s.lackTitles()
	}
	if s.Unreadable > 0 {
		text += ". Not everything could be read"
	}
	return text
}

// watched lists the largest activities that would not have paged.
func (s Scan) watched(most int) fact {
	f := fact{Name: "watched", Text: display.Count(s.AllWatched, "activity") + " that would not have paged, the largest first"}
	if coverage.Has(s.Coverage, coverage.History) {
		f.Text += ". The log is too short to learn from, so it is ranked within itself"
	}
	for _, w := range s.Watched[:min(len(s.Watched), most)] {
		f.List = append(f.List, fmt.Sprintf("%s at %s, from %s: %s (rule %s), and %s from then on", display.Word(w.Actor, maxText),
			w.From.Format(dayAndMinute), display.Word(w.Address, maxText), strings.Join(w.Reasons, "; "), w.Rule,
			display.Count(w.Requests, "request")))
	}
	return f
}

func (s Scan) lackTitles() string {
	var titles []string
	for _, lack := range s.Coverage {
		titles = append(titles, lack.Title())
	}
	return strings.Join(slices.Compact(titles), ", ")
}

// Span says what was scanned.
func (s Scan) Span() string {
	return fmt.Sprintf("%s from %s to %s UTC", display.Count(s.Records, "record"), s.From.Format(dayAndMinute), s.To.Format(dayAndMinute))
}

// overview has at most so many entries in each list of actors.
func (s Scan) overview(most int) []fact {
	o := s.Overview
	who := fact{Name: "who", Text: fmt.Sprintf("%s; %s, of which %d were refused", display.Count(o.Identities, "identity"),
		display.Count(o.Requests, "request"), o.Refused)}
	for _, k := range o.Kinds {
		who.List = append(who.List, fmt.Sprintf("%s: %d, with %s", kindName(k.Kind), k.Identities, display.Count(k.Requests, "request")))
	}
	actors := func(name, text, none string, all []scan.Actor, more func(scan.Actor) string) fact {
		f := fact{Name: name, Text: none}
		for _, a := range all[:min(len(all), most)] {
			f.Text, f.List = text, append(f.List, display.Word(a.Name, maxText)+": "+more(a))
		}
		return f
	}
	wide := fact{Name: "rights", Text: "no policy is seen to be far wider than its use"}
	if !o.Judged {
		wide.Text = "this log does not show how policies are used"
	}
	for _, r := range o.Wide[:min(len(o.Wide), most)] {
		wide.Text, wide.List = "policies that are far wider than their use", append(wide.List, rightText(r))
	}
	return []fact{
		who,
		actors("root", display.Count(o.RootTokens, "root token")+" in use", "no root token was used", o.Root, func(a scan.Actor) string {
			return fmt.Sprintf("%s from %s to %s, the last from %s (accessor %s)", display.Count(a.Requests, "request"),
				a.First.Format(dayAndMinute), a.Last.Format(dayAndMinute), display.Word(a.Address, maxText), display.Word(a.Accessor, maxText))
		}),
		actors("busiest", "identities with the most requests", "nobody", o.Busiest, func(a scan.Actor) string {
			return fmt.Sprintf("%d (%s)", a.Requests, kindName(a.Kind))
		}),
		actors("refused", "who was refused most often", "nobody was refused", o.MostDenied, func(a scan.Actor) string {
			return fmt.Sprintf("%d of %s", a.Refused, display.Count(a.Requests, "request"))
		}),
		wide,
	}
}

func kindName(kind string) string {
	if kind == "unknown" {
		return "login not in the log"
	}
	return display.Word(kind, maxText)
}

func rightText(r scan.Right) string {
	name, policy := display.Word(r.Name, maxText), display.Word(r.Policy, maxText)
	if r.Allows == 0 {
		return fmt.Sprintf("%s holds %s, and no request needed it", name, policy)
	}
	return fmt.Sprintf("%s read %s by %s, which allows at least %d", name, display.Count(r.Used, "secret"), policy, r.Allows)
}

// Notes say what the result leaves out.
func (s Scan) Notes() (notes []string) {
	notes = faultLines(s.Faults, s.Unreadable)
	for _, left := range []struct {
		n    int
		text string
	}{
		{s.Omitted, "decisions that are not listed, because there are too many incidents: %d"},
		{s.Disordered, "lines that could not be put in order: %d"},
		{s.TimedOut, "patterns that took too long for a record, and counted as no match: %d"},
		{s.Overview.Uncounted, "records of identities that the overview has no room for: %d"},
	} {
		if left.n > 0 {
			notes = append(notes, fmt.Sprintf(left.text, left.n))
		}
	}
	return notes
}
