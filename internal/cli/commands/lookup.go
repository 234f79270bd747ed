package commands

import (
	"fmt"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/vaultlookup"
)

func newLookup(opts *cli.Options) *cobra.Command {
	var asJSON bool
	var cluster string
	command := &cobra.Command{
		Use: "lookup ACCESSOR|HASH|NAME", Short: "Look up a token's owner and permissions in Vault", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := vaultlookup.ReadKey(args[0], cmd.InOrStdin())
			if err != nil {
				return cli.Usage(err)
			}
			return runLookup(cmd, opts, cluster, key, asJSON)
		},
	}
	command.Flags().BoolVar(&asJSON, "json", false, "print the identity as JSON")
	command.Flags().StringVar(&cluster, "cluster", "", "name of the cluster; needed where several are configured")
	return command
}

func runLookup(cmd *cobra.Command, opts *cli.Options, name, key string, asJSON bool) error {
	cfg, err := opts.LoadAsDaemon()
	if err != nil {
		return err
	}
	cluster, err := cfg.ClusterToAsk(name)
	if err != nil {
		return cli.Usage(err)
	}
	who, note, err := vaults.WhoIs(cmd.Context(), cfg, cluster, key, logs.Warnings(cmd.ErrOrStderr()))
	if err := cli.Interrupted(cmd.Context()); err != nil {
		return err
	}
	if note != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "enrich:", display.Visible(note))
	}
	if err != nil && who.Rung == identity.RungNone {
		return cli.Coded(err)
	}
	if failure := cli.Show(cmd, asJSON, who, who.Describe().Write); failure != nil {
		return failure
	}
	return cli.Coded(err)
}
