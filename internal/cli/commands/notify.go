package commands

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/tail"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/terminal"
)

func newNotify(opts *cli.Options) *cobra.Command {
	return cli.Group("notify", "See and try who is told of events besides Wazuh",
		cli.Asking(opts, "list", "Show each destination: what waits for it, and whether it takes messages", cobra.NoArgs,
			func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
				found, err := api.Destinations.Call(ctx, daemon, api.None{})
				return view.Destinations(found), err
			}),
		cli.Asking(opts, "test DESTINATION", "Send a marked sample to a destination, and show its answer", cobra.ExactArgs(1),
			func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
				found, err := api.SendSample.Call(ctx, daemon, args[0])
				return view.Sample(found), err
			}))
}

func newTail(opts *cli.Options) *cobra.Command {
	var what tail.What
	var since string
	command := &cobra.Command{Use: "tail", Short: "Show events as they come", Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) (err error) {
		if since != "" {
			if what.Since, err = terminal.ParseSince(since, time.Now()); err != nil {
				return cli.Usage(err)
			}
		}
		if what.Alerts == "" {
			cfg, err := opts.Load()
			if err != nil {
				return err
			}
			what.Alerts = cfg.Wazuh.AlertsFile()
		}
		return cli.Failed(tail.Show(cmd.Context(), cmd.OutOrStdout(), what))
	}}
	flags := command.Flags()
	flags.StringVar(&since, "since", "", "begin at a `time`: 2026-11-24, 2026-11-24T14:00:00Z, or 30d or 12h ago; by default now")
	flags.IntVar(&what.Level, "level", 0, "only events of this `level` and more")
	flags.StringVar(&what.Event, "event", "", "only events of this `kind`, such as response or approval")
	flags.StringVar(&what.Cluster, "cluster", "", "only events about the cluster of this `name`")
	flags.StringVar(&what.Incident, "incident", "", "only events about the incident with this `id`")
	flags.BoolVar(&what.Once, "once", false, "end when all that is there was shown")
	flags.BoolVar(&what.JSON, "json", false, "print the alerts as Wazuh has written them, one a line")
	flags.StringVar(&what.Bookmark, "bookmark", "", "`file` that says where to go on; it is written, too")
	flags.StringVar(&what.Alerts, "alerts", "", "`path` of alerts.json, if the configuration cannot be read")
	return command
}

func newSilence(opts *cli.Options) *cobra.Command {
	return cli.Group("silence", "Make events quiet for a while, but never a response", newSilenceAdd(opts),
		cli.Asking(opts, "list", "Show what is silenced", cobra.NoArgs, func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := api.Silences.Call(ctx, daemon, api.None{})
			return view.Silences(found), err
		}),
		cli.Asking(opts, "remove ID", "End a silence before its time", cobra.ExactArgs(1), func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			found, err := api.EndSilence.Call(ctx, daemon, args[0])
			return view.Said(found), err
		}))
}

func newSilenceAdd(opts *cli.Options) *cobra.Command {
	var s escalation.Silence
	var until string
	command := cli.Asking(opts, "add", "Make events about an actor or of a rule quiet for a while", cobra.NoArgs, func(ctx context.Context, daemon *api.Client, _ []string) (_ view.Result, err error) {
		if s.Until, err = terminal.ParseUntil(until, time.Now()); err != nil {
			return nil, cli.Usage(err)
		}
		found, err := api.Silence.Call(ctx, daemon, s)
		return view.Silences{found}, err
	})
	command.Flags().StringVar(&s.Subject, "subject", "", "`actor`: a login name, a role, an entity, an accessor, or what an incident calls its subject")
	command.Flags().StringVar(&s.Rule, "rule", "", "`name` of a rule of custom-vault, or id of a rule of Wazuh")
	command.Flags().StringVar(&s.Cluster, "cluster", "", "only in the cluster of this `name`")
	command.Flags().StringVar(&until, "until", "24h", "`time` when it ends, at most 30 days from now: 2026-11-24, 2026-11-24T14:00:00Z, or in 12h or 7d")
	command.Flags().StringVar(&s.Why, "why", "", "`reason`, which events, the incident and the ledger show")
	_ = command.MarkFlagRequired("why") // there is such a flag
	return command
}
