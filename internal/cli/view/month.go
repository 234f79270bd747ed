package view

import (
	"bytes"
	_ "embed" // the page
	"fmt"
	"html/template"
	"io"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
)

//go:embed month.html
var monthText string

var monthTemplate = template.Must(template.Must(pageTemplate.Clone()).New("month").Parse(monthText))

// Month is the report on a month as text, or as a page of HTML.
type Month struct {
	*casefile.Month
	HTML string `json:"-"` // file to write the page to, in place of the text
}

// stepMeanings says what the time of each step means.
var stepMeanings = map[string]string{
	casefile.ToDetect: "from Vault's record of the request to the first alert in Wazuh",
	casefile.ToDecide: "from the request that led to it to the first decision that a response is needed; " +
		"if no rule asked for one, to the decision about the first alert",
	casefile.ToAnswer: "from the approval request to its approval or rejection",
	casefile.ToSeal:   "from the decision to seal to the proof that each node is sealed",
	casefile.ToClose:  "from the first alert to the first verdict",
}

// Write tells a person how a month was, or writes the page.
func (m Month) Write(w io.Writer, now time.Time) error {
	if m.HTML != "" {
		text, err := m.Page(now)
		return save(w, m.HTML, text, err)
	}
	p := &page{colours: terminal.ColoursOf(w)}
	fmt.Fprintf(p, "%s\n\n", p.colours.Paint(terminal.Bold, m.title(now)))
	for _, f := range m.Facts() {
		p.say(f.Name, f.Text)
	}
	fmt.Fprintf(p, "\n%-10s%12s%10s%10s%10s\n", "step", "time known", "median", "95%", "worst")
	for _, step := range m.Steps {
		for i, cell := range paceCells(step) {
			fmt.Fprintf(p, "%*s", []int{-10, 12, 10, 10, 10}[i], cell)
		}
		fmt.Fprintln(p)
	}
	if len(m.Incidents) > 0 {
		fmt.Fprintf(p, "\n%-16s", "first alert")
		for _, step := range m.Steps {
			fmt.Fprintf(p, "%9s", step.Step)
		}
		fmt.Fprintln(p, "  incident")
	}
	for _, n := range m.Incidents {
		fmt.Fprint(p, n.Begin.Format(dayAndMinute))
		for _, cell := range m.Cells(n) {
			fmt.Fprintf(p, "%9s", cell)
		}
		fmt.Fprintf(p, "  %s\n", display.Visible(n.ID))
	}
	fmt.Fprintln(p)
	for _, f := range m.Legend() {
		p.say(f.Name, f.Text)
	}
	for _, note := range m.Notes {
		fmt.Fprintln(p)
		p.list(0, "", note+".")
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// Page is the month as a page of HTML, as that of an incident.
func (m Month) Page(now time.Time) ([]byte, error) {
	var out bytes.Buffer
	err := monthTemplate.Execute(&out, struct {
		Month
		pageHead
		Written string
	}{m, headOf(m.title(now)), now.UTC().Format(dayAndTime)})
	if err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return out.Bytes(), nil
}

// title names the month, and says whether it is over.
func (m Month) title(now time.Time) string {
	title := fmt.Sprintf("%s in %s", display.Count(len(m.Incidents), "incident"), m.Begin.Format("January 2006"))
	if now.Before(m.Begin.AddDate(0, 1, 0)) {
		title += " so far"
	}
	return title
}

// Facts are what is counted.
func (m Month) Facts() []fact {
	v, r := m.Verdicts, m.Responses
	facts := []fact{
		{Name: "verdicts", Text: fmt.Sprintf("%d true (an attack), %d false (false positives), %d benign, %d not closed",
			v[string(incident.Attack)], v[string(incident.FalseAlarm)], v[string(incident.Benign)], v[casefile.OpenVerdict])},
		{Name: "acts", Text: fmt.Sprintf("carried out in %s, and confirmed in %d of them; held back in %d; left to an operator in %d",
			display.Count(r[casefile.ActTaken]+r[casefile.ActProved], "incident"), r[casefile.ActProved], r[casefile.HeldBack],
			r[casefile.LeftToPeople])},
	}
	if m.Lesser > 0 {
		facts = append(facts, fact{Name: "left out", Text: display.Count(m.Lesser, "incident") +
			" for which no rule requested a notification"})
	}
	return facts
}

// Legend says what the times mean.
func (m Month) Legend() []fact {
	var legend []fact
	for _, step := range m.Steps {
		legend = append(legend, fact{Name: step.Step, Text: stepMeanings[step.Step]})
	}
	return append(legend, fact{Name: "-", Text: "the step was not taken"}, fact{Name: "unknown",
		Text: "the step was taken, and its time is not known"})
}

// spanCell is how long a step took, for a person.
func spanCell(s *casefile.Span, happened bool) string {
	switch {
	case !happened:
		return "-"
	case s == nil:
		return "unknown"
	case time.Duration(*s) < time.Second:
		return "<1s"
	}
	return display.Age(time.Duration(*s))
}

// paceCells are the columns of a step.
func paceCells(p casefile.Pace) []string {
	had := p.Taken > 0
	return []string{p.Step, fmt.Sprintf("%d of %d", p.Known, p.Taken), spanCell(p.Median, had), spanCell(p.P95, had), spanCell(p.Worst,
		had)}
}

// Cells are how long each step took.
func (m Month) Cells(n casefile.Handled) []string {
	var cells []string
	for _, step := range m.Steps {
		span, had := n.Times[step.Step]
		cells = append(cells, spanCell(span, had))
	}
	return cells
}
