// Command container plays the main job from the shipped image: make demo-container.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"custom-vault/lab/scenario/container"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := container.Main(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "container:", err)
		os.Exit(1)
	}
}
