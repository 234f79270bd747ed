package commands

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/terminal"
)

func newIncident(opts *cli.Options) *cobra.Command {
	return cli.Group("incident", "List, read, triage and close incidents",
		newIncidentList(opts), newIncidentShow(opts), newIncidentSearch(opts), newIncidentAck(opts), newIncidentAssign(opts),
		newIncidentComment(opts), newIncidentRotate(opts), newIncidentClose(opts), newIncidentTest(opts), newIncidentCertificate(opts))
}

func newIncidentShow(opts *cli.Options) *cobra.Command {
	var how showOptions
	command := cli.Reading(opts, "show ID|last", "Show an incident: actor, evidence, status and next steps", cobra.ExactArgs(1), showing(&how))
	command.Flags().BoolVar(&how.Raw, "raw", false, "print all that is kept of each alert, as a line of JSON")
	command.Flags().StringVar(&how.HTML, "html", "", "write a page into a `file`, to attach to a report")
	command.MarkFlagsMutuallyExclusive("json", "html") // or no page would be written
	command.Flags().BoolVar(&how.All, "all", false, "list all activity, without shortening")
	return command
}

// showOptions are the flags of enrich incident show.
type showOptions struct {
	Raw, All bool
	HTML     string
}

func showing(how *showOptions) func(context.Context, service.History, []string) (view.Result, error) {
	return func(ctx context.Context, history service.History, args []string) (view.Result, error) {
		if how.Raw {
			found, err := history.Alerts(ctx, access.StoreReader(), args[0])
			return view.Alerts(found), err
		}
		found, err := history.Incident(ctx, access.StoreReader(), args[0])
		return view.Incident{Incident: found, All: how.All, HTML: how.HTML}, err
	}
}

// newShow is for whoever has an alert before him.
func newShow(opts *cli.Options) *cobra.Command {
	return cli.Reading(opts, "show ALERT", "Show the actor behind an alert, and the next steps", cobra.ExactArgs(1), showing(new(showOptions)))
}

func newReport(opts *cli.Options) *cobra.Command {
	var month, html string
	command := cli.Reading(opts, "report", "Show a month's incidents and response times", cobra.NoArgs,
		func(ctx context.Context, history service.History, _ []string) (view.Result, error) {
			begin, err := terminal.ParseMonth(month, time.Now())
			if err != nil {
				return nil, cli.Usage(err)
			}
			found, err := history.Month(ctx, access.StoreReader(), begin)
			return view.Month{Month: found, HTML: html}, err
		})
	command.Flags().StringVar(&month, "month", "", "`month` in which the incidents began, such as 2026-11; by default the last one")
	command.Flags().StringVar(&html, "html", "", "write a page into a `file`")
	command.MarkFlagsMutuallyExclusive("json", "html")
	return command
}

func newIncidentList(opts *cli.Options) *cobra.Command {
	var which casefile.Which
	command := cli.Reading(opts, "list", "List incidents, the newest first", cobra.NoArgs, func(ctx context.Context, history service.History, _ []string) (view.Result, error) {
		wanted, err := which.Wanted(time.Now())
		if err != nil {
			return nil, cli.Usage(err)
		}
		found, err := history.Incidents(ctx, access.StoreReader(), wanted)
		return view.Incidents(found), err
	})
	command.Flags().StringVar(&which.Since, "since", "", "only those with an alert since a `time`: 2026-11-24, 2026-11-24T14:00:00Z, or 30d or 12h ago")
	command.Flags().StringVar(&which.Least, "least", "notify", "only those for which a rule asked for this `action` at least")
	command.Flags().BoolVar(&which.Open, "open", false, "only incidents without a verdict")
	return command
}

func newIncidentSearch(opts *cli.Options) *cobra.Command {
	return cli.Reading(opts, "search WORD...", "Find incidents by a name, a path, an address or any other word", cobra.MinimumNArgs(1),
		func(ctx context.Context, history service.History, words []string) (view.Result, error) {
			found, err := history.Incidents(ctx, access.StoreReader(), casefile.Wanted{Words: words})
			return view.Incidents(found), err
		})
}

func newIncidentTest(opts *cli.Options) *cobra.Command {
	var test casefile.Test
	command := cli.Reading(opts, "test ID [ALERTS.json]...", "Create a rule test from an incident", cobra.MinimumNArgs(1),
		func(ctx context.Context, history service.History, args []string) (view.Result, error) {
			test.Alerts = args[1:]
			found, err := history.WriteTest(ctx, access.StoreReader(), args[0], test.Under(opts.Config))
			return view.WrittenTest{WrittenTest: found}, err
		})
	command.Flags().StringVar(&test.To, "to", "", "`file` to write; by default ID.yml in this folder")
	return command
}
