package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"custom-vault/internal/platform/strictyaml"
)

// Suggest has a command, and all below it, say what somebody may have meant who typed an unknown command or flag.
func Suggest(cmd *cobra.Command) {
	if cmd.Annotations[neverQuotes] != "" {
		return
	}
	if cmd.HasSubCommands() {
		cmd.Args = knownCommand
	} else if fits := cmd.Args; fits != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if fits(cmd, args) == nil {
				return nil
			}
			return wrongArguments(cmd, args)
		}
	}
	cmd.SetFlagErrorFunc(mistypedFlag)
	for _, below := range cmd.Commands() {
		Suggest(below)
	}
}

// knownCommand refuses what is no command below cmd.
func knownCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	text := fmt.Sprintf("unknown command %q for %q", args[0], cmd.CommandPath())
	var beside []string
	for _, below := range cmd.Commands() {
		if below.IsAvailableCommand() {
			beside = append(beside, below.Name())
		}
	}
	if near := strictyaml.Nearest(args[0], beside); near != "" {
		return fmt.Errorf("%s; did you mean %q?", text, near)
	}
	if elsewhere := commandsCalled(cmd.Root(), args[0]); len(elsewhere) > 0 {
		return fmt.Errorf("%s; did you mean %s?", text, strings.Join(elsewhere, " or "))
	}
	return fmt.Errorf("%s: there are %s", text, strings.Join(beside, ", "))
}

// wrongArguments says how a command is used that was given too few arguments, or too many.
func wrongArguments(cmd *cobra.Command, args []string) error {
	use := strings.TrimSuffix(cmd.UseLine(), " [flags]")
	if use == cmd.CommandPath() {
		return fmt.Errorf("%s takes no arguments, and %q is one", use, args[0])
	}
	return fmt.Errorf("wrong number of arguments; usage: %s", use)
}

// commandsCalled finds the commands of a name wherever they are.
func commandsCalled(from *cobra.Command, name string) []string {
	var found []string
	for _, below := range from.Commands() {
		if below.Name() == name {
			found = append(found, fmt.Sprintf("%q", below.CommandPath()))
		}
		found = append(found, commandsCalled(below, name)...)
	}
	return found
}

func mistypedFlag(cmd *cobra.Command, err error) error {
	typed, unknown := strings.CutPrefix(err.Error(), "unknown flag: --")
	if !unknown {
		return err
	}
	var names []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { names = append(names, flag.Name) })
	if near := strictyaml.Nearest(typed, names); near != "" {
		return fmt.Errorf("%w; did you mean --%s?", err, near)
	}
	return err
}
