// Package cli is what all commands of enrich have in common: configuration, calls to the daemon or its store, output,
// exit codes, help, and suggestions for a mistyped command. It must never do what a command is for.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/groups"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/terminal"
)

// Options are those of every command.
type Options struct {
	Config  string // path of the configuration file
	Version string // of the program
}

// Load reads the configuration.
func (o *Options) Load() (config.Config, error) {
	cfg, err := config.Load(o.Config)
	return groups.Resolving(cfg), o.NotLoaded(err)
}

// LoadAsDaemon is Load for a command that does as the daemon does: from then on this process has no more rights than
// it.
func (o *Options) LoadAsDaemon() (config.Config, error) {
	cfg, err := o.Load()
	if err != nil {
		return cfg, err
	}
	return cfg, Failed(process.OwnerOf(cfg.Store.Dir))
}

// NotLoaded gives an error of the configuration its exit code.
func (o *Options) NotLoaded(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return exit.With(exit.NotPermitted, fmt.Errorf("you may not read the configuration %s: run this as root or as the daemon's user, such as with sudo", o.Config))
	}
	return Usage(err)
}

// Run runs the command that the arguments name, prints its error, and returns its exit code.
func Run(ctx context.Context, root *cobra.Command, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if args == nil {
		args = []string{} // or cobra takes those of the process
	}
	root.SetArgs(args)
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return exit.Done
	}
	var end *exit.Error
	if !errors.As(err, &end) {
		end = &exit.Error{Code: exit.Usage, Err: err} // cobra's own complaints are about usage
	}
	if end.Err != nil {
		fmt.Fprintln(stderr, terminal.ColoursOf(stderr).Paint(terminal.Red, root.Name()+":"), secret.HideTokens(display.VisibleLines(end.Err.Error())))
	}
	return end.Code
}

// Group is a command that only has others below it.
func Group(use, short string, below ...*cobra.Command) *cobra.Command {
	command := &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs, RunE: Help}
	command.AddCommand(below...)
	return command
}

// Section adds commands that the help lists below one title.
func Section(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, command := range commands {
		command.GroupID = title
	}
	root.AddCommand(commands...)
}

// Help is what a command does that only has others below it.
func Help(cmd *cobra.Command, _ []string) error { return Failed(cmd.Help()) }

// Warn tells the person at the terminal what is odd, and may be meant so.
func Warn(stderr io.Writer, what string) {
	fmt.Fprintln(stderr, terminal.ColoursOf(stderr).Paint(terminal.Yellow, "enrich: warning:"), display.VisibleLines(what))
}

// Warner is Warn for a command, to hand to a package.
func Warner(cmd *cobra.Command) func(what string) {
	return func(what string) { Warn(cmd.ErrOrStderr(), what) }
}

// Printing makes a command that has no flags and no arguments, and prints a text.
func Printing(use, short string, write func(io.Writer) error) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error { return Failed(write(cmd.OutOrStdout())) }}
}

// Show prints a result: as JSON, or as text for a person.
func Show(cmd *cobra.Command, asJSON bool, result any, text func(io.Writer) error) error {
	if asJSON {
		return Failed(display.WriteJSON(cmd.OutOrStdout(), result))
	}
	return Failed(text(cmd.OutOrStdout()))
}
