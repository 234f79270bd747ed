package view

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
)

// Issued is a new invitation or token.
type Issued service.Issued

// Write prints the secret alone, so that it can go into a file.
func (i Issued) Write(w io.Writer, _ time.Time) error {
	_, err := fmt.Fprintln(w, i.Secret)
	return err
}

// Credentials are the passkeys, invitations and tokens of the console.
type Credentials []access.Credential

// Write implements Result.
func (all Credentials) Write(w io.Writer, _ time.Time) error {
	if len(all) == 0 {
		_, err := fmt.Fprintln(w, "there is no passkey, invitation or token")
		return err
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ID\tKIND\tACCOUNT\tNAME\tMADE\t")
	for _, c := range all {
		var notes []string
		if len(c.May) > 0 {
			notes = append(notes, fmt.Sprint("may ", c.May))
		}
		if !c.Used.IsZero() {
			notes = append(notes, "last used "+c.Used.UTC().Format(dayAndMinute))
		}
		if !c.Expires.IsZero() {
			notes = append(notes, "until "+c.Expires.UTC().Format(dayAndMinute))
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", c.Short(), c.Kind, display.Visible(c.Account.Key()), display.Visible(c.Account.Name),
			c.Created.UTC().Format(time.DateOnly), strings.Join(notes, ", "))
	}
	return table.Flush()
}
