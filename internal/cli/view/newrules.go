package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/daemon/arming"
	"custom-vault/internal/platform/display"
)

// NewRules is what unaccepted rules would have done, and which of them were accepted just now.
type NewRules struct {
	arming.Preview
	Accepted []string `json:"accepted"`
}

// Write shows each rule with its recent matches.
func (n NewRules) Write(w io.Writer, _ time.Time) error {
	var out strings.Builder
	for _, rule := range n.Rules {
		fmt.Fprintf(&out, "%s would have asked to %s for %d of %s since %s\n",
			rule.Name, rule.Action, rule.Matches, display.Count(n.Alerts, "stored alert"), n.Since.UTC().Format(time.DateOnly))
		for _, m := range rule.Actors {
			fmt.Fprintf(&out, "  %s  %s  alert %s\n", m.At.UTC().Format(time.RFC3339), display.Visible(m.Name), display.Visible(m.AlertID))
		}
	}
	switch {
	case len(n.Rules) == 0:
		out.WriteString("no rules are waiting to be accepted\n")
	case len(n.Accepted) == 0:
		out.WriteString("nothing was accepted; to arm these rules: enrich rules accept --yes [RULE]...\n")
	default:
		out.WriteString("accepted and armed: " + strings.Join(n.Accepted, ", ") + "\n")
	}
	_, err := io.WriteString(w, out.String())
	return err
}
