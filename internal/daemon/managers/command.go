package managers

import (
	"context"
	"errors"
	"fmt"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/vault/conn"
)

// What a command does on a manager whose daemon does not run.

// AskLeader lets a command call the leading manager. The error is api.ErrNoLeader where none has taken a call.
func AskLeader(ctx context.Context, cfg config.Config, who unixhttp.Peer, do func(*api.Client) error) error {
	db, err := postgres.Connect(cfg.Store, "")
	if err != nil {
		return fmt.Errorf("%w: %w", api.ErrNoLeader, err)
	}
	defer func() { _ = db.Close() }()
	limited, cancel := context.WithTimeout(ctx, syncTime)
	defer cancel()
	if r, err := db.Roster(limited); err != nil || !r.Leads {
		return errors.Join(api.ErrNoLeader, err)
	}
	var auth api.UnixAuth
	people, _ := cfg.Permissions() // a name that this machine does not know grants nothing
	auth.SetGrants(people)
	relay := api.Relay(func(ctx context.Context, r api.Relayed) (api.Reply, error) { return ask(ctx, db, call{Request: &r}) })
	return do(relay.Client(auth.Principal(who)))
}

// Share tells the other managers what the daemon would: whether the halt file is there, and what commands have asked of Vault.
func Share(ctx context.Context, cfg config.Config) error {
	return withDatabase(ctx, cfg, func(ctx context.Context, db *postgres.Shared) error {
		r, err := db.Roster(ctx)
		if postgres.IsEmpty(err) {
			return nil
		}
		if err != nil {
			return err
		}
		return errors.Join(shareHaltFile(ctx, db, cfg, r), shareRequests(ctx, db, conn.NewRequestTail(cfg.Store.Dir)))
	})
}

// withDatabase connects as this manager.
func withDatabase(ctx context.Context, cfg config.Config, do func(context.Context, *postgres.Shared) error) error {
	ctx, cancel := context.WithTimeout(ctx, syncTime)
	defer cancel()
	id, err := identify(cfg)
	if err != nil { // its daemon has never run
		id = nameOf(cfg)
	}
	db, err := postgres.Connect(cfg.Store, id)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	return do(ctx, db)
}

// ShareHalt makes this manager's halt file count on all, and fails unless the database has it.
func ShareHalt(ctx context.Context, cfg config.Config) error {
	return withDatabase(ctx, cfg, func(ctx context.Context, db *postgres.Shared) error {
		why, _ := readHalt(cfg.Decide.HaltFile)
		if err := db.Halt(ctx, postgres.Halt{Manager: db.ID, Why: why}); !postgres.IsEmpty(err) {
			return err
		}
		return nil // no daemon has run yet
	})
}

// Retire ends the fault about a manager that is gone for good.
func Retire(ctx context.Context, cfg config.Config, name string) error {
	if cfg.Store.URL == "" {
		return exit.With(exit.Usage, errors.New("store.url is empty, so this manager shares its store with no other"))
	}
	db, err := postgres.Connect(cfg.Store, "")
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	retired, err := db.Retire(ctx, name)
	if err == nil && retired == 0 {
		return fmt.Errorf("no silent manager has the name %q: enrich status lists them", name)
	}
	return err
}
