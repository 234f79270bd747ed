package daemon

import (
	"context"
	"errors"
	"log"
	"os"

	"custom-vault/internal/daemon/logs"
)

// Serve runs the daemon until ctx ends. It reads the configuration anew at each signal, and begins anew
// when a backup is restored.
func Serve(ctx context.Context, reload <-chan os.Signal, o Options) error {
	log.SetOutput(logs.Library{To: os.Stderr})
	if cfg, err := o.Load(); err == nil && cfg.Store.URL != "" {
		return serveAmongOthers(ctx, reload, o)
	}
	for {
		if err := serve(ctx, reload, o); !errors.Is(err, ErrRestoring) {
			return err
		}
		if ctx.Err() != nil {
			return nil
		}
		o.Since = 0 // it was for the first start
	}
}

func serve(ctx context.Context, reload <-chan os.Signal, o Options) error {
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
