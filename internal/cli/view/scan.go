package view

import (
	"fmt"
	"io"
	"strings"

	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
)

// How much of a scan a terminal gets; JSON has all.
const (
	maxIncidentsShown = 20
	maxActorsShown    = 5
	maxSecretsShown   = 3
)

// WriteText prints the summary, the incidents, the gaps in coverage, the overview and the hygiene.
func (s Scan) WriteText(w io.Writer) error {
	p := &page{colours: terminal.ColoursOf(w)}
	fmt.Fprintln(p, p.colours.Paint(terminal.Bold, s.Headline()))
	p.line("")
	for _, f := range s.summary() {
		p.say(f.Name, f.Text)
	}
	label := "do first"
	for _, step := range s.firstSteps() {
		p.say(label, display.Visible(step.Title+". "+step.Text))
		label = ""
	}
	for _, n := range firstOf(s.Incidents, maxIncidentsShown) {
		writeScanIncident(p, n)
	}
	if more := len(s.Incidents) - maxIncidentsShown; more > 0 {
		p.line("")
		p.line("and %s: see --html or --json", counted(more, "less severe incident"))
	}
	if observations := s.shortLogObservations(maxActorsShown); len(observations.List) > 0 {
		writeScanFact(p, observations)
	}
	for _, lack := range s.Coverage {
		p.line("")
		p.say("coverage", display.Visible(lackHeadline(lack)))
		p.list(indent, "", lack.Cost)
		p.list(indent, "", lack.Fix)
		p.line("%*s$ %s", indent, "", lack.Command) // in one line, to be copied
	}
	for _, f := range append(s.overview(maxActorsShown), s.hygiene(maxActorsShown)...) {
		writeScanFact(p, f)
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

func writeScanFact(p *page, f fact) {
	p.line("")
	p.say(f.Name, display.Visible(f.Text))
	for _, item := range f.List {
		p.list(indent, "- ", display.Visible(item))
	}
}

func writeScanIncident(p *page, n scan.Incident) {
	view := n.View
	say := func(mark, text string) { p.list(indent, mark, display.Visible(text)) }
	p.line("")
	p.say(view.Severity.String(), display.Visible(view.Title))
	say("", strings.TrimSpace(view.Began.UTC().Format(dayAndMinute)+" "+n.ID))
	say("", view.Summary)
	for _, evidence := range view.Evidence {
		say("- ", evidence.Text)
	}
	if len(view.Secrets) > 0 {
		var paths []string
		for _, secret := range firstOf(view.Secrets, maxSecretsShown) {
			paths = append(paths, secret.Path)
		}
		text := display.Words(paths, maxText)
		if more := view.Totals.SecretsRead - len(paths); more > 0 {
			text += " and " + grouped(more) + " more"
		}
		say("Exposed:  ", text)
	}
	say("If armed: ", armedText(n))
	for _, step := range firstOf(view.Next, 1) {
		say("Next:     ", step.Text+".")
	}
	for _, caveat := range caveats(n) {
		say("", caveat)
	}
}
