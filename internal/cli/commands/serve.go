package commands

import (
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon"
	"custom-vault/internal/daemon/groups"
	"custom-vault/internal/platform/process"
)

func newServe(opts *cli.Options) *cobra.Command {
	var since time.Duration
	command := &cobra.Command{
		Use: "serve", Short: "Run the daemon: follow alerts, enrich, publish, decide, respond", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			reload := make(chan os.Signal, 1)
			signal.Notify(reload, syscall.SIGHUP)
			defer signal.Stop(reload)
			feed, err := process.WatchdogInterval(os.Getenv("WATCHDOG_USEC"), os.Getenv("WATCHDOG_PID"), os.Getpid())
			if err != nil {
				return cli.Usage(err)
			}
			o := daemonOptions(opts, cmd.ErrOrStderr())
			o.Since, o.Manager, o.FeedEvery = since, process.SystemdAt(os.Getenv("NOTIFY_SOCKET")), feed
			return cli.Failed(daemon.Serve(cmd.Context(), reload, o))
		},
	}
	command.Flags().DurationVar(&since, "since", 0, "on the first start, or after the store was lost, begin with alerts this "+
		"old, such as 24h; they never cause a response")
	return command
}

func daemonOptions(opts *cli.Options, stderr io.Writer) daemon.Options {
	load := func() (config.Config, error) {
		cfg, err := config.Load(opts.Config)
		return groups.Resolving(cfg), err
	}
	return daemon.Options{Load: load, ConfigPath: opts.Config, Version: opts.Version, Stderr: stderr}
}
