package commands

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
)

func newIncidentAck(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "ack ID", "Acknowledge an incident", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			said, err := api.Acknowledge.Call(ctx, daemon, args[0])
			return view.Said(said), err
		})
}

func newIncidentAssign(opts *cli.Options) *cobra.Command {
	var remove bool
	command := cli.Asking(opts, "assign ID [NAME]", "Assign an incident, or remove its assignee", cobra.RangeArgs(1, 2),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			assignment := service.Assignment{ID: args[0]}
			if len(args) == 2 {
				assignment.Assignee = args[1]
			}
			if remove != (assignment.Assignee == "") {
				return nil, cli.Usage(errors.New("give either a name or --none"))
			}
			said, err := api.Assign.Call(ctx, daemon, assignment)
			return view.Said(said), err
		})
	command.Flags().BoolVar(&remove, "none", false, "remove the assignee")
	return command
}

func newIncidentComment(opts *cli.Options) *cobra.Command {
	return cli.Asking(opts, "comment ID TEXT", "Add a comment to an incident", cobra.ExactArgs(2),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			said, err := api.AddComment.Call(ctx, daemon, service.Comment{ID: args[0], Text: args[1]})
			return view.Said(said), err
		})
}

func newIncidentClose(opts *cli.Options) *cobra.Command {
	var verdict string
	var closing service.Closing
	command := cli.Asking(opts, "close ID...", "Close incidents with a verdict", cobra.MinimumNArgs(1),
		func(ctx context.Context, daemon *api.Client, ids []string) (view.Result, error) {
			if err := closing.Verdict.UnmarshalText([]byte(verdict)); err != nil {
				return nil, cli.Usage(err)
			}
			if len(ids) > 1 {
				closed, err := api.CloseIncidents.Call(ctx, daemon, service.BulkClosing{IDs: ids, Verdict: closing.Verdict, Why: closing.Why})
				return view.Said(closed.Said), err
			}
			closing.ID = ids[0]
			said, err := api.CloseIncident.Call(ctx, daemon, closing)
			return view.Said(said), err
		})
	command.Flags().StringVar(&verdict, "verdict", "", "`true` (an attack), false (a false alarm) or benign (real and harmless)")
	command.Flags().StringVar(&closing.Why, "why", "", "`reason`, for the event and the ledger")
	_ = errors.Join(command.MarkFlagRequired("verdict"), command.MarkFlagRequired("why")) // there are such flags
	return command
}
