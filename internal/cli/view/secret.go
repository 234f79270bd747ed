package view

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/display"
)

// Secret is who has used a secret or a folder, and who could.
type Secret usage.SecretReport

// useSections are the tables of a report, in their order.
var useSections = []struct {
	title string
	op    usage.Op
	bulk  bool
}{
	{"Read by", usage.OpRead, false},
	{"Read by bulk readers", usage.OpRead, true},
	{"Credentials issued to", usage.OpIssue, false},
	{"Key used by", usage.OpUse, false},
	{"Written by", usage.OpWrite, false},
	{"Deleted by", usage.OpDelete, false},
}

// Write implements Result.
func (s Secret) Write(w io.Writer, _ time.Time) error {
	p := new(page)
	p.line("%s", s.headline())
	for _, section := range useSections {
		s.writeUses(p, section.title, section.op, section.bulk)
	}
	if len(s.Access.Policies) > 0 {
		p.line("")
		p.line("Allowed by")
	}
	for _, grant := range s.Access.Policies {
		p.line("  %s", grantText(grant))
		p.list(4, "", display.Visible(holdersText(grant)))
	}
	p.paragraphs(s.Notes())
	_, err := io.WriteString(w, p.String())
	return err
}

func (s Secret) isFolder() bool { return usage.SecretReport(s).IsFolder() }

func (s Secret) headline() string {
	name := display.Word(s.Path, usage.MaxPath)
	if s.isFolder() {
		name += " (" + counted(len(s.Secrets), "secret") + ")"
	}
	for _, use := range s.Uses {
		if use.Op.Consumes() && !use.Bulk {
			return fmt.Sprintf("%s: last used %s by %s", name, minuteOrDash(use.Last), display.Word(use.Name, maxText))
		}
	}
	for _, use := range s.Uses {
		if use.Bulk {
			return name + ": read only by bulk readers"
		}
	}
	return name + ": no read in the log"
}

func (s Secret) writeUses(p *page, title string, op usage.Op, bulk bool) {
	header := []string{"IDENTITY", "TIMES", "FIRST", "LAST", "LAST FROM"}
	if s.isFolder() {
		header[2] = "SECRETS"
	}
	var rows [][]string
	for _, use := range s.Uses {
		if use.Op != op || use.Bulk != bulk {
			continue
		}
		row := []string{use.Name, grouped(int(use.Count)), use.First.UTC().Format(time.DateOnly), minuteOrDash(use.Last), use.Address}
		if s.isFolder() {
			row[2] = grouped(use.Secrets)
		}
		rows = append(rows, row)
	}
	if len(rows) > 0 {
		p.line("")
		p.line("%s", title)
		p.table(header, rows)
	}
}

func grantText(g usage.Grant) string {
	name, capabilities := display.Word(g.Policy, maxText), strings.Join(g.Capabilities, ", ")
	switch g.Basis {
	case usage.ByLog:
		return name + ": allowed a request in the log"
	case usage.ByTemplate:
		return name + ": " + capabilities + ", for an entity that fits its template"
	case usage.ByText:
	}
	return name + ": " + capabilities
}

func holdersText(g usage.Grant) string {
	if len(g.Holders) == 0 {
		return "no token in the log held it"
	}
	var names []string
	for _, holder := range firstOf(g.Holders, holdersShown) {
		name := display.Word(holder.Name, maxText)
		if holder.Overridden {
			name += " (denied by another policy)"
		}
		names = append(names, name)
	}
	text := "held by " + strings.Join(names, ", ")
	switch more := len(g.Holders) - len(names); {
	case g.MoreHolders:
		text += " and over " + grouped(more) + " more"
	case more > 0:
		text += " and " + grouped(more) + " more"
	}
	return text
}

// Notes say what the report is based on, and what it lacks.
func (s Secret) Notes() []string {
	notes := coverageNotes(s.Coverage)
	if s.Incomplete {
		notes = append(notes, "Only the first "+grouped(usage.MaxReportRows)+" rows of the index are counted. Ask for a narrower path.")
	}
	switch access := s.Access; {
	case len(access.Evaluated) == 0:
		notes = append(notes, "Policy texts were not available, so other policies may allow it too.")
	case !access.AllPolicies:
		notes = append(notes, "Only policies that a token in the log held were evaluated. The policy wazuh-inventory lets the daemon list all.")
	}
	if evaluated := s.Access.Evaluated; len(evaluated) == usage.MaxEvaluated {
		notes = append(notes, fmt.Sprintf("Policies were evaluated for the first %d secrets.", usage.MaxEvaluated))
	} else if len(evaluated) == 1 && len(s.Uses) == 0 {
		notes = append(notes, "Policies were evaluated for "+display.Word(evaluated[0], maxText)+".")
	}
	if unread := s.Access.Unread; len(unread) > 0 {
		notes = append(notes, "These policies could not be evaluated: "+display.Few(unread, holdersShown, maxText)+".")
	}
	return notes
}

// WriteCSV writes a row for each use, and one for each holder of each policy.
func (s Secret) WriteCSV(w io.Writer) error {
	header := []string{
		"path", "relation", "identity", "subject", "bulk", "count", "secrets", "first", "last", "address", "policy", "capabilities",
	}
	var rows [][]string
	for _, use := range s.Uses {
		rows = append(rows, []string{
			s.Path, string(use.Op), use.Name, use.Subject, strconv.FormatBool(use.Bulk), strconv.FormatInt(use.Count, 10),
			strconv.Itoa(use.Secrets), csvTime(use.First), csvTime(use.Last), use.Address, "", "",
		})
	}
	for _, grant := range s.Access.Policies {
		capabilities := strings.Join(grant.Capabilities, " ")
		rows = append(rows, []string{s.Path, "allowed_by_" + string(grant.Basis), "", "", "", "", "", "", "", "", grant.Policy, capabilities})
		for _, holder := range grant.Holders {
			relation := "holds"
			if holder.Overridden {
				relation = "holds_overridden"
			}
			rows = append(rows, []string{
				s.Path, relation, holder.Name, holder.Subject, "", "", "", "", csvTime(holder.Last), "", grant.Policy, capabilities,
			})
		}
	}
	return display.WriteCSV(w, header, rows)
}
