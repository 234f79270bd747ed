package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"custom-vault/internal/store"
)

// Exists reports whether a folder has a database.
func Exists(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, databaseFile))
	return !errors.Is(err, fs.ErrNotExist)
}

// Lock makes this process the owner of a folder whose database is elsewhere, as Open would.
func Lock(ctx context.Context, dir string) (unlock func() error, err error) {
	if err := CheckDir(dir); err != nil {
		return nil, err
	}
	held, err := takeLocks(ctx, dir)
	return func() error { return closeAll(held) }, err
}

// Retire hands the store over, and then renames its database. The folder is locked all the while.
func Retire(ctx context.Context, dir string, handOver func(*store.Store) error) (aside string, err error) {
	s, e, err := open(ctx, dir)
	if err != nil {
		return "", err
	}
	held := e.locks
	e.locks = nil
	defer func() { err = errors.Join(err, closeAll(held)) }()
	if err := errors.Join(handOver(s), s.Close()); err != nil {
		return "", err
	}
	aside = filepath.Join(dir, "moved."+databaseFile)
	for _, suffix := range []string{"-wal", "-shm", ""} { // the first two are there while a command reads
		if err := os.Rename(e.path+suffix, aside+suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("put the moved database aside: %w", err)
		}
	}
	return aside, nil
}
