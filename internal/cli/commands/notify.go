package commands

import (
	"context"
	"errors"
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
	return cli.Group("notify", "List and test notification destinations",
		cli.Asking(opts, "list", "List each destination with its queue and delivery status", cobra.NoArgs,
			func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
				found, err := api.Destinations.Call(ctx, daemon, api.None{})
				return view.Destinations(found), err
			}),
		cli.Asking(opts, "test DESTINATION", "Send a test message to a destination", cobra.ExactArgs(1),
			func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
				found, err := api.SendSample.Call(ctx, daemon, args[0])
				return view.Sample(found), err
			}))
}

func newTail(opts *cli.Options) *cobra.Command {
	var what tail.What
	var since string
	command := &cobra.Command{Use: "tail", Short: "Follow events as they arrive", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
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
				if cfg.Wazuh.Is5() {
					return cli.Usage(errors.New("on Wazuh 5 events are findings in the indexer: search the dashboard for event.module: custom-vault"))
				}
				what.Alerts = cfg.Wazuh.AlertsFile()
			}
			return cli.Failed(tail.Show(cmd.Context(), cmd.OutOrStdout(), what))
		}}
	flags := command.Flags()
	flags.StringVar(&since, "since", "", "begin at a `time`: 2026-11-24, 2026-11-24T14:00:00Z, or 30d or 12h ago; by default now")
	flags.IntVar(&what.Level, "level", 0, "only events of this `level` or higher")
	flags.StringVar(&what.Event, "event", "", "only events of this `kind`, such as response or approval")
	flags.StringVar(&what.Cluster, "cluster", "", "only events about the cluster of this `name`")
	flags.StringVar(&what.Incident, "incident", "", "only events about the incident with this `id`")
	flags.BoolVar(&what.Once, "once", false, "exit after the existing events")
	flags.BoolVar(&what.JSON, "json", false, "print the alerts as Wazuh wrote them, one per line")
	flags.StringVar(&what.Bookmark, "bookmark", "", "`file` to read and save the position in")
	flags.StringVar(&what.Alerts, "alerts", "", "`path` of alerts.json, if the configuration cannot be read")
	return command
}

func newSilence(opts *cli.Options) *cobra.Command {
	return cli.Group("silence", "Silence events for a limited time; responses are not affected", newSilenceAdd(opts),
		cli.Asking(opts, "list", "List silences", cobra.NoArgs, func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			found, err := api.Silences.Call(ctx, daemon, api.None{})
			return view.Silences(found), err
		}),
		cli.Asking(opts, "remove ID", "End a silence early", cobra.ExactArgs(1),
			func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
				found, err := api.EndSilence.Call(ctx, daemon, args[0])
				return view.Said(found), err
			}))
}

func newSilenceAdd(opts *cli.Options) *cobra.Command {
	var s escalation.Silence
	var until string
	command := cli.Asking(opts, "add", "Silence the events of an actor or a rule", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (_ view.Result, err error) {
			if s.Until, err = terminal.ParseUntil(until, time.Now()); err != nil {
				return nil, cli.Usage(err)
			}
			found, err := api.Silence.Call(ctx, daemon, s)
			return view.Silences{found}, err
		})
	command.Flags().StringVar(&s.Subject, "subject", "", "`actor`: a login name, a role, an entity, an accessor, or the "+
		"subject of an incident")
	command.Flags().StringVar(&s.Rule, "rule", "", "`name` of a rule of custom-vault, or id of a rule of Wazuh")
	command.Flags().StringVar(&s.Cluster, "cluster", "", "only in the cluster of this `name`")
	command.Flags().StringVar(&until, "until", "24h", "expiry `time`, at most 30 days from now: 2026-11-24, "+
		"2026-11-24T14:00:00Z, or in 12h or 7d")
	command.Flags().StringVar(&s.Why, "why", "", "`reason` to record in events, the incident and the ledger")
	_ = command.MarkFlagRequired("why") // there is such a flag
	return command
}
