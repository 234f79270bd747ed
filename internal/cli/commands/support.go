package commands

import (
	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/support"
)

func newSupport(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "support", Short: "Print diagnostics for a bug report, without secrets", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Coded(support.Write(cmd.Context(), cmd.OutOrStdout(), opts.Config, opts.Version))
		},
	}
}
