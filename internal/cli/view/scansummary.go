package view

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
)

// Scan is what a scan has found.
type Scan struct{ scan.Report }

// maxFirstSteps is how many incidents a summary gives a step for.
const maxFirstSteps = 3

// Headline counts likely thefts and other incidents.
func (s Scan) Headline() string {
	thefts, others := counted(s.Thefts, "likely credential theft"), len(s.Incidents)-s.Thefts
	switch {
	case s.Thefts > 0 && others > 0:
		return thefts + " and " + counted(others, "other incident") + " to review"
	case s.Thefts > 0:
		return thefts
	case others > 0:
		return counted(others, "incident") + " to review, no likely credential theft"
	case coverage.Has(s.Coverage, coverage.History):
		return "The log is too short to judge"
	case len(s.Coverage) > 0 || s.Unreadable > 0:
		return "No incident found, but coverage is incomplete"
	}
	return "No incident found"
}

// summary is what a reader needs before the incidents.
func (s Scan) summary() []fact {
	period := fmt.Sprintf("%s to %s UTC, %s", s.From.Format(dayAndMinute), s.To.Format(dayAndMinute), counted(s.Records, "record"))
	facts := []fact{{Name: "period", Text: period}, {Name: "coverage", Text: s.coverageText()}}
	if len(s.Incidents) > 0 {
		text := fmt.Sprintf("custom-vault would have responded automatically to %d of %s.", s.responded(), counted(len(s.Incidents), "incident"))
		facts = append(facts, fact{Name: "if armed", Text: text})
	}
	if s.AllWatched > 0 {
		facts = append(facts, fact{Name: "also seen",
			Text: counted(s.AllWatched, "observation") + ": unusual activity that would not have paged."})
	}
	return facts
}

func (s Scan) coverageText() string {
	var gaps []string
	for _, lack := range s.Coverage {
		gaps = append(gaps, lack.Title())
	}
	if s.Unreadable > 0 {
		gaps = append(gaps, "unreadable lines or files")
	}
	if len(gaps) == 0 {
		return "Complete: the log has every signal that detection uses."
	}
	return "Incomplete: " + strings.Join(slices.Compact(gaps), ", ") + ". Incidents may be missing."
}

// responded counts the incidents in which no guard would have blocked every response.
func (s Scan) responded() (count int) {
	for i := range s.Incidents {
		if s.Incidents[i].Action > escalation.Notify {
			count++
		}
	}
	return count
}

// firstStep is an entry of the summary's list of what to do.
type firstStep struct {
	Number      int // of the incident; 0: it is about coverage
	Title, Text string
}

// firstSteps are those of the most severe incidents, and then the fixes of the log.
func (s Scan) firstSteps() (steps []firstStep) {
	for i := range s.Incidents {
		if view := &s.Incidents[i].View; len(view.Next) > 0 && len(steps) < maxFirstSteps {
			steps = append(steps, firstStep{Number: i + 1, Title: view.Title, Text: view.Next[0].Text + "."})
		}
	}
	for _, lack := range firstOf(s.Coverage, 1) {
		steps = append(steps, firstStep{Title: "Improve coverage", Text: lack.Fix})
	}
	return steps
}

// armedText says what an armed daemon would have done about an incident.
func armedText(n scan.Incident) string {
	first := n.View.FirstResponse
	switch {
	case first == nil:
		return "It would have paged. No rule asks for an automatic response."
	case n.Action <= escalation.Notify:
		return "It would have paged. A rule asked to " + first.Text + ", but a guard would have blocked that."
	}
	return fmt.Sprintf("It would %s (%s).", first.Text, first.At.UTC().Format(dayAndTime))
}

// caveats say why an incident may be wrong or incomplete.
func caveats(n scan.Incident) (all []string) {
	if n.Early {
		all = append(all, "It began in the log's first two days, before there was a baseline.")
	}
	if n.Incomplete {
		all = append(all, "The scan had no room for all of its requests, so its totals are too low.")
	}
	return all
}

// shortLogObservations lists the largest observations of a log without a baseline: an attack may appear only there.
func (s Scan) shortLogObservations(most int) fact {
	f := fact{Name: "review",
		Text: "The log is too short for a baseline, so an attack may appear only as an observation. These are the largest."}
	if !coverage.Has(s.Coverage, coverage.History) {
		return f
	}
	for _, w := range firstOf(s.Watched, most) {
		f.List = append(f.List, fmt.Sprintf("%s at %s, from %s: %s (rule %s), and %s from then on", display.Word(w.Actor, maxText),
			w.From.Format(dayAndMinute), display.Word(w.Address, maxText), strings.Join(w.Reasons, "; "), w.Rule, counted(w.Requests, "request")))
	}
	return f
}

func firstOf[T any](list []T, most int) []T { return list[:min(len(list), most)] }

// grouped writes a count with commas between its thousands.
func grouped(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", grouped(n/1000), n%1000)
}

func counted(n int, thing string) string { return grouped(n) + " " + display.Many(n, thing) }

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
