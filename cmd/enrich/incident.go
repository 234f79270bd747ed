package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/store"
)

func newIncident(opts *cli.Options) *cobra.Command {
	return cli.Group("incident", "Show what somebody did, and what is left to do", newIncidentList(opts), newIncidentShow(opts), newIncidentSearch(opts), newIncidentRotate(opts), newIncidentClose(opts), newIncidentTest(opts), newIncidentCertificate(opts))
}

func newIncidentShow(opts *cli.Options) *cobra.Command {
	var how casefile.How
	command := cli.Reading(opts, "show ID|last", "Show an incident: who, what, since when, why, and what to do", cobra.ExactArgs(1), showing(&how))
	command.Flags().BoolVar(&how.Raw, "raw", false, "print all that is kept of each alert, as a line of JSON")
	command.Flags().StringVar(&how.HTML, "html", "", "write a page into a `file`, to attach to a report")
	command.MarkFlagsMutuallyExclusive("json", "html") // or no page would be written
	command.Flags().BoolVar(&how.All, "all", false, "leave nothing out of the list of what happened")
	return command
}

func showing(how *casefile.How) func(context.Context, *store.Reader, []string) (cli.Said, error) {
	return func(ctx context.Context, from *store.Reader, args []string) (cli.Said, error) {
		return casefile.Show(ctx, from, args[0], *how, time.Now())
	}
}

// newShow is for whoever has an alert before him.
func newShow(opts *cli.Options) *cobra.Command {
	return cli.Reading(opts, "show ALERT", "Show who was behind an alert, and what to do", cobra.ExactArgs(1), showing(new(casefile.How)))
}

func newReport(opts *cli.Options) *cobra.Command {
	var month, html string
	command := cli.Reading(opts, "report", "Show how long incidents of a month took, and what they were", cobra.NoArgs, func(ctx context.Context, from *store.Reader, _ []string) (cli.Said, error) {
		begin, err := terminal.ParseMonth(month, time.Now())
		if err != nil {
			return nil, cli.Usage(err)
		}
		return casefile.ReadMonth(ctx, from, begin, html)
	})
	command.Flags().StringVar(&month, "month", "", "`month` in which the incidents began, such as 2026-11; by default the last one")
	command.Flags().StringVar(&html, "html", "", "write a page into a `file`")
	command.MarkFlagsMutuallyExclusive("json", "html")
	return command
}

func newIncidentList(opts *cli.Options) *cobra.Command {
	var which casefile.Which
	command := cli.Reading(opts, "list", "List incidents, the newest first", cobra.NoArgs, func(ctx context.Context, from *store.Reader, _ []string) (cli.Said, error) {
		wanted, err := which.Wanted(time.Now())
		if err != nil {
			return nil, cli.Usage(err)
		}
		return casefile.List(ctx, from, wanted)
	})
	command.Flags().StringVar(&which.Since, "since", "", "only those with an alert since a `time`: 2026-11-24, 2026-11-24T14:00:00Z, or 30d or 12h ago")
	command.Flags().StringVar(&which.Least, "least", "notify", "only those for which a rule asked for this `action` at least")
	command.Flags().BoolVar(&which.Open, "open", false, "only those that nobody has closed")
	return command
}

func newIncidentSearch(opts *cli.Options) *cobra.Command {
	return cli.Reading(opts, "search WORD...", "Find incidents by a name, a path, an address or any other word", cobra.MinimumNArgs(1),
		func(ctx context.Context, from *store.Reader, words []string) (cli.Said, error) {
			return casefile.List(ctx, from, casefile.Wanted{Words: words})
		})
}

func newIncidentClose(opts *cli.Options) *cobra.Command {
	var verdict string
	var closing api.Closing
	command := cli.Asking(opts, "close ID", "Close an incident, and say what it was", cobra.ExactArgs(1), func(ctx context.Context, daemon *api.Finder, args []string) (cli.Said, error) {
		if err := closing.Verdict.UnmarshalText([]byte(verdict)); err != nil {
			return nil, cli.Usage(err)
		}
		return daemon.CloseIncident(ctx, args[0], closing)
	})
	command.Flags().StringVar(&verdict, "verdict", "", "`true` (an attack), false (a false alarm) or benign (real and harmless)")
	command.Flags().StringVar(&closing.Why, "why", "", "`reason`, which the event and the ledger show")
	_ = errors.Join(command.MarkFlagRequired("verdict"), command.MarkFlagRequired("why")) // there are such flags
	return command
}

func newIncidentTest(opts *cli.Options) *cobra.Command {
	var test casefile.Test
	command := cli.Reading(opts, "test ID [ALERTS.json]...", "Make a test for rules of an incident", cobra.MinimumNArgs(1), func(ctx context.Context, from *store.Reader, args []string) (cli.Said, error) {
		test.Alerts = args[1:]
		return casefile.WriteTest(ctx, from, args[0], test.Under(opts.Config))
	})
	command.Flags().StringVar(&test.To, "to", "", "`file` to write; by default ID.yml in this folder")
	return command
}
