package commands

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/pipeline"
)

func newBaseline(opts *cli.Options) *cobra.Command {
	show := cli.Asking(opts, "show NAME", "Show the baseline of an identity", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			found, err := api.Baseline.Call(ctx, daemon, args[0])
			return view.Baselines(found), err
		})
	var why string
	reset := cli.Asking(opts, "reset NAME", "Reset the baseline of an identity", cobra.ExactArgs(1),
		func(ctx context.Context, daemon *api.Client, args []string) (view.Result, error) {
			said, err := api.ResetBaseline.Call(ctx, daemon, service.Resetting{ID: args[0], Why: why})
			return view.Said(said), err
		})
	reset.Flags().StringVar(&why, "why", "", "`reason` to record in the ledger")
	_ = reset.MarkFlagRequired("why") // there is such a flag
	return cli.Group("baseline", "Show or reset baselines", show, reset)
}

// teach hands what a scan has learned to the daemon, and says how many baselines it has taken. Parts count only with the last.
func teach(ctx context.Context, daemon *api.Client, cluster string, memory *pipeline.Memory) (said string, err error) {
	var rows []baseline.Row
	memory.Baselines(func(b *baseline.Baselines) { rows = b.Rows() })
	taken, all, lesson := 0, len(rows), service.Lesson{Cluster: cluster, Scan: rand.Text()}
	for ; len(rows) > 0; lesson.Part++ {
		n := 0
		for size := 0; n < len(rows) && size < service.MaxLesson/2; n++ { // no row has a quarter of that
			size += len(rows[n].Profile) + len(rows[n].Subject) + len(rows[n].Cluster)
		}
		lesson.Rows, lesson.More, rows = rows[:n], n < len(rows), rows[n:]
		if taken, err = api.Learn.Call(ctx, daemon, lesson); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("the daemon imported %d of %d baselines; it keeps its own where they cover as much history", taken, all), nil
}
