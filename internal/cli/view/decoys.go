package view

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
)

// CreatedDecoy is a new decoy, with what to plant.
type CreatedDecoy service.CreatedDecoy

// Write implements Result.
func (d CreatedDecoy) Write(w io.Writer, _ time.Time) error {
	p := new(page)
	place := display.Visible(d.Place)
	switch d.Kind {
	case decoy.Token:
		p.list(0, "", "Created "+d.ID+". Plant this token in "+place+", and nowhere else:")
		p.line("  VAULT_TOKEN=%s", d.Token)
	case decoy.AppRole:
		p.list(0, "", "Created "+d.ID+". Plant this AppRole login in "+place+", and nowhere else:")
		p.line("  VAULT_ROLE_ID=%s", d.RoleID)
		p.line("  VAULT_SECRET_ID=%s", d.SecretID)
	case decoy.Secret:
		d.writePlanting(p)
	}
	p.line("It is shown only once. To test it: enrich decoy test %s", d.ID)
	_, err := io.WriteString(w, p.String())
	return err
}

func (d CreatedDecoy) writePlanting(p *page) {
	p.line("Created %s. Plant it with a token that may write there:", d.ID)
	for _, command := range d.Commands {
		p.line("  %s", command)
	}
	if d.Unwatched {
		p.line("Then add it to the configuration, and reload, so that a read alerts too:")
		p.line("  declared:")
		p.line("    honey_paths: [%s]", strconv.Quote(d.Place))
	}
	for _, reader := range d.BulkReaders {
		name := display.Word(reader.Name, maxText)
		text := name + " has read " + display.Count(reader.Secrets, "secret") + ", and may read this one. That would request " +
			"the revocation of its token: add it to declared.jobs, or deny it this path."
		if reader.Job {
			text = name + " is an allowlisted job, and may read this secret. It raises an alert unless the job's paths include it."
		}
		p.list(0, "Warning: ", text)
	}
}

// Decoys is the list of decoys.
type Decoys []service.Decoy

// Write implements Result.
func (all Decoys) Write(w io.Writer, _ time.Time) error {
	if len(all) == 0 {
		_, err := fmt.Fprintln(w, "There are no decoys. To create one: enrich decoy create PLACE")
		return err
	}
	p := new(page)
	table := tabwriter.NewWriter(p, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ID\tKIND\tTESTED\tLAST USE\tPLACE")
	for _, d := range all {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", d.ID, d.Kind, timeOrNever(d.Tested, time.DateOnly), timeOrNever(d.LastUse, dayAndMinute),
			display.Visible(d.Place))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	for _, d := range all {
		if d.Incident != "" {
			p.line("%s was used: enrich incident show %s", d.ID, d.Incident)
		}
		writeDecoyWarnings(p, d)
	}
	_, err := io.WriteString(w, p.String())
	return err
}

func timeOrNever(t time.Time, layout string) string {
	if t.IsZero() {
		return "-"
	}
	return t.UTC().Format(layout)
}

func writeDecoyWarnings(p *page, d service.Decoy) {
	if d.Unwatched {
		p.list(0, "Warning: ", "declared.honey_paths lacks "+display.Word(d.Place, maxText)+", so reading it raises no alert.")
	}
	if d.Problem != "" {
		p.list(0, "Warning: ", "the hashes of "+d.ID+" could not be checked: "+display.Visible(d.Problem))
	}
}

// Table implements Table.
func (all Decoys) Table() (header []string, rows [][]string) {
	header = strings.Fields("id cluster kind place created by tested last_use incident unwatched problem")
	for _, d := range all {
		rows = append(rows, []string{
			d.ID, d.Cluster, string(d.Kind), d.Place, timeCell(d.Created), d.By, timeCell(d.Tested), timeCell(d.LastUse), d.Incident,
			strconv.FormatBool(d.Unwatched), d.Problem,
		})
	}
	return header, rows
}

// DecoyTest is the result of using a decoy.
type DecoyTest service.DecoyTest

// Write implements Result.
func (t DecoyTest) Write(w io.Writer, _ time.Time) error {
	p := new(page)
	if t.Passed {
		p.list(0, "", t.ID+" works: Vault logged its use, and the daemon recognised it. The test opened no incident.")
	} else {
		p.list(0, "", t.ID+" was sent to Vault, but the daemon has not recognised it in an audit record in time. Check that "+
			"clusters[].audit_devices names the collected device, and that records arrive: enrich check")
	}
	writeDecoyWarnings(p, t.Decoy)
	_, err := io.WriteString(w, p.String())
	return err
}

// ExitCode implements exit.Coder.
func (t DecoyTest) ExitCode() int {
	if t.Passed {
		return exit.Done
	}
	return exit.Unproved
}
