package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/process"
)

// scanOptions are the flags of enrich scan.
type scanOptions struct {
	decisions      string
	html           string
	asJSON         bool
	propose, learn bool
	cluster        string
}

var pageHead = regexp.MustCompile(`^<!DOCTYPE html>`)

func newScan(opts *cli.Options) *cobra.Command {
	var flags scanOptions
	command := &cobra.Command{
		Use: "scan FILE...", Short: "Scan audit logs for incidents, without Wazuh or Vault", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runScan(cmd, opts, flags, args) },
	}
	command.Flags().StringVar(&flags.decisions, "decisions", "", "write a line of JSON for each decision of notify or higher into a `file`; - is stdout")
	command.Flags().StringVar(&flags.html, "html", "", "also write the report to an HTML `file` with charts")
	command.Flags().BoolVar(&flags.asJSON, "json", false, "print the report as JSON")
	command.Flags().BoolVar(&flags.propose, "propose", false, "print a proposed allowlist instead of the report")
	command.Flags().BoolVar(&flags.learn, "learn", false,
		"send the baselines and the usage to the running daemon; this reads its configuration")
	command.Flags().StringVar(&flags.cluster, "cluster", "", "`name` of the cluster that --learn is for, if there are several")
	command.MarkFlagsMutuallyExclusive("propose", "json")
	return command
}

// scanSettings reads a configuration only if one is named: a scan gives the same result on every machine.
func scanSettings(cmd *cobra.Command, opts *cli.Options, learn bool) (scan.Options, error) {
	settings := scan.Options{Config: config.Default(), Progress: cmd.ErrOrStderr()}
	if cmd.Flag("config").Changed || learn { // a baseline knows declared networks by their names
		var err error
		if settings.Config, err = config.Load(opts.Config); err != nil {
			return settings, opts.NotLoaded(err)
		}
	}
	set, err := rules.Load(rules.ReadFile, settings.Config.Decide.Rules...)
	if err != nil {
		return settings, cli.Usage(err)
	}
	settings.Rules = set.RuleSet
	return settings, nil
}

func runScan(cmd *cobra.Command, opts *cli.Options, flags scanOptions, files []string) (err error) {
	if flags.decisions == "-" && (flags.asJSON || flags.propose) {
		return cli.Usage(errors.New("--decisions - and the report both write to stdout: name a file for the decisions"))
	}
	if err := errors.Join(
		replay.MayReplace("--decisions", flags.decisions, replay.JSONHead), replay.MayReplace("--html", flags.html, pageHead),
	); err != nil {
		return cli.Usage(err)
	}
	if flags.html == "-" {
		return cli.Usage(errors.New("--html needs the name of a file"))
	}
	settings, err := scanSettings(cmd, opts, flags.learn)
	if err != nil {
		return err
	}
	if flags.decisions != "" {
		to := cmd.OutOrStdout()
		if flags.decisions != "-" {
			file, failed := os.OpenFile(flags.decisions, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
			if failed != nil {
				return cli.Usage(failed)
			}
			defer func() { err = errors.Join(err, file.Close()) }()
			to = file
		}
		settings.OnDecision = func(d scan.Decision) error { return d.WriteLine(to) }
	}
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	go process.CollectRarely(ctx)
	var unreached error // the report is still shown
	if flags.learn {
		settings.Counted, unreached = api.Counted.Call(ctx, api.Find(opts.Config, ""), service.InCluster{Cluster: flags.cluster})
	}
	result, err := scan.Run(ctx, files, settings)
	if err != nil {
		return cli.Failed(cmp.Or(cli.Interrupted(cmd.Context()), err))
	}
	if err := showScan(cmd, flags, result); err != nil || !flags.learn {
		return err
	}
	if result.Unread != nil { // the daemon would keep a baseline with a hole
		return cli.Failed(fmt.Errorf("no baselines were sent, because a file was not read completely: %w", result.Unread))
	}
	if unreached != nil {
		return cli.Coded(unreached)
	}
	said, err := teach(ctx, api.Find(opts.Config, ""), flags.cluster, result)
	if err == nil {
		cmd.PrintErrln(said)
	}
	return cli.Coded(err)
}

func showScan(cmd *cobra.Command, flags scanOptions, result scan.Result) error {
	found := view.Scan{Report: result.Report}
	if flags.html != "" {
		if err := found.SavePage(cmd.ErrOrStderr(), flags.html, time.Now()); err != nil {
			return cli.Failed(err)
		}
	}
	if flags.decisions != "-" && !flags.propose {
		return cli.Show(cmd, flags.asJSON, result.Report, found.WriteText)
	}
	for _, note := range found.Notes() {
		cli.Warn(cmd.ErrOrStderr(), note)
	}
	if !flags.propose {
		return nil
	}
	var proposal baseline.Proposal
	result.Memory.Baselines(func(b *baseline.Baselines) { proposal = b.Propose() })
	return cli.Failed(view.Proposal(proposal).WriteYAML(cmd.OutOrStdout()))
}
