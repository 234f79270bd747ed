package commands

import (
	"context"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/decoy"
)

func newDecoy(opts *cli.Options) *cobra.Command {
	list := cli.Asking(opts, "list", "List the decoys, with their last use", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := api.Decoys.Call(ctx, daemon, api.None{})
			return view.Decoys(found), err
		})
	test := cli.Asking(opts, "test ID", "Use a decoy, and check that the daemon notices", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			result, err := api.TestDecoy.Call(ctx, daemon, args[0])
			return view.DecoyTest(result), err
		})
	remove := cli.Asking(opts, "remove ID", "Remove a decoy", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			said, err := api.RemoveDecoy.Call(ctx, daemon, args[0])
			return view.Said(said), err
		})
	return cli.Group("decoy", "Plant fake credentials that reveal a theft", newDecoyCreate(opts), cli.OfferCSV(list), test, remove)
}

func newDecoyCreate(opts *cli.Options) *cobra.Command {
	var asked service.NewDecoy
	command := cli.Asking(opts, "create PLACE", "Create a decoy for one place", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			asked.Place = args[0]
			if err := asked.Normalize(); err != nil {
				return nil, cli.Usage(err)
			}
			created, err := api.CreateDecoy.Call(ctx, daemon, asked)
			return view.CreatedDecoy(created), err
		})
	command.Flags().StringVar((*string)(&asked.Kind), "kind", string(decoy.Token), "`token`, approle or secret")
	command.Flags().StringVar(&asked.Cluster, "cluster", "", "`name` of the cluster; needed where several are configured")
	return command
}
