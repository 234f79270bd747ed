package commands

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/daemon"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
)

// newManual makes a command for packages, which nobody needs to find in the list.
func newManual(version string) *cobra.Command {
	return &cobra.Command{
		Use: "manual", Short: "Print the manual page: the help of every command", Args: cobra.NoArgs, Hidden: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			root := cmd.Root()
			_, err := fmt.Fprint(cmd.OutOrStdout(), terminal.ManPage(root.Name(), version, "detect and contain compromised "+
				"HashiCorp Vault credentials", helpOf(root)))
			return cli.Failed(err)
		},
	}
}

// helpOf is what --help prints about a command and about each below it.
func helpOf(command *cobra.Command) []terminal.ManSection {
	sections := []terminal.ManSection{{Title: command.CommandPath(), Text: cmp.Or(command.Long, command.Short) + "\n\n" + command.UsageString()}}
	for _, below := range command.Commands() {
		if below.IsAvailableCommand() {
			sections = append(sections, helpOf(below)...)
		}
	}
	return sections
}

// newExitCodes returns a help topic: a command that only has a text.
func newExitCodes() *cobra.Command {
	var text strings.Builder
	text.WriteString("All commands share these exit codes. Each command's help lists those it uses.\n")
	for _, code := range slices.Sorted(maps.Keys(exit.Meanings)) {
		fmt.Fprintf(&text, "\n  %3d  %s", code, exit.Meanings[code])
	}
	return &cobra.Command{Use: "exit-codes", Short: "The exit codes of all commands", Long: text.String()}
}

func newTexts() *cobra.Command {
	var asJSON bool
	command := &cobra.Command{
		Use: "texts [CODE]", Short: "Explain the code of a health check, event, guard or log line", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			all := catalog.Of(append(args, "")[0])
			if len(all) == 0 {
				return cli.Usage(fmt.Errorf("no text has the code %q: enrich texts lists all", args[0]))
			}
			return cli.Show(cmd, asJSON, all, func(w io.Writer) error { return catalog.Write(w, all) })
		},
	}
	command.Flags().BoolVar(&asJSON, "json", false, "print the texts as JSON")
	return command
}

func newVersion(version string) *cobra.Command {
	return cli.Printing("version", "Print the version", func(w io.Writer) error {
		_, err := fmt.Fprintln(w, versionText(version))
		return err
	})
}

func versionText(version string) string { return "enrich " + daemon.Built(version) }
