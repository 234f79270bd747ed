package commands

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/wazuh/manager"
)

func newRules(opts *cli.Options) *cobra.Command {
	return cli.Group("rules", "Show, validate and test decision rules", newRulesShow(), newRulesLint(opts), newRulesTest(),
		newRulesAccept(opts),
		cli.Printing("reference", "Print the keys of a rule, and the facts its condition can use", rules.WriteKeysAndFacts))
}

func newRulesShow() *cobra.Command {
	return &cobra.Command{
		Use: "show [SET]", Short: "Print a built-in rule set: default, article or retired", Args: cobra.MaximumNArgs(1),
		ValidArgs: []string{rules.Default, rules.Article, rules.Retired},
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := rules.Source(rules.ReadFile, append(args, rules.Default)[0])
			if err != nil {
				return cli.Usage(err)
			}
			_, err = cmd.OutOrStdout().Write(text)
			return cli.Failed(err)
		},
	}
}

func newRulesLint(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "lint FILE...", Short: "Validate rule files and test files", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			beside := slices.Clone(args)
			if cfg, err := opts.Load(); err == nil { // files can be checked without a configuration
				beside = append(beside, cfg.Decide.Rules...)
			}
			var wrong []error
			for _, name := range args {
				holds, doubts, err := replay.LintRules(name, beside)
				if err != nil {
					wrong = append(wrong, err)
					continue
				}
				for _, doubt := range doubts {
					cli.Warn(cmd.ErrOrStderr(), doubt)
				}
				if _, err := fmt.Fprintf(cmd.OutOrStdout(), "%s is good: %s\n", name, holds); err != nil {
					return cli.Failed(err)
				}
			}
			if len(wrong) > 0 {
				return cli.Usage(errors.Join(wrong...))
			}
			return nil
		},
	}
}

func newRulesTest() *cobra.Command {
	var run string
	command := &cobra.Command{
		Use:   "test [SET|FILE]...",
		Short: "Test rules against their examples and recorded alerts",
		RunE: func(cmd *cobra.Command, args []string) error {
			only, err := regexp.Compile(run)
			if err != nil {
				return cli.Usage(fmt.Errorf("--run: %w", err))
			}
			tested, err := replay.RunTests(cmd.Context(), cmd.OutOrStdout(), only, args)
			if err != nil {
				return cli.Usage(err)
			}
			if _, err := fmt.Fprintln(cmd.OutOrStdout(), tested); err != nil {
				return cli.Failed(err)
			}
			switch {
			case tested.Rules+tested.Tests == 0:
				return cli.Usage(errors.New("nothing has such a name"))
			case tested.Failures > 0:
				return &exit.Error{Code: exit.Failed}
			}
			return nil
		},
	}
	command.Flags().StringVar(&run, "run", "", "run only tests whose name matches this regular expression")
	return command
}

func newRuleset(opts *cli.Options) *cobra.Command {
	return cli.Group("ruleset", "Install or export the Wazuh decoders and rules",
		newRulesetPlacing("install", "Install the decoders and rules on this manager, keeping modified files", cobra.NoArgs,
			func(home string, base int, v manager.Variant, _ []string) (manager.Placed, error) {
				return manager.InstallRules(home, base, v)
			}),
		newRulesetPlacing("write DIR", "Write the decoders and rules to a folder", cobra.ExactArgs(1),
			func(home string, base int, v manager.Variant, args []string) (manager.Placed, error) {
				at, err := manager.WriteRules(home, args[0], base, v)
				return manager.Placed{Base: at}, err
			}),
		newRulesetList(opts))
}

// newRulesetPlacing makes a command that puts our files somewhere, with the ids and levels that they are to have.
func newRulesetPlacing(use, short string, args cobra.PositionalArgs, place func(home string, base int, v manager.Variant, args []string) (manager.Placed, error)) *cobra.Command {
	command := &cobra.Command{Use: use, Short: short, Args: args}
	home := command.Flags().String("home", "/var/ossec", "home of the manager that the rules are for")
	base := command.Flags().Int("base", 0, "first `id` of the rules of custom-vault")
	levels := command.Flags().String("levels", "", "`quiet` or article: levels of the rules that count requests")
	profile := command.Flags().String("profile", "", "`full` or busy: how much Wazuh writes about an ordinary request")
	command.RunE = func(cmd *cobra.Command, args []string) error {
		placed, err := place(*home, *base, manager.Variant{Levels: manager.Levels(*levels), Profile: manager.Profile(*profile)}, args)
		if err == nil {
			_, err = fmt.Fprint(cmd.OutOrStdout(), placed)
		}
		return cli.Failed(err)
	}
	return command
}

func newRulesetList(opts *cli.Options) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "Print the list of allowlisted jobs for Wazuh", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := opts.Load()
			if err != nil {
				return err
			}
			list, unknown := watch.DeclaredJobs(cfg)
			for _, job := range unknown {
				cli.Warn(cmd.ErrOrStderr(), "job "+job+" is not in the list: Wazuh knows it only by the id of its entity")
			}
			_, err = io.WriteString(cmd.OutOrStdout(), list)
			return cli.Failed(err)
		},
	}
}
