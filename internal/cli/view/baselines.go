package view

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/display"
)

// Baselines are what is usual for some identities.
type Baselines []baseline.View

// itemsShown bounds each class in the text. JSON has all.
const itemsShown = 15

// Write implements Result.
func (all Baselines) Write(w io.Writer, _ time.Time) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, b := range all {
		fmt.Fprintf(table, "%s (%s), a %s of cluster %s\n", display.Visible(b.Name), display.Visible(b.Subject), b.Kind, b.Cluster)
		fmt.Fprintf(table, "role %s; active on %s from %s to %s; %s\n", display.Visible(b.Role), display.Count(b.Days, "day"),
			b.Since.Format(time.DateOnly), b.Last.Format(time.DateOnly), display.Count(b.Secrets, "usual secret"))
		shown := make(map[string]int)
		for _, item := range b.Items {
			if shown[item.Class]++; shown[item.Class] == itemsShown+1 {
				fmt.Fprintf(table, "  %s\t…\t\t\n", item.Class)
			}
			if shown[item.Class] > itemsShown {
				continue
			}
			seen := "on " + display.Count(item.Days, "day")
			if item.Most > 0 {
				seen += fmt.Sprintf(", at most %d at a time", item.Most)
			}
			fmt.Fprintf(table, "  %s\t%s\t%s\t%s\n", item.Class, strings.TrimSpace(display.Visible(item.Name)), item.State, seen)
		}
		fmt.Fprintln(table)
	}
	return table.Flush()
}

func learningText(p baseline.Progress) string {
	state := "in its first week, so people are judged only by amounts"
	if p.Ready {
		state = "ready"
	}
	return fmt.Sprintf("cluster %s: %s, %s; %d of %s have a baseline of their own",
		p.Cluster, display.Count(p.Days, "day"), state, p.Established, display.Count(p.Identities, "identity"))
}
