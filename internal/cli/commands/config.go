package commands

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/orderkey"
)

func newConfig(opts *cli.Options) *cobra.Command {
	return cli.Group("config", "Validate the configuration, or list its keys", newConfigCheck(opts),
		cli.Printing("reference", "Print every key with its type, default and meaning", config.WriteReference))
}

func newConfigCheck(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "check", Short: "Validate the configuration file and the files it refers to", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			open := config.Open
			if opts.Config == "-" {
				open = func(string) (config.File, error) { return config.FromStdin(cmd.InOrStdin()) }
			}
			file, err := open(opts.Config)
			if err != nil {
				return opts.NotLoaded(err)
			}
			return checkConfig(cmd, file)
		},
	}
}

func checkConfig(cmd *cobra.Command, file config.File) error {
	cfg, odd, err := preflight.CheckConfig(file)
	if err != nil {
		return cli.Failed(err) // what is only odd would hide it
	}
	for _, what := range odd {
		cli.Warn(cmd.ErrOrStderr(), what)
	}
	out := cmd.OutOrStdout()
	_, err = fmt.Fprintf(out, "%s is good: %s, rules %s, %s, publishing %s\n",
		file.Name, display.Count(len(cfg.Clusters), "cluster"), cfg.Decide.Rules, cfg.Decide.ModesText(), cfg.Publish.What)
	return cli.Failed(errors.Join(err, cfg.AdviseOnSources(out)))
}

func newKeys(opts *cli.Options) *cobra.Command {
	var finish bool
	rotate := newKeysAct(opts, "rotate", "Rotate the key, in two steps", func(files orderkey.Files, out io.Writer) error {
		if finish {
			return files.Finish(out)
		}
		return files.Rotate(out)
	})
	rotate.Flags().BoolVar(&finish, "finish", false, "sign with the new key from now on; each Vault node must have it by then")
	return cli.Group("keys", "Create, rotate or show the keys that sign commands to agents",
		newKeysAct(opts, "init", "Create the first key", orderkey.Files.Init), rotate,
		newKeysAct(opts, "show", "Print the public keys for the Vault nodes", orderkey.Files.Show))
}

func newKeysAct(opts *cli.Options, use, short string, act func(orderkey.Files, io.Writer) error) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		cfg, err := opts.LoadAsDaemon()
		if err == nil {
			err = cli.Coded(act(orderkey.Beside(cfg.Wazuh.API.OrderKeyFile), cmd.OutOrStdout()))
		}
		return err
	}}
}
