package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/wazuh/recorded"
)

// explainOptions are the flags of enrich explain.
type explainOptions struct {
	id     string
	whyNot string
	rules  string
	asJSON bool
}

func newExplain(opts *cli.Options) *cobra.Command {
	var flags explainOptions
	command := &cobra.Command{
		Use: "explain ALERTS.json|ID", Short: "Explain the decision about an alert", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			action, ok := escalation.ParseAction(flags.whyNot)
			if flags.whyNot != "" && (!ok || action < escalation.Notify) {
				return cli.Usage(fmt.Errorf("--why-not %q is none of notify, revoke, disable, seal", flags.whyNot))
			}
			if _, err := os.Stat(args[0]); err != nil && replay.IsAlertID(args[0]) {
				if flags.rules != "" {
					return cli.Usage(errors.New("--rules is for alerts in a file: what the daemon has decided is explained with its rules of that time"))
				}
				if flags.id != "" {
					return cli.Usage(errors.New("--alert is for alerts in a file: give either a file or the id of an alert"))
				}
				return explainKept(cmd, opts, flags, args[0], action)
			}
			return explainFile(cmd, opts, flags, args[0], action)
		},
	}
	command.Flags().StringVar(&flags.id, "alert", "", "`id` of the alert in the file; by default the last one")
	command.Flags().StringVar(&flags.whyNot, "why-not", "", "show only what prevented an `action`: notify, revoke, disable or seal")
	command.Flags().StringVar(&flags.rules, "rules", "", "comma-separated sets and files of `rules` for alerts in a file "+
		"(default: from the configuration)")
	command.Flags().BoolVar(&flags.asJSON, "json", false, "print the explanation as JSON")
	return command
}

func explainFile(cmd *cobra.Command, opts *cli.Options, flags explainOptions, path string, action escalation.Action) error {
	var sets []string
	if flags.rules != "" {
		sets = append(sets, flags.rules)
	}
	trial, err := opts.Trial(cmd, sets)
	if err != nil {
		return err
	}
	why, err := trial.ExplainFile(cmd.Context(), path, flags.id, cli.Warner(cmd))
	if err != nil {
		return cli.Failed(err)
	}
	if why == nil {
		return cli.Coded(fmt.Errorf("%s: %w", path, replay.ErrNoAlert))
	}
	return cli.Show(cmd, flags.asJSON, replay.ExplainReplayed(why), func(w io.Writer) error {
		if flags.whyNot != "" {
			return view.Explanation(*why).WriteWhyNot(w, action)
		}
		return errors.Join(view.WriteSteps(w, why.Decided), view.Explanation(*why).WriteRules(w))
	})
}

// explainKept tells what the store has kept of an alert.
func explainKept(cmd *cobra.Command, opts *cli.Options, flags explainOptions, id string, action escalation.Action) error {
	cfg, err := opts.Load()
	if err != nil {
		return err
	}
	records, err := engines.OpenReader(cmd.Context(), cfg.Store)
	if err != nil {
		return cli.Coded(err)
	}
	defer func() { _ = records.Close() }() // it was only read
	kept, err := service.NewHistory(records).Explain(cmd.Context(), access.StoreReader(), cfg, id)
	if err != nil {
		return cli.Coded(err)
	}
	return cli.Show(cmd, flags.asJSON, kept.ExplainedAlert, func(w io.Writer) error {
		if flags.whyNot != "" {
			return view.StoredAlert(kept).WriteWhyNot(w, action)
		}
		return view.StoredAlert(kept).Write(w)
	})
}

// alertTime bounds how long a person waits for what follows from one alert.
const alertTime = time.Minute

func newAlert(opts *cli.Options) *cobra.Command {
	var asJSON, dryRun bool
	command := &cobra.Command{
		Use: "alert FILE", Short: "Show what custom-vault would do about one alert", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !dryRun {
				return cli.Usage(errors.New("enrich alert never changes anything, so --dry-run=false is not supported"))
			}
			return runAlert(cmd, opts, args[0], asJSON)
		},
	}
	command.Flags().BoolVar(&dryRun, "dry-run", true, "accepted for compatibility; this command never changes anything")
	command.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return command
}

func runAlert(cmd *cobra.Command, opts *cli.Options, path string, asJSON bool) error {
	line, err := recorded.One(path, cmd.InOrStdin())
	if err != nil {
		return cli.Usage(err)
	}
	cfg, err := opts.LoadAsDaemon()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), alertTime)
	defer cancel()
	result, err := daemon.DryRun(ctx, cfg, line, logs.Warnings(cmd.ErrOrStderr()))
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return cli.Interrupted(ctx)
	case err != nil:
		return cli.Failed(err)
	case len(result.Decided) == 0:
		_, err := fmt.Fprintln(cmd.ErrOrStderr(), "enrich: nothing follows: the alert is about custom-vault itself")
		return cli.Failed(err)
	}
	out, err := replay.ExplainDecided(result.Decided[0])
	if err != nil {
		return cli.Failed(err)
	}
	return cli.Show(cmd, asJSON, out, func(w io.Writer) error { return view.WriteSteps(w, result.Decided[0]) })
}

func newReplay(opts *cli.Options) *cobra.Command {
	var wanted replay.Wanted
	var asJSON bool
	command := &cobra.Command{
		Use: "replay ALERTS.json...", Short: "Evaluate rules against past alerts", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runReplay(cmd, opts, wanted, asJSON, args) },
	}
	command.Flags().StringArrayVar(&wanted.Rules, "rules", nil, "comma-separated sets and files of `rules` (default: from "+
		"the configuration)")
	command.Flags().StringVar(&wanted.Since, "since", "", "show only decisions since a `time`: 2026-11-24, 2026-11-24T14:00:00Z, "+
		"or 30d or 12h ago")
	command.Flags().BoolVar(&asJSON, "json", false, "print the report as JSON")
	command.Flags().BoolVar(&wanted.AsSet, "as-set", false, "count only configured responses as armed; for alerts that the "+
		"daemon handled, those armed at the time")
	command.Flags().StringVar(&wanted.Report, "report", "", "also write the report to a `file` as JSON")
	return command
}

func runReplay(cmd *cobra.Command, opts *cli.Options, wanted replay.Wanted, asJSON bool, files []string) error {
	since, err := wanted.Check(time.Now())
	if err != nil {
		return cli.Usage(err)
	}
	trial, err := opts.Trial(cmd, wanted.Rules)
	if err != nil {
		return err
	}
	trial.Since, trial.AsSet = since, wanted.AsSet
	report, err := trial.RunFiles(cmd.Context(), files, cli.Warner(cmd), cmd.ErrOrStderr())
	if err != nil {
		return cli.Failed(err)
	}
	return errors.Join(cli.Failed(report.Save(wanted.Report)), cli.Show(cmd, asJSON, report, view.Replay(report).WriteText))
}
