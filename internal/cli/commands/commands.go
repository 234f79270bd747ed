// Package commands has the commands of enrich with their flags and their help. A command parses what was typed, calls
// the daemon's API, the service or a package, and hands the result to view. It must never decide anything itself.
package commands

import (
	"context"
	"embed"
	"io"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
)

// Run runs the command that the arguments name, and returns its exit code.
func Run(ctx context.Context, version string, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	return cli.Run(ctx, NewRoot(version), args, stdin, stdout, stderr)
}

// NewRoot returns the tree of all commands.
func NewRoot(version string) *cobra.Command {
	opts := &cli.Options{Version: version}
	root := &cobra.Command{
		Use: "enrich",
		Short: "enrich is the command line of custom-vault, the Wazuh integration for HashiCorp Vault.\nIt detects " +
			"compromised credentials in Vault's audit log, and can revoke them or seal Vault.",
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.NoArgs,
		RunE:          cli.Help, // so that cobra looks at Args, and an unknown command is an error
	}
	root.CompletionOptions.HiddenDefaultCmd = true
	root.PersistentFlags().StringVarP(&opts.Config, "config", "c", config.DefaultPath, "configuration file")
	cli.Section(root, "Daily use",
		newStatus(opts), sharing(opts, newCheck(opts)), newIncident(opts), newScan(opts), sharing(opts, newLookup(opts)),
		newApprovals(opts), newAnswer(opts, "approve", "Approve a pending response", true),
		newAnswer(opts, "deny", "Reject a pending response", false), sharing(opts, newRevoke(opts)), newUndo(opts))
	cli.Section(root, "Emergencies",
		sharing(opts, newSeal(opts)), newRelease(opts),
		sharing(opts, newHalting(opts, "halt", "Stop all responses until enrich resume", haltAll(opts))),
		sharing(opts, newHalting(opts, "resume", "Allow responses again after enrich halt", (*api.Client).Resume)))
	cli.Section(root, "Investigate",
		newShow(opts), newSecret(opts), newUnused(opts), newBaseline(opts), sharing(opts, newExplain(opts)), newTail(opts), newTexts())
	cli.Section(root, "Leaks and decoys", newLeak(opts), newDecoy(opts))
	cli.Section(root, "Tune and test",
		newSilence(opts), newProtected(opts), newRules(opts), newReplay(opts), sharing(opts, newAlert(opts)), newDrill(opts))
	cli.Section(root, "Audit", newLedger(opts), newVerify(opts), newReport(opts))
	cli.Section(root, "Install and operate",
		sharing(opts, newSetup(opts)), newServe(opts), newConfig(opts), newRuleset(opts), newStore(opts), newKeys(opts),
		newNotify(opts), newConsole(opts), sharing(opts, newSupport(opts)))
	root.AddCommand(newVersion(version), newManual(version), newExitCodes())
	root.Version = versionText(version)
	root.SetVersionTemplate("{{.Version}}\n")
	cli.Suggest(root)
	cli.Describe(root, helpTexts)
	return root
}

// helpTexts are the long helps: help/rules-test.txt is that of enrich rules test.
//
//go:embed help
var helpTexts embed.FS
