package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/policy"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/smallfile"
)

// usageOptions are the flags that enrich secret and enrich unused share.
type usageOptions struct {
	cluster, socket string
	asJSON, asCSV   bool
}

func (o *usageOptions) addTo(command *cobra.Command) {
	command.Flags().StringVar(&o.cluster, "cluster", "", "`name` of the cluster, if there are several")
	command.Flags().StringVar(&o.socket, "socket", "", "`path` of the daemon's control socket, if it is not the one in the configuration")
	command.Flags().BoolVar(&o.asJSON, "json", false, "print the answer as JSON")
	command.Flags().BoolVar(&o.asCSV, "csv", false, "print the answer as CSV, and what it is based on to stderr")
	command.MarkFlagsMutuallyExclusive("json", "csv")
}

// usageAnswer is a result that can also be a table.
type usageAnswer interface {
	view.Result
	WriteCSV(io.Writer) error
	Notes() []string
}

func (o *usageOptions) show(cmd *cobra.Command, answer usageAnswer, err error) error {
	if err != nil {
		return cli.Coded(err)
	}
	if !o.asCSV {
		return cli.Show(cmd, o.asJSON, answer, func(w io.Writer) error { return answer.Write(w, time.Now()) })
	}
	for _, note := range answer.Notes() {
		cmd.PrintErrln(note)
	}
	return cli.Failed(answer.WriteCSV(cmd.OutOrStdout()))
}

// indexLogs builds the usage index of audit logs, and warns of what could not be read.
func indexLogs(cmd *cobra.Command, opts *cli.Options, files []string) (*usage.Table, error) {
	settings, err := scanSettings(cmd, opts, false)
	if err != nil {
		return nil, err
	}
	result, err := scan.Run(cmd.Context(), files, settings)
	if err != nil {
		return nil, cli.Failed(cmp.Or(cli.Interrupted(cmd.Context()), err))
	}
	for _, note := range (view.Scan{Report: result.Report}).Notes() {
		cli.Warn(cmd.ErrOrStderr(), note)
	}
	if result.Usage.Incomplete {
		cli.Warn(cmd.ErrOrStderr(), fmt.Sprintf("the index reached %d rows, so the end of the log is left out", scan.MaxIndexRows))
	}
	return result.Usage.Table, nil
}

func newSecret(opts *cli.Options) *cobra.Command {
	var flags usageOptions
	var policies string
	command := &cobra.Command{Use: "secret PATH [LOG]...", Short: "Show who used a secret, and who could", Args: cobra.MinimumNArgs(1)}
	flags.addTo(command)
	command.Flags().StringVar(&policies, "policies", "", "with LOG: evaluate the files NAME.hcl in a `folder`")
	command.RunE = func(cmd *cobra.Command, args []string) error {
		path, logs := args[0], args[1:]
		switch {
		case strings.Trim(path, "/") == "" || len(path) > usage.MaxPath:
			return cli.Usage(fmt.Errorf("name a secret or a folder, in at most %d bytes", usage.MaxPath))
		case len(logs) == 0 && policies != "":
			return cli.Usage(errors.New("--policies needs a log: the daemon reads policies from Vault"))
		case len(logs) == 0:
			query := service.SecretQuery{Cluster: flags.cluster, Path: path}
			report, err := api.Secret.Call(cmd.Context(), api.Find(opts.Config, flags.socket), query)
			return flags.show(cmd, view.Secret(report), err)
		}
		texts, err := readPolicies(policies)
		if err != nil {
			return cli.Usage(err)
		}
		index, err := indexLogs(cmd, opts, logs)
		if err != nil {
			return err
		}
		report, err := usage.Secret(cmd.Context(), index, flags.cluster, path, texts)
		return flags.show(cmd, view.Secret(report), err)
	}
	return command
}

// readPolicies parses the policies in a folder; nil if none is named. A policy that the folder lacks counts as unread.
func readPolicies(folder string) (usage.PolicyTexts, error) {
	if folder == "" {
		return nil, nil
	}
	files, err := os.ReadDir(folder)
	if err != nil {
		return nil, fmt.Errorf("--policies: %w", err)
	}
	parsed := make(map[string]policy.Policy)
	for _, file := range files {
		name, isPolicy := strings.CutSuffix(file.Name(), ".hcl")
		if !isPolicy {
			continue
		}
		if len(parsed) == usage.MaxPolicies {
			return nil, fmt.Errorf("--policies: %s has more than %d policies", folder, usage.MaxPolicies)
		}
		path := filepath.Join(folder, file.Name())
		text, err := smallfile.Read(path, smallfile.Want{What: "policy", Most: policy.MaxText})
		if err != nil {
			return nil, err
		}
		if parsed[strings.ToLower(name)], err = policy.Parse(string(text)); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	return func(_ context.Context, names []string) usage.Policies {
		found := usage.Policies{Parsed: parsed, Listed: true}
		for _, name := range names {
			if _, ok := parsed[name]; !ok {
				found.Unread = append(found.Unread, name)
			}
		}
		return found
	}, nil
}

func newUnused(opts *cli.Options) *cobra.Command {
	var flags usageOptions
	var query service.UnusedQuery
	command := &cobra.Command{Use: "unused [LOG]...", Short: "List unused secrets, entities, roles, secret ids and policies"}
	flags.addTo(command)
	command.Flags().StringVar(&query.For, "for", "90d", "`period` without a use, such as 30d or 12h")
	command.Flags().StringVar(&query.Folder, "folder", "", "list only the secrets below a `path`")
	command.RunE = func(cmd *cobra.Command, logs []string) error {
		period, err := usage.ParsePeriod(query.For)
		if err != nil {
			return cli.Usage(fmt.Errorf("--for: %w", err))
		}
		if len(logs) == 0 {
			query.Cluster = flags.cluster
			report, err := api.Unused.Call(cmd.Context(), api.Find(opts.Config, flags.socket), query)
			return flags.show(cmd, view.Unused(report), err)
		}
		index, err := indexLogs(cmd, opts, logs)
		if err != nil {
			return err
		}
		inLogs := usage.UnusedQuery{Cluster: flags.cluster, Period: period, Folder: usage.Folder(query.Folder)}
		report, err := usage.FindUnused(cmd.Context(), index, inLogs)
		return flags.show(cmd, view.Unused(report), err)
	}
	return command
}
