package view

import (
	"fmt"
	"io"
	"slices"
	"time"

	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/display"
)

// Unused is what was not used in a period.
type Unused usage.UnusedReport

var unusedReasons = map[usage.Reason]string{
	usage.Idle:      "idle",
	usage.NeverUsed: "no use in the log",
	usage.BulkOnly:  "only bulk readers",
	usage.HeldOnly:  "held, but allowed nothing",
}

// Write implements Result.
func (u Unused) Write(w io.Writer, _ time.Time) error {
	p := new(page)
	since := u.Cutoff
	if since.Before(u.Coverage.Since) {
		since = u.Coverage.Since
	}
	switch {
	case since.IsZero():
		p.line("Nothing is known yet")
	case len(u.Unused) == 0:
		p.line("Nothing found that was not used since %s UTC", minuteOrDash(since))
	default:
		p.line("Not used since %s UTC", minuteOrDash(since))
	}
	for _, kind := range usage.UnusedKinds() {
		u.writeKind(p, kind)
	}
	p.paragraphs(u.Notes())
	_, err := io.WriteString(w, p.String())
	return err
}

func (u Unused) writeKind(p *page, kind usage.Kind) {
	header := []string{"NAME", "LAST USED", "STATUS"}
	switch kind {
	case usage.KindSecret:
		header = append(header, "LAST WRITTEN")
	case usage.KindEntity, usage.KindSecretID:
		header = append(header, "ID")
	case usage.KindRole, usage.KindPolicy:
	}
	var rows [][]string
	for _, thing := range u.Unused {
		if thing.Kind != kind {
			continue
		}
		row := []string{thing.Name, dayOrDash(thing.LastUse), unusedReasons[thing.Reason], thing.ID}
		if kind == usage.KindSecret {
			row[3] = dayOrDash(thing.LastChange)
		}
		rows = append(rows, row[:len(header)])
	}
	if len(rows) > 0 {
		p.line("")
		p.line("%s", counted(len(rows), usageKindName(string(kind))))
		p.table(header, rows)
	}
}

func dayOrDash(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format(time.DateOnly)
}

// Notes say what the report is based on, and what it lacks.
func (u Unused) Notes() []string {
	notes := coverageNotes(u.Coverage)
	if u.Cutoff.IsZero() {
		return notes
	}
	if u.Cutoff.Before(u.Coverage.Since) {
		notes = append(notes, "The log is shorter than the period that you asked for.")
	}
	if !u.Listed {
		notes = append(notes, "Vault was not asked what exists: what the log never shows is missing, "+
			"and what is named may be deleted or expired. "+
			"The daemon can list with the policy wazuh-inventory.")
	}
	if len(u.Unlisted) > 0 {
		notes = append(notes, "These paths were not listed completely: "+display.Few(u.Unlisted, holdersShown, maxText)+
			". Add them to wazuh-inventory, or narrow the report with --folder.")
	}
	if u.Unmatched > 0 {
		notes = append(notes, fmt.Sprintf("Not judged: %s whose creation is not in the log.", counted(u.Unmatched, "secret id")))
	}
	for _, kind := range u.Incomplete {
		notes = append(notes, fmt.Sprintf("Only the first %s were examined.", counted(usage.MaxExamined, usageKindName(string(kind)))))
	}
	if slices.ContainsFunc(u.Unused, func(thing usage.Unused) bool { return thing.Kind == usage.KindPolicy }) {
		notes = append(notes, "An unused policy may still be needed: it may deny, narrow a wider rule, give sudo, be passed to child tokens, "+
			"or serve emergencies. Removing it can widen access.")
	}
	return notes
}

// WriteCSV writes a row for each unused thing.
func (u Unused) WriteCSV(w io.Writer) error {
	rows := make([][]string, len(u.Unused))
	for i, thing := range u.Unused {
		rows[i] = []string{string(thing.Kind), thing.Name, thing.ID, string(thing.Reason), csvTime(thing.LastUse), csvTime(thing.LastChange)}
	}
	return display.WriteCSV(w, []string{"kind", "name", "id", "reason", "last_use", "last_change"}, rows)
}
