package commands

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/config"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/store/sqlite"
)

func newStore(opts *cli.Options) *cobra.Command {
	return cli.Group("store", "Back up, restore, verify and move the daemon's database",
		newStoreBackup(opts), newStoreRestore(opts), newStoreVerify(opts), newStoreMove(opts), newStoreRetire(opts))
}

func inSQLite(cfg config.Config, err error) (config.Config, error) {
	if err == nil && cfg.Store.URL != "" {
		err = cli.Usage(errors.New("the store is in PostgreSQL (store.url): use its own tools, pg_dump, pg_restore and pg_amcheck"))
	}
	return cfg, err
}

func newStoreMove(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "move", Short: "Copy the SQLite database into the empty one at store.url, while the daemon is stopped", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := opts.LoadAsDaemon()
			if err != nil {
				return err
			}
			moved, err := engines.Move(cmd.Context(), cfg.Store)
			return sayDone(cmd, err, "%d rows are in %s. Start the daemon, and delete the previous database when you no "+
				"longer need it: %s",
				moved.Rows, cfg.Store.URL, moved.Aside)
		},
	}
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
			cfg, err := inSQLite(opts.Load())
			if err != nil {
				return err
			}
			return sayDone(cmd, sqlite.Backup(cmd.Context(), cfg.Store.Dir, args[0]), "the backup is written and verified: %s", args[0])
		},
	}
}

func newStoreRestore(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "restore FILE", Short: "Restore the database from a backup, while the daemon runs", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			backup, err := os.Open(args[0]) // before root's rights are given up
			if err != nil {
				return cli.Usage(err)
			}
			defer backup.Close()
			cfg, err := inSQLite(opts.LoadAsDaemon())
			if err != nil {
				return err
			}
			return sayDone(cmd, sqlite.Restore(cmd.Context(), cfg.Store.Dir, backup),
				"the backup is restored. Delete the previous database when you no longer need it: %s/replaced.*", cfg.Store.Dir)
		},
	}
}

func newStoreVerify(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "verify", Short: "Check every page of the database, without a time limit", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := inSQLite(opts.Load())
			if err != nil {
				return err
			}
			err = sqlite.Verify(cmd.Context(), cfg.Store.Dir)
			if sqlite.Damaged(err) {
				err = fmt.Errorf("%w; restore a backup: enrich store restore FILE", err)
			}
			return sayDone(cmd, err, "no page of the database is damaged")
		},
	}
}
