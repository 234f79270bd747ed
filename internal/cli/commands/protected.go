package commands

import (
	"context"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
)

func newProtected(opts *cli.Options) *cobra.Command {
	list := cli.Asking(opts, "list", "Show which identities the protected names are pinned to", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := api.ProtectedNames.Call(ctx, daemon, api.None{})
			return view.ProtectedNames(found), err
		})
	var asked service.Pinning
	pin := cli.Asking(opts, "pin NAME", "Pin a protected name to the identity that it matches now", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			asked.Name = args[0]
			found, err := api.Pin.Call(ctx, daemon, asked)
			return view.ProtectedNames{found}, err
		})
	pin.Flags().StringVar(&asked.Cluster, "cluster", "", "`name` of the cluster; needed where several are configured")
	pin.Flags().StringArrayVar(&asked.To, "to", nil, "`identity` to protect: an entity id, or a name with its mount; may be repeated")
	return cli.Group("protected", "Show or change which identities are exempt from responses", list, pin)
}
