package commands

import (
	"context"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
)

func newLeak(opts *cli.Options) *cobra.Command {
	var asked service.Leaked
	var file string
	var command *cobra.Command
	command = cli.Asking(opts, "leak", "Find out whose a leaked value or token is", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (_ view.Result, err error) {
			asked.Value, err = cli.ReadValue(ctx, file, command.InOrStdin(), command.ErrOrStderr())
			if interrupted := cli.Interrupted(ctx); interrupted != nil {
				return nil, interrupted
			}
			if err != nil {
				return nil, cli.Usage(err)
			}
			report, err := api.Leak.Call(ctx, daemon, asked)
			return view.Leak(report), err
		})
	cli.RefuseValueArguments(command)
	command.Flags().StringVar(&file, "file", "", "`path` of a file with the value, instead of standard input")
	command.Flags().StringVar(&asked.Cluster, "cluster", "", "`name` of the cluster; needed where several are configured")
	return cli.OfferCSV(command)
}
