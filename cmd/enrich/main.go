// Command enrich is the manager's side of the Vault integration for Wazuh: the daemon that finds out who is behind an
// alert, tells Wazuh, decides and responds (serve), and the tools of analysts and operators around it.
//
// What goes where: results to stdout, everything else to stderr; messages begin with "enrich: ", in lower case and
// without a full stop. Exit codes are part of the contract, see package exit.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata" // for time zones of the configuration, where the machine has none

	"custom-vault/internal/cli/commands"
	"custom-vault/internal/platform/versions"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	code := commands.Run(ctx, versions.OfProgram(version), os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// version is set by the Makefile from git.
var version = "unknown"
