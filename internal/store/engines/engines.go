// Package engines opens the store in the database that the configuration names: PostgreSQL if it has a URL, and else SQLite in the
// store's folder. It must never start a daemon on an empty PostgreSQL while the folder still has a database.
package engines

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/store"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/store/sqlite"
)

// ErrNotMoved says that the configuration names PostgreSQL while the folder still has a database.
var ErrNotMoved = errors.New("store.url is set, and store.dir still has a database: stop the daemon, and run enrich store move")

// Open locks the folder, which has files of the daemon with either engine, and opens the database for writing.
func Open(ctx context.Context, cfg config.Store) (*store.Store, error) {
	if cfg.URL == "" {
		return sqlite.Open(ctx, cfg.Dir)
	}
	unlock, err := LockFolder(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return postgres.Open(ctx, cfg, ownerOf(cfg, unlock))
}

// LockFolder locks the folder of a daemon whose store is in PostgreSQL.
func LockFolder(ctx context.Context, cfg config.Store) (unlock func() error, err error) {
	if unlock, err = sqlite.Lock(ctx, cfg.Dir); err == nil && sqlite.Exists(cfg.Dir) {
		return nil, errors.Join(ErrNotMoved, unlock())
	}
	return unlock, err
}

func ownerOf(cfg config.Store, unlock func() error) postgres.Owner {
	host, _ := os.Hostname() // two owners of one name take the lease from each other, and still only one writes
	return postgres.Owner{Name: host + ":" + cfg.Dir, Unlock: unlock}
}

// OpenReader opens the store for reading, while a daemon may run. Where none has run yet, the error is store.ErrNone.
func OpenReader(ctx context.Context, cfg config.Store) (*store.Reader, error) {
	if cfg.URL == "" {
		return sqlite.OpenReader(cfg.Dir)
	}
	return postgres.OpenReader(ctx, cfg)
}

// EachIdentity is store.Reader.EachIdentity, also within the daemon. Without a store there are none.
func EachIdentity(ctx context.Context, cfg config.Store, cluster, key string, most int, each func(text string, kept time.Time) bool) error {
	if cfg.URL == "" {
		return sqlite.EachIdentity(ctx, cfg.Dir, cluster, key, most, each)
	}
	r, err := postgres.OpenReader(ctx, cfg)
	if errors.Is(err, store.ErrNone) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(r.EachIdentity(ctx, cluster, key, most, each), r.Close())
}

// Moved is what Move has done.
type Moved struct {
	Rows  int64
	Aside string // the SQLite database, under a name by which no daemon takes it
}

// Move copies the SQLite database of the folder into the empty one at the URL, whole or not at all. No daemon may run. After a
// crash it can be called again.
func Move(ctx context.Context, cfg config.Store) (moved Moved, err error) {
	switch {
	case cfg.URL == "":
		return moved, errors.New("store.url does not say where to move the store")
	case !sqlite.Exists(cfg.Dir):
		return moved, fmt.Errorf("%s has no database to move", cfg.Dir)
	}
	moved.Aside, err = sqlite.Retire(ctx, cfg.Dir, func(from *store.Store) error {
		to, err := postgres.Open(ctx, cfg, ownerOf(cfg, func() error { return nil }))
		if err != nil {
			return err
		}
		moved.Rows, err = from.CopyTo(ctx, to)
		return errors.Join(err, to.Close())
	})
	return moved, err
}
