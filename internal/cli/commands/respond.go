package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/managers"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vaultlookup"
)

func newSeal(opts *cli.Options) *cobra.Command {
	order := response.Command{Action: escalation.Seal}
	var yes, dryRun bool
	var command *cobra.Command
	command = cli.Asking(opts, "seal", "Seal a Vault cluster now", cobra.NoArgs,
		func(ctx context.Context, running *api.Client, _ []string) (said view.Result, err error) {
			err = orStandIn(command, opts, running, func(daemon *api.Client) (err error) {
				if dryRun {
					said, err = cli.CheckOrder(ctx, daemon, order)
					return err
				}
				said, err = cli.CarryOut(ctx, command, daemon, order, func(view.Preview) string {
					if yes {
						return ""
					}
					return "No application gets a secret from this cluster until key holders unseal it. Seal it? [y/N] "
				})
				return err
			})
			return said, err
		})
	command.Flags().StringVar(&order.Why, "reason", "", "`reason` to record in events and the ledger")
	command.Flags().StringVar(&order.Cluster, "cluster", "", "`name` of the cluster, where the configuration has several")
	command.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	command.Flags().BoolVar(&dryRun, "dry-run", false, "only show which nodes would be sealed, what would block the seal, and "+
		"whether the prerequisites are met")
	_ = command.MarkFlagRequired("reason") // there is such a flag
	return command
}

// orStandIn asks the daemon, and where it does not run, does in this process what it would do.
func orStandIn(command *cobra.Command, opts *cli.Options, running *api.Client, ask func(*api.Client) error) error {
	err := ask(running)
	if !errors.Is(err, api.ErrNotRunning) && !errors.Is(err, api.ErrNoLeader) {
		return err
	}
	who, failed := unixhttp.Self() // before this process gives up root's rights
	if failed != nil {
		return errors.Join(err, failed)
	}
	cfg, failed := opts.LoadAsDaemon()
	if failed != nil {
		return failed
	}
	missing := "the daemon does not run"
	if cfg.Store.URL != "" {
		if errors.Is(err, api.ErrNotRunning) {
			err = managers.AskLeader(command.Context(), cfg, who, ask)
		}
		if missing = api.ErrNoLeader.Error(); !errors.Is(err, api.ErrNoLeader) {
			return err
		}
	}
	fmt.Fprintln(command.ErrOrStderr(), "enrich: "+missing+", so this command does it alone")
	return daemon.StandIn(command.Context(), daemonOptions(opts, io.Discard), who, ask)
}

func newDrill(opts *cli.Options) *cobra.Command {
	order := response.Command{Action: escalation.Drill}
	var yes bool
	var command *cobra.Command
	command = cli.Asking(opts, "drill", "Test every step of a seal without sealing", cobra.NoArgs,
		func(ctx context.Context, daemon *api.Client, _ []string) (view.Result, error) {
			return cli.CarryOut(ctx, command, daemon, order, func(preview view.Preview) string {
				viaAgent := slices.ContainsFunc(preview.Nodes, func(n response.ProposedNode) bool { return n.Agent != "" || n.Ways() == "" })
				if yes || !preview.Drilled.IsZero() || !viaAgent {
					return ""
				}
				return "No drill has succeeded with these agents yet. An older package does not answer. If you have changed\n" +
					"wazuh.api.drill_command, a vault-seal from before December 2026 takes a drill for an order to SEAL.\n" +
					"Has each of them the present one? [y/N] "
			})
		})
	command.Flags().StringVar(&order.Why, "reason", "to see whether a seal would work", "`reason` to record in events and the ledger")
	command.Flags().StringVar(&order.Cluster, "cluster", "", "`name` of the cluster, where the configuration has several")
	command.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	return command
}

func newRevoke(opts *cli.Options) *cobra.Command {
	var asked service.Revoking
	var lasts time.Duration
	var dryRun bool
	var command *cobra.Command
	command = cli.Asking(opts, "revoke ACCESSOR|NAME", "Revoke a token, or disable an entity", cobra.ExactArgs(1),
		func(ctx context.Context, running *api.Client, args []string) (said view.Result, err error) {
			if asked.Whom, err = vaultlookup.ReadKey(args[0], command.InOrStdin()); err != nil {
				return nil, cli.Usage(err)
			}
			if lasts < 0 || lasts%time.Second != 0 {
				return nil, cli.Usage(errors.New("--for takes whole seconds, minutes or hours, such as 4h"))
			}
			asked.ForS = int64(lasts.Seconds())
			revoke := func(daemon *api.Client) error {
				if dryRun {
					found, err := api.Revocable.Call(ctx, daemon, asked)
					said = view.Said(found.Said)
					return err
				}
				ordered, err := api.Revoke.Call(ctx, daemon, asked)
				if err == nil {
					ordered, err = daemon.Await(ctx, ordered, cli.Progress(command))
				}
				said = view.Ordered{Standing: ordered}
				return err
			}
			if cfg, unread := config.Load(opts.Config); unread != nil || cfg.Store.URL == "" { // there is no database that could be down
				err = revoke(running)
			} else {
				err = orStandIn(command, opts, running, revoke)
			}
			return said, err
		})
	command.Flags().StringVar(&asked.Why, "reason", "", "`reason` to record in events and the ledger")
	command.Flags().StringVar(&asked.Cluster, "cluster", "", "`name` of the cluster; needed where several are configured")
	command.Flags().DurationVar(&lasts, "for", 0, "how long an entity is disabled, such as 4h; by default until enrich undo")
	command.Flags().BoolVar(&dryRun, "dry-run", false, "only show what would happen, and what would block it")
	_ = command.MarkFlagRequired("reason") // there is such a flag
	return command
}

func newUndo(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "undo INCIDENT|NAME", "Re-enable entities that custom-vault disabled", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			found, err := api.Undo.Call(ctx, daemon, service.Undoing{Of: args[0]})
			return view.Said(found), err
		})
}

func newRelease(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "release INCIDENT|PLAN", "Release a seal before you unseal, and list what to rotate",
		cobra.ExactArgs(1), func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			found, err := api.Release.Call(ctx, daemon, args[0])
			return view.Checklist(found), err
		})
}

func newIncidentRotate(opts *cli.Options) *cobra.Command {
	var why string
	command := cli.Asking(opts, "rotate ID [ITEM]...", "List what to revoke or rotate, and mark items complete",
		cobra.MinimumNArgs(1), func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			found, err := api.Rotate.Call(ctx, daemon, service.Ticks{ID: args[0], Items: args[1:], Why: why})
			return view.Checklist(found), err
		})
	command.Flags().StringVar(&why, "why", "", "`text` that describes what you did about the items")
	return command
}
