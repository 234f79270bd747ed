package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
)

// scanned is an incident of a scan as people read it: in the order of time, and each sentence once.
type scanned struct {
	Action      escalation.Action
	Actor, When string
	Steps       []scannedStep
	Asides      []string
}

type scannedStep struct {
	At, Text, Source, Request string
	Acts                      bool
}

// incidents gives the gravest.
func (s Scan) incidents(most int) (all []scanned) {
	for _, n := range s.Incidents[:min(len(s.Incidents), most)] {
		all = append(all, scannedOf(n))
	}
	return all
}

func scannedOf(n scan.Incident) scanned {
	out := scanned{Action: n.Action, Actor: n.Actor, When: strings.TrimSuffix(n.From.Format(dayAndMinute)+", "+n.ID, ", ")}
	said := make(sentences)
	add := func(at time.Time, step scannedStep) {
		if step.At = at.Format(clock); at.Format(time.DateOnly) != n.From.Format(time.DateOnly) {
			step.Text = "on " + at.Format(time.DateOnly) + ": " + step.Text
		}
		out.Steps = append(out.Steps, step)
	}
	for _, f := range slices.SortedStableFunc(slices.Values(n.Findings), func(a, b scan.Finding) int { return a.Time.Compare(b.Time) }) {
		text := fmt.Sprintf("%s: %s", f.Action, cmp.Or(said.fresh(strings.Join(f.Reasons, "; ")), "for the same reasons"))
		add(f.Time, scannedStep{Text: text, Source: findingSource(f), Request: f.RequestID, Acts: f.Action > escalation.Notify})
	}
	if more := said.fresh(n.Extent); more != "" {
		add(n.ExtentAt, scannedStep{Text: "in all: " + more})
	}
	if len(n.Signals) > 1 {
		out.Asides = append(out.Asides, "Signals of rules: "+strings.Join(n.Signals, ", "))
	}
	if n.Early {
		out.Asides = append(out.Asides, "It began in the log's first two days, when nothing is known to be usual")
	}
	return out
}

// sentences are those that were said.
type sentences map[string]bool

// fresh leaves of a text the sentences that were not said before.
func (said sentences) fresh(text string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(text, ". "), func(sentence string) bool {
		before := said[sentence]
		said[sentence] = true
		return before
	}), ". ")
}

// findingSource says where to look.
func findingSource(f scan.Finding) string {
	text := "rule " + f.Rule
	if f.Times > 1 {
		text += fmt.Sprintf(", %d times, first", f.Times)
	}
	if f.Path != "" {
		text += fmt.Sprintf(": %s %s", display.Word(f.Operation, maxText), display.Word(f.Path, maxText))
	}
	if f.Address != "" {
		text += " from " + display.Word(f.Address, maxText)
	}
	return text
}
