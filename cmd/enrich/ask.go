package main

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/daemon/api"
)

func newStatus(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "status", "Show whether the daemon works, what is wrong, and what to do", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Finder, _ []string) (cli.Said, error) {
			return daemon.Status(ctx)
		})
}

func newApprovals(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "approvals", "Show which responses wait until people approve them", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Finder, _ []string) (cli.Said, error) {
			return daemon.Approvals(ctx)
		})
}

func newAnswer(opts *cli.Options, use, short string, yes bool) *cobra.Command {
	var why string
	command := cli.Asking(opts, use+" ID", short, cobra.ExactArgs(1), func(ctx context.Context, daemon *api.Finder, args []string) (cli.Said, error) {
		if !yes && strings.TrimSpace(why) == "" {
			return nil, cli.Usage(errors.New("say why: --why REASON"))
		}
		return daemon.Answer(ctx, args[0], api.Answer{Yes: yes, Why: why})
	})
	command.Flags().StringVar(&why, "why", "", "`reason`, which the event and the ledger show")
	if !yes {
		_ = command.MarkFlagRequired("why") // there is such a flag
	}
	return command
}

// newHalting makes a command that stops all responses or allows them again. Its arguments say why.
func newHalting(opts *cli.Options, use, short string, do func(*api.Finder, context.Context, string) (api.Said, error)) *cobra.Command {
	return cli.Asking(opts, use+" [WHY]...", short, cobra.ArbitraryArgs, func(ctx context.Context, daemon *api.Finder, why []string) (cli.Said, error) {
		return do(daemon, ctx, strings.Join(why, " "))
	})
}
