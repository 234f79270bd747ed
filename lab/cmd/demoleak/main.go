// Command demoleak traces a leaked password, verifies its rotation and trips a decoy, on a real Vault. Run it in the root of the
// checkout.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"custom-vault/lab/scenario/leak"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := leak.Play(ctx, ".", "build/demo-leak", os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo-leak: FAILED:", err)
		os.Exit(1)
	}
}
