package commands

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/managers"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/store/sqlite"
)

// sharing is for a command that may halt, or ask Vault with the daemon's token. On one of several managers it then tells the others,
// unless a daemon runs that does.
func sharing(opts *cli.Options, command *cobra.Command) *cobra.Command {
	run := command.RunE
	command.RunE = func(cmd *cobra.Command, args []string) error {
		defer func() {
			cfg, err := config.Load(opts.Config)
			if err != nil || cfg.Store.URL == "" || sqlite.InUse(cfg.Store.Dir) {
				return
			}
			if err := managers.Share(cmd.Context(), cfg); err != nil {
				cli.Warn(cmd.ErrOrStderr(), "the other managers were not informed of this command: "+err.Error())
			}
		}()
		return run(cmd, args)
	}
	return command
}

// haltAll succeeds only once the halt counts on every manager.
func haltAll(opts *cli.Options) func(*api.Client, context.Context, string) (service.Said, error) {
	return func(daemon *api.Client, ctx context.Context, why string) (service.Said, error) {
		said, err := daemon.Halt(ctx, why)
		if !errors.Is(err, api.ErrHaltInFile) {
			return said, err
		}
		cfg, err := opts.Load()
		if err == nil {
			err = managers.ShareHalt(ctx, cfg)
		}
		if err != nil {
			return said, fmt.Errorf("%w\n%w", api.ErrHaltUnshared, err)
		}
		return service.Said{Text: "all managers are halted, until you run enrich resume here (" + cfg.Decide.HaltFile + ")"}, nil
	}
}

func newStoreRetire(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "retire MANAGER", Short: "Remove a manager that is permanently gone from a high availability group", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg, err := opts.Load()
			if err != nil {
				return err
			}
			return sayDone(cmd, managers.Retire(cmd.Context(), cfg, args[0]), "%s is retired; it rejoins if "+
				"its daemon starts", args[0])
		},
	}
}
