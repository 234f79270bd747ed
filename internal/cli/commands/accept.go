package commands

import (
	"context"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
)

func newRulesAccept(opts *cli.Options) *cobra.Command {
	var yes bool
	command := cli.Asking(opts, "accept [RULE]...", "Review and arm new response rules", cobra.ArbitraryArgs,
		func(ctx context.Context, daemon *api.Client, names []string) (view.Result, error) {
			preview, err := api.NewRules.Call(ctx, daemon, api.None{})
			shown := view.NewRules{Preview: preview, Accepted: []string{}}
			if err != nil || !yes {
				return shown, err
			}
			if len(names) == 0 {
				for _, rule := range preview.Rules {
					names = append(names, rule.Name)
				}
			}
			if len(names) > 0 {
				shown.Accepted = names
				_, err = api.AcceptRules.Call(ctx, daemon, service.Accepting{Rules: names})
			}
			return shown, err
		})
	command.Flags().BoolVarP(&yes, "yes", "y", false, "accept the named rules, or all; without it, only show them")
	return command
}
