package view

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/display"
)

// How much of an answer about usage a terminal gets; JSON and CSV have all.
const (
	usageRowsShown = 20
	gapsShown      = 3
	holdersShown   = 5
)

const usageMinute = "2006-01-02 15:04"

func usageKindName(kind string) string { return strings.ReplaceAll(kind, "-", " ") }

func minuteOrDash(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format(usageMinute)
}

// csvTime is empty for the zero time.
func csvTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// table writes the first rows in columns, and says how many more there are.
func (p *page) table(header []string, rows [][]string) {
	aligned := tabwriter.NewWriter(p, 0, 0, 2, ' ', 0)
	fmt.Fprintln(aligned, "  "+strings.Join(header, "\t"))
	for _, row := range firstOf(rows, usageRowsShown) {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = cmp.Or(display.Visible(display.Clip(cell, maxText)), "-")
		}
		fmt.Fprintln(aligned, "  "+strings.Join(cells, "\t"))
	}
	_ = aligned.Flush() // into memory
	if more := len(rows) - usageRowsShown; more > 0 {
		p.line("  and %s more: see --csv or --json", grouped(more))
	}
}

// paragraphs writes each text below a blank line.
func (p *page) paragraphs(texts []string) {
	p.line("")
	for _, text := range texts {
		p.list(0, "", display.Visible(text))
	}
}

// coverageNotes say since when an index has looked, and what it lacks.
func coverageNotes(c usage.Coverage) []string {
	if c.Since.IsZero() {
		return []string{"The index has no requests yet. To fill it from old logs, run enrich scan --learn."}
	}
	gaps := "without gaps"
	if c.GapCount > 0 {
		gaps = "with " + counted(c.GapCount, "gap")
	}
	notes := []string{fmt.Sprintf("Based on the log from %s to %s UTC, %s.", minuteOrDash(c.Since), minuteOrDash(c.Until), gaps)}
	for _, gap := range firstOf(c.Gaps, gapsShown) {
		what := "No requests"
		if gap.Reason == usage.GapLost {
			what = "Records were lost"
		}
		notes = append(notes, fmt.Sprintf("%s from %s to %s.", what, minuteOrDash(gap.From), minuteOrDash(gap.Until)))
	}
	if c.Capped > 0 {
		notes = append(notes, fmt.Sprintf("The oldest uses of %s are missing: see store.usage_rows.", counted(c.Capped, "identity")))
	}
	return notes
}
