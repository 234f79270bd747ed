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
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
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

// teach hands what a scan has learned to the daemon, and says what it has taken. Parts count only with the last.
func teach(ctx context.Context, daemon *api.Client, cluster string, result scan.Result) (said string, err error) {
	var rows []baseline.Row
	result.Memory.Baselines(func(b *baseline.Baselines) { rows = b.Rows() })
	lessons := baselineLessons(rows)
	for _, part := range result.Usage.Fresh.Split() {
		lessons = append(lessons, service.Lesson{Usage: part})
	}
	taken, id := 0, rand.Text()
	for i, lesson := range lessons {
		lesson.Cluster, lesson.Scan, lesson.Part = cluster, id, i
		lesson.More = i < len(lessons)-1
		if !lesson.More {
			lesson.Spans = result.Usage.FreshSpans
		}
		if taken, err = api.Learn.Call(ctx, daemon, lesson); err != nil {
			return "", err
		}
	}
	var requests int64
	for _, identity := range result.Usage.Fresh.Identities {
		requests += identity.Requests
	}
	said = fmt.Sprintf("the usage index got %s; periods that it already had were skipped", display.Count(requests, "request"))
	if result.Usage.Incomplete {
		said += "; the end of the log did not fit, so scan the later files again"
	}
	said += fmt.Sprintf("\nthe daemon imported %d of %d baselines; it keeps its own where they cover as much history", taken, len(rows))
	return said, nil
}

func baselineLessons(rows []baseline.Row) (lessons []service.Lesson) {
	for len(rows) > 0 {
		n := 0
		for size := 0; n < len(rows) && size < service.MaxLesson/2; n++ { // no row has a quarter of that
			size += len(rows[n].Profile) + len(rows[n].Subject) + len(rows[n].Cluster)
		}
		lessons = append(lessons, service.Lesson{Rows: rows[:n]})
		rows = rows[n:]
	}
	return lessons
}
