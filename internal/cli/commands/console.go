package commands

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/terminal"
)

func newConsole(opts *cli.Options) *cobra.Command {
	invite := cli.Asking(opts, "invite NAME", "Print a link that registers one passkey", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			issued, err := api.Invite.Call(ctx, daemon, service.Inviting{Name: args[0]})
			return view.Issued(issued), err
		})
	list := cli.Asking(opts, "list", "Show passkeys, invitations and tokens", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := api.Credentials.Call(ctx, daemon, api.None{})
			return view.Credentials(found), err
		})
	remove := cli.Asking(opts, "remove ID|NAME", "Remove a passkey, an invitation, a token or an account", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			said, err := api.RemoveCredentials.Call(ctx, daemon, args[0])
			return view.Said(said), err
		})
	return cli.Group("console", "Manage access to the web console and its API", invite, newConsoleToken(opts), list, remove)
}

func newConsoleToken(opts *cli.Options) *cobra.Command {
	var may []string
	var until string
	command := cli.Asking(opts, "token NAME", "Create a token for the JSON API", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (_ view.Result, err error) {
			asked := service.Issuing{Name: args[0]}
			if asked.Until, err = terminal.ParseUntil(until, time.Now()); err != nil {
				return nil, cli.Usage(err)
			}
			for _, right := range may {
				asked.May = append(asked.May, access.Right(right))
			}
			issued, err := api.IssueToken.Call(ctx, daemon, asked)
			return view.Issued(issued), err
		})
	command.Flags().StringSliceVar(&may, "may", nil, "comma-separated `permissions`: look, read, halt, resume, silence, close, "+
		"seal, revoke, drill")
	command.Flags().StringVar(&until, "until", "90d", "expiry `time`, within a year: 2027-03-01, or in 12h or 30d")
	_ = command.MarkFlagRequired("may") // there is such a flag
	return command
}
