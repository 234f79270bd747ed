package daemon

import (
	"context"
	"errors"
	"log"
	"os"

	"custom-vault/internal/daemon/logs"
)

// Serve runs the daemon until ctx ends. It reads the configuration anew at each signal.
func Serve(ctx context.Context, reload <-chan os.Signal, o Options) error {
	log.SetOutput(logs.Library{To: os.Stderr})
	d, err := New(ctx, o)
	if err != nil {
		return err
	}
	ctx, end := context.WithCancel(ctx)
	go func() {
		for {
			select {
			case <-reload:
				_ = d.Reload(ctx) // the daemon logs why a configuration is refused
			case <-ctx.Done():
				return
			}
		}
	}()
	err = d.Run(ctx)
	end()
	return errors.Join(err, d.Close())
}
