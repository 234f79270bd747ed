package commands

import (
	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/setup"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/probe"
)

func newCheck(opts *cli.Options) *cobra.Command {
	command := &cobra.Command{Use: "check", Short: "Run all health checks, and print a fix for each problem", Args: cobra.NoArgs}
	asJSON := command.Flags().Bool("json", false, "print the results as JSON")
	canary := command.Flags().Bool("canary", false, "also send a test event through Wazuh, and test the decoys")
	address := command.Flags().String("indexer", "", "`address` of the Wazuh indexer, to check its index template")
	ca := command.Flags().String("indexer-ca", "/etc/filebeat/certs/root-ca.pem", "PEM `file` with its CA")
	user := command.Flags().String("indexer-user", "admin", "`name` of a user who may read its templates")
	password := command.Flags().String("indexer-password-file", "", "`file` with that user's password")
	command.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		var indexer *probe.Indexer
		if *address != "" {
			if indexer, err = probe.NewIndexer(*address, *ca, *user, *password); err != nil {
				return cli.Usage(err)
			}
		}
		installation, err := probe.Open(cmd.Context(), opts.Config, opts.Version, setup.State)
		if err != nil {
			return cli.Coded(err)
		}
		installation.Indexer = indexer
		report := view.Check(installation.Check(cmd.Context(), *canary))
		if err := cli.Show(cmd, *asJSON, report, report.Write); err != nil {
			return err
		}
		return report.Verdict()
	}
	return command
}
