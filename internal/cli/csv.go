package cli

import (
	"io"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli/view"
	"custom-vault/internal/platform/display"
)

// OfferCSV adds --csv to a command of Asking whose answer is a view.Table.
func OfferCSV(command *cobra.Command) *cobra.Command {
	command.Flags().Bool("csv", false, "print the answer as CSV")
	command.MarkFlagsMutuallyExclusive("csv", "json")
	return command
}

// writeAnswer prints text, or CSV if the command was given --csv.
func writeAnswer(cmd *cobra.Command, w io.Writer, answer view.Result) error {
	asCSV, _ := cmd.Flags().GetBool("csv") // false without such a flag
	if table, isTable := answer.(view.Table); isTable && asCSV {
		header, rows := table.Table()
		return display.WriteCSV(w, header, rows)
	}
	return answer.Write(w, time.Now())
}
