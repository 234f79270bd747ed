// Command enrich is the manager's side of the Vault integration for Wazuh: the daemon that finds out who is behind an
// alert, tells Wazuh, decides and responds (serve), and the tools of analysts and operators around it.
//
// What goes where: results to stdout, everything else to stderr; messages begin with "enrich: ", in lower case and
// without a full stop. Exit codes are part of the contract, see package exit.
package main

import (
	"context"
	"embed"
	"io"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata" // for time zones of the configuration, where the machine has none

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/platform/versions"
)

func main() {
	version = versions.OfProgram(version)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	return cli.Run(ctx, newRoot(), args, stdin, stdout, stderr)
}

func newRoot() *cobra.Command {
	opts := new(cli.Options)
	root := &cobra.Command{
		Use:           "enrich",
		Short:         "enrich belongs to custom-vault, the Wazuh integration for HashiCorp Vault. It says who is behind an alert, and can seal Vault.",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.NoArgs,
		RunE:          cli.Help, // so that cobra looks at Args, and an unknown command is an error
	}
	root.CompletionOptions.HiddenDefaultCmd = true
	root.PersistentFlags().StringVarP(&opts.Config, "config", "c", config.DefaultPath, "configuration file")
	cli.Section(root, "Find out what happened", newIncident(opts), newShow(opts), newLookup(opts), newExplain(opts), newTail(opts), newTexts())
	cli.Section(root, "Respond", newSeal(opts), newRevoke(opts), newUndo(opts), newRelease(opts), newSilence(opts), newApprovals(opts),
		newAnswer(opts, "approve", "Approve a response that waits for people", true),
		newAnswer(opts, "deny", "Refuse a response that waits for people", false),
		newHalting(opts, "halt", "Stop all responses until enrich resume", (*api.Client).Halt),
		newHalting(opts, "resume", "Allow responses again after enrich halt", (*api.Client).Resume))
	cli.Section(root, "Try before you arm", newRules(), newReplay(opts), newAlert(opts), newDrill(opts))
	cli.Section(root, "Prove what was done", newLedger(opts), newVerify(opts), newReport(opts))
	cli.Section(root, "Install and run", newSetup(opts), newCheck(opts), newStatus(opts), newServe(opts), newConfig(opts),
		newRuleset(opts), newKeys(opts), newNotify(opts), newSupport(opts))
	root.AddCommand(newVersion(), newManual())
	root.Version = versionText()
	root.SetVersionTemplate("{{.Version}}\n")
	cli.Suggest(root)
	cli.Describe(root, helpTexts)
	return root
}

// helpTexts are the long helps: help/rules-test.txt is that of enrich rules test.
//
//go:embed help
var helpTexts embed.FS
