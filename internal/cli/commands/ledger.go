package commands

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/audit"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

func newLedger(opts *cli.Options) *cobra.Command {
	flags := &cli.StoreOptions{Options: opts}
	command := cli.Group("ledger", "Show and verify the tamper-evident record of decisions and responses", newLedgerShow(flags),
		newLedgerVerify(flags), newLedgerHead(flags))
	command.PersistentFlags().StringVar(&flags.Store, "store", "", "`folder` with a copy of the store, instead of the configured one")
	return command
}

func newLedgerShow(flags *cli.StoreOptions) *cobra.Command {
	var incident string
	var from int64
	command := &cobra.Command{
		Use: "show", Short: "Show the ledger's entries", Args: cobra.NoArgs,
		RunE: flags.Reads(func(cmd *cobra.Command, kept *store.Reader, _ string, _ []string) error {
			var unwritten error
			err := service.NewHistory(kept).Ledger(cmd.Context(), access.StoreReader(), incident, from, func(row ledger.Row) bool {
				unwritten = view.LedgerRow(cmd.OutOrStdout(), row, flags.JSON)
				return unwritten == nil
			})
			return cli.Failed(errors.Join(err, unwritten))
		}),
	}
	command.Flags().StringVar(&incident, "incident", "", "only entries about the incident with this `id`")
	command.Flags().Int64Var(&from, "from", 0, "begin with the entry of this `number`")
	command.Flags().BoolVar(&flags.JSON, "json", false, "print each entry as a line of JSON, as stored")
	return command
}

func newLedgerVerify(flags *cli.StoreOptions) *cobra.Command {
	var anchors, keys []string
	command := &cobra.Command{
		Use: "verify", Short: "Check the ledger for tampering",
		Args: cobra.ArbitraryArgs, // shells make several files of one pattern
		RunE: flags.Reads(func(cmd *cobra.Command, kept *store.Reader, dir string, more []string) error {
			if len(anchors) == 0 && len(more) > 0 {
				return cli.Usage(errors.New("name files of alerts.json with --anchors"))
			}
			anchors = append(anchors, more...)
			report, err := audit.Verify(cmd.Context(), kept, anchors, append(keys, audit.KeyIn(dir)...), sqlite.InUse(dir))
			if err != nil {
				return cli.Coded(err)
			}
			err = cli.Show(cmd, flags.JSON, report, func(w io.Writer) error { return report.Write(w, len(anchors) > 0) })
			switch {
			case err != nil:
				return err
			case !report.Sound():
				return &exit.Error{Code: exit.Failed}
			case !report.Proved(len(anchors) > 0):
				return &exit.Error{Code: exit.Unproved}
			}
			return nil
		}),
	}
	command.Flags().StringSliceVar(&anchors, "anchors", nil, "alerts.json `files`, optionally compressed, or heads from "+
		"enrich ledger head")
	command.Flags().StringArrayVar(&keys, "key", nil, "the ledger's expected public `key`")
	command.Flags().BoolVar(&flags.JSON, "json", false, "print the findings as JSON")
	return command
}

func newLedgerHead(flags *cli.StoreOptions) *cobra.Command {
	return &cobra.Command{
		Use: "head", Short: "Print the ledger's signed head, to keep elsewhere", Args: cobra.NoArgs,
		RunE: flags.Reads(func(cmd *cobra.Command, kept *store.Reader, dir string, _ []string) error {
			return cli.Coded(audit.WriteHead(cmd.Context(), cmd.OutOrStdout(), kept, dir))
		}),
	}
}

func newIncidentCertificate(opts *cli.Options) *cobra.Command {
	return cli.Reading(opts, "certificate ID|last|PLAN", "Print the signed proof that a cluster was sealed", cobra.ExactArgs(1),
		func(ctx context.Context, history service.History, args []string) (view.Result, error) {
			found, err := history.Certificate(ctx, access.StoreReader(), args[0])
			return view.Certificate(found), err
		})
}

func newVerify(opts *cli.Options) *cobra.Command {
	var keys []string
	var asJSON bool
	command := &cobra.Command{Use: "verify FILE", Short: "Verify the certificate of a seal", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(keys) == 0 { // on the manager the key is at hand
				if cfg, err := opts.Load(); err == nil {
					keys = audit.KeyIn(cfg.Store.Dir)
				}
			}
			if len(keys) == 0 {
				return cli.Usage(errors.New("name the public key of the manager's ledger: --key KEY (enrich ledger verify prints it there)"))
			}
			genuine, err := audit.OpenCertificate(args[0], keys)
			if err != nil {
				return cli.Coded(err)
			}
			return cli.Show(cmd, asJSON, genuine.Certificate, genuine.Write)
		}}
	command.Flags().StringArrayVar(&keys, "key", nil, "public `key` of the manager's ledger; optional on the manager itself")
	command.Flags().BoolVar(&asJSON, "json", false, "print the certificate's content as JSON")
	return command
}
