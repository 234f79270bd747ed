package commands

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
)

func newStatus(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "status", "Show the daemon's health, and how to fix problems", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := daemon.Status(ctx)
			return view.Status(found), err
		})
}

func newApprovals(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "approvals", "List the responses that are waiting for approval", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := api.Approvals.Call(ctx, daemon, api.None{})
			return append(view.Approvals{}, found...), err // never null in JSON
		})
}

func newAnswer(opts *cli.Options, use, short string, yes bool) *cobra.Command {
	var why string
	command := cli.Asking(opts, use+" ID", short, cobra.ExactArgs(1), func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
		if !yes && strings.TrimSpace(why) == "" {
			return nil, cli.Usage(errors.New("a reason is required: --why REASON"))
		}
		found, err := api.Answer.Call(ctx, daemon, service.Answer{ID: args[0], Yes: yes, Why: why})
		return view.Answered(found), err
	})
	command.Flags().StringVar(&why, "why", "", "`reason` to record in the event and the ledger")
	if !yes {
		_ = command.MarkFlagRequired("why") // there is such a flag
	}
	return command
}

// newHalting makes a command that stops all responses or allows them again. Its arguments say why.
func newHalting(opts *cli.Options, use, short string, do func(*api.Client, context.Context, string) (service.Said, error)) *cobra.Command {
	return cli.Asking(opts, use+" [WHY]...", short, cobra.ArbitraryArgs, func(ctx context.Context, daemon *api.Client, why []string) (view.Result, error) {
		found, err := do(daemon, ctx, strings.Join(why, " "))
		return view.Said(found), err
	})
}
