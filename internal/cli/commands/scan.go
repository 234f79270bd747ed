package commands

import (
	"encoding/json"
	"errors"
	"os"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/config"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/scan"
)

// scanOptions are the flags of enrich scan.
type scanOptions struct {
	decisions string
	asJSON    bool
}

func newScan(opts *cli.Options) *cobra.Command {
	var flags scanOptions
	command := &cobra.Command{
		Use: "scan FILE...", Short: "Find what deserves a look in audit logs, without Wazuh or Vault", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runScan(cmd, opts, flags, args) },
	}
	command.Flags().StringVar(&flags.decisions, "decisions", "", "write a line of JSON for each decision of notify or higher into a `file`; - is stdout")
	command.Flags().BoolVar(&flags.asJSON, "json", false, "print the report as JSON")
	return command
}

// scanSettings reads a configuration only if one is named: a scan gives the same result on every machine.
func scanSettings(cmd *cobra.Command, opts *cli.Options) (scan.Options, error) {
	settings := scan.Options{Config: config.Default(), Progress: cmd.ErrOrStderr()}
	if cmd.Flag("config").Changed {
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
	if flags.decisions == "-" && flags.asJSON {
		return cli.Usage(errors.New("--json and --decisions - both write to stdout: name a file for the decisions"))
	}
	settings, err := scanSettings(cmd, opts)
	if err != nil {
		return err
	}
	if flags.decisions != "" {
		to := cmd.OutOrStdout()
		if flags.decisions != "-" {
			file, failed := os.OpenFile(flags.decisions, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
			if failed != nil {
				return cli.Usage(failed)
			}
			defer func() { err = errors.Join(err, file.Close()) }()
			to = file
		}
		lines := json.NewEncoder(to)
		settings.OnDecision = func(d scan.Decision) error { return lines.Encode(d) }
	}
	result, err := scan.Run(cmd.Context(), files, settings)
	if err != nil || flags.decisions == "-" {
		return cli.Failed(err)
	}
	return cli.Show(cmd, flags.asJSON, result.Report, view.Scan{Report: result.Report}.WriteText)
}
