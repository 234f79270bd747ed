package cli

import (
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli/view"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/store"
	"custom-vault/internal/store/engines"
)

// Asking makes a command that asks the running daemon, and shows what it says. An answer can be an exit.Coder.
func Asking(opts *Options, use, short string, args cobra.PositionalArgs, ask func(context.Context, *api.Client, []string) (view.Result, error)) *cobra.Command {
	command := &cobra.Command{Use: use, Short: short, Args: args}
	asJSON := command.Flags().Bool("json", false, "print the answer as JSON")
	socket := command.Flags().String("socket", "", "`path` of the daemon's control socket, if it is not the one in the configuration")
	command.RunE = func(cmd *cobra.Command, args []string) error {
		answer, err := ask(cmd.Context(), api.Find(opts.Config, *socket), args)
		if err != nil {
			return Coded(err)
		}
		err = Show(cmd, *asJSON, answer, func(w io.Writer) error { return writeAnswer(cmd, w, answer) })
		if coded, ok := answer.(exit.Coder); ok && err == nil && coded.ExitCode() != exit.Done {
			return &exit.Error{Code: coded.ExitCode()}
		}
		return err
	}
	return command
}

// StoreOptions are those of a command that reads the store.
type StoreOptions struct {
	*Options
	Store string // folder with a copy of the store; empty for the daemon's own
	JSON  bool
}

// Reads makes what a command does that reads the store, whose folder is dir.
func (o *StoreOptions) Reads(do func(cmd *cobra.Command, kept *store.Reader, dir string, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		place := config.Store{Dir: o.Store}
		if o.Store == "" {
			cfg, err := o.Load()
			if err != nil {
				return err
			}
			place = cfg.Store
		}
		kept, err := engines.OpenReader(cmd.Context(), place)
		if err != nil {
			return Coded(err)
		}
		defer func() { _ = kept.Close() }() // it was only read
		return do(cmd, kept, place.Dir, args)
	}
}

// Reading makes a command that reads the store, and shows what it finds.
func Reading(opts *Options, use, short string, args cobra.PositionalArgs, read func(context.Context, service.History, []string) (view.Result, error)) *cobra.Command {
	flags, command := &StoreOptions{Options: opts}, &cobra.Command{Use: use, Short: short, Args: args}
	command.Flags().StringVar(&flags.Store, "store", "", "`folder` with a copy of the store, instead of the configured one")
	command.Flags().BoolVar(&flags.JSON, "json", false, "print JSON")
	command.RunE = flags.Reads(func(cmd *cobra.Command, kept *store.Reader, _ string, args []string) error {
		found, err := read(cmd.Context(), service.NewHistory(kept), args)
		if err != nil {
			return Coded(err)
		}
		return Show(cmd, flags.JSON, found, func(w io.Writer) error { return found.Write(w, time.Now()) })
	})
	return command
}
