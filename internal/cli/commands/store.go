package commands

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/store/sqlite"
)

func newStore(opts *cli.Options) *cobra.Command {
	return cli.Group("store", "Back up, restore and verify the daemon's database",
		newStoreBackup(opts), newStoreRestore(opts), newStoreVerify(opts))
}

func sayDone(cmd *cobra.Command, err error, format string, args ...any) error {
	if err == nil {
		_, err = fmt.Fprintf(cmd.OutOrStdout(), format+"\n", args...)
	}
	return cli.Coded(err)
}

func newStoreBackup(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "backup FILE", Short: "Copy the database into a new file, while the daemon runs", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg, err := opts.Load()
			if err != nil {
				return err
			}
			return sayDone(cmd, sqlite.Backup(cmd.Context(), cfg.Store.Dir, args[0]), "the backup is written and verified: %s", args[0])
		},
	}
}

func newStoreRestore(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "restore FILE", Short: "Put a backup in place of the database, while the daemon runs", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			backup, err := os.Open(args[0]) // before root's rights are given up
			if err != nil {
				return cli.Usage(err)
			}
			defer backup.Close()
			cfg, err := opts.LoadAsDaemon()
			if err != nil {
				return err
			}
			return sayDone(cmd, sqlite.Restore(cmd.Context(), cfg.Store.Dir, backup),
				"the backup is the store now. Delete the database of before when you no longer need it: %s/replaced.*", cfg.Store.Dir)
		},
	}
}

func newStoreVerify(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "verify", Short: "Read every page of the database, however long it takes", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := opts.Load()
			if err != nil {
				return err
			}
			err = sqlite.Verify(cmd.Context(), cfg.Store.Dir)
			if sqlite.Damaged(err) {
				err = fmt.Errorf("%w; put a backup back: enrich store restore FILE", err)
			}
			return sayDone(cmd, err, "no page of the database is damaged")
		},
	}
}
