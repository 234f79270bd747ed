package commands

import (
	"errors"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/setup"
)

func newSetup(opts *cli.Options) *cobra.Command {
	s := setup.Setup{Answers: setup.Default()}
	var answers string
	var undo bool
	command := &cobra.Command{Use: "setup", Short: "Set up custom-vault on this Wazuh manager, or undo the setup", Args: cobra.NoArgs}
	flags := command.Flags()
	flags.StringVar(&s.Home, "home", s.Home, "`folder` of the Wazuh manager")
	flags.BoolVar(&s.Yes, "yes", false, "apply the changes without asking")
	flags.BoolVar(&s.Diff, "diff", false, "show every changed line and every request")
	flags.BoolVar(&s.Restart, "restart", false, "restart the manager and start the daemon at the end")
	flags.StringArrayVar(&s.Nodes, "node", nil, "`address` of a Vault node, or AGENT=ADDRESS; may be repeated; otherwise VAULT_ADDR")
	flags.StringVar(&s.VaultCA, "vault-ca", "", "PEM `file` with the CA of the Vault nodes; otherwise VAULT_CACERT")
	flags.StringVar(&s.VaultToken, "vault-token-file", "", "`file` with an administrator's token of Vault, - for stdin; otherwise VAULT_TOKEN of the environment")
	flags.StringVar(&s.Cluster, "cluster", s.Cluster, "`name` for the Vault cluster")
	flags.StringVar(&s.AuditLog, "audit-log", s.AuditLog, "`file` on the Vault nodes, to which the audit device writes")
	flags.StringVar(&s.Group, "group", s.Group, "`group` whose agent.conf names Vault's logs; otherwise a group of each node's agent")
	flags.StringArrayVar(&s.ServerLogs, "server-log", s.ServerLogs, "`file` with Vault's server log, or journald; may be repeated")
	flags.StringVar(&s.VaultUnit, "vault-unit", "", "systemd `unit` that vault-seal may restart if Vault denies the seal")
	flags.BoolVar(&s.AppRole, "approle", false, "let the daemon log in by AppRole, not with a token")
	flags.BoolVar(&s.Responder, "responder", false, "also create the token that revokes tokens and disables entities; arms nothing")
	flags.BoolVar(&s.Direct, "direct", false, "let the nodes also accept commands without Wazuh, on port 8210")
	flags.StringVar(&s.DirectCert, "direct-cert", "", "certificate `file` on the nodes for --direct; otherwise "+
		"/opt/vault/tls/tls.crt")
	flags.StringVar(&s.DirectKey, "direct-key", "", "`file` on the nodes with its key; otherwise /opt/vault/tls/tls.key")
	flags.StringVar(&s.APIAddress, "api-address", "", "`address` of the Wazuh API, if it does not listen on localhost")
	flags.StringVar(&s.APICA, "api-ca", "", "PEM `file` with its certificate or CA, if it runs on another manager")
	flags.StringVar(&s.APIUser, "api-user", s.APIUser, "`name` of a Wazuh API administrator, used to create the daemon's user")
	flags.StringVar(&s.APIPassword, "api-password-file", "", "`file` with that administrator's password")
	flags.StringVar(&s.Indexer, "indexer", "", "Wazuh 5: `address` of the indexer; otherwise the manager's")
	flags.StringVar(&s.IndexerCA, "indexer-ca", "", "Wazuh 5: PEM `file` with its CA; otherwise the manager's")
	flags.StringVar(&s.IndexerUser, "indexer-user", s.IndexerUser, "Wazuh 5: `name` of an administrator of the indexer")
	flags.StringVar(&s.IndexerPassword, "indexer-password-file", "", "Wazuh 5: `file` with that administrator's password")
	flags.BoolVar(&s.IndexerCommands, "indexer-commands", false, "Wazuh 5: send seal commands through the indexer to nodes without --direct")
	flags.StringVar(&s.Deploy, "deploy", "", "write files for containers into the folder of --print; the `target` is docker, docker-cluster or kubernetes")
	flags.StringVar(&s.Image, "image", "", "with --deploy: `name` of the image in your registry; otherwise custom-vault:VERSION")
	flags.StringVar(&s.VaultChart, "vault-chart", "", "with --deploy kubernetes: `namespace/name` of the StatefulSet of HashiCorp's chart, in place of --node")
	flags.IntVar(&s.VaultReplicas, "vault-replicas", s.VaultReplicas, "`number` of its pods")
	flags.StringVar(&s.VaultTLSSecret, "vault-tls-secret", s.VaultTLSSecret, "`name` of the Secret with Vault's tls.crt and tls.key")
	flags.BoolVar(&s.ScaleToZero, "scale-to-zero", false, "let a seal scale that StatefulSet to zero, and write the role for it")
	flags.StringVar(&s.ConsoleURL, "console-url", "", "with --deploy: expose the console, which users open at this `address`")
	flags.StringVar(&s.StoreURL, "store-url", "", "with --deploy: `address` of your own PostgreSQL, in place of the one in the files")
	flags.StringVar(&s.StoreCA, "store-ca", "", "PEM `file` with its CA")
	flags.StringVar(&s.Dashboard, "dashboard", "", "`address` of Wazuh's dashboard: only import the dashboards there")
	flags.StringVar(&s.DashboardCA, "dashboard-ca", "", "PEM `file` with its CA; otherwise those of the operating system")
	flags.StringVar(&s.DashboardUser, "dashboard-user", s.DashboardUser, "`name` of a user who may write saved objects")
	flags.StringVar(&s.DashboardPassword, "dashboard-password-file", "", "`file` with that user's password")
	flags.StringVar(&s.DashboardTenant, "dashboard-tenant", "", "`name` of the tenant, if not the user's default one")
	flags.StringVar(&answers, "answers", "", "YAML `file` with values for these flags; flags on the command line take precedence")
	flags.StringVar(&s.Backups, "backups", setup.DefaultBackups, "`folder` for backups of the changed files")
	flags.StringVar(&s.Print, "print", "", "`folder` to write each host's files to, without changing this host, Vault "+
		"or the Wazuh API")
	flags.BoolVar(&undo, "undo", false, "restore the state from before the first enrich setup")
	command.RunE = func(cmd *cobra.Command, _ []string) error {
		cmd.Flags().Visit(func(flag *pflag.Flag) { s.Flags = append(s.Flags, flag.Name) })
		if answers != "" {
			if err := s.Read(answers, flags.Changed); err != nil {
				return cli.Usage(err)
			}
		}
		for _, path := range []*string{&s.Home, &opts.Config} {
			whole, err := filepath.Abs(*path)
			if err != nil {
				return cli.Failed(err)
			}
			*path = whole
		}
		if s.Responder && s.Print+s.Deploy+s.Dashboard != "" {
			return cli.Usage(errors.New("--responder changes Vault, so it cannot be combined with --print, --deploy or --dashboard"))
		}
		s.Config, s.Version, s.In, s.Out = opts.Config, opts.Version, cmd.InOrStdin(), cmd.OutOrStdout()
		return cli.Coded(s.Run(cmd.Context(), undo, cmd.ErrOrStderr()))
	}
	return command
}
