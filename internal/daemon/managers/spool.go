package managers

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/store/postgres"
)

// NewSpool names a file for responses that a term, or a command, cannot store. The member takes it to whoever leads by then.
func NewSpool(dir string) string { return filepath.Join(dir, "unstored-"+rand.Text()+".json") }

// spoolRests is how long a spool must be unchanged: a command may still be at work.
const spoolRests = 3 * time.Second

// deliverSpools hands them to the leader until ctx ends.
func (m *Member) deliverSpools(ctx context.Context) {
	dir := m.config().Store.Dir
	wait.Every(ctx, time.Second, func(now time.Time) {
		files, _ := os.ReadDir(dir) // the lock is there
		for _, file := range files {
			path := filepath.Join(dir, file.Name())
			info, err := file.Info()
			if spool, _ := filepath.Match("unstored-*.json", file.Name()); !spool || err != nil || now.Sub(info.ModTime()).Abs() < spoolRests {
				continue
			}
			if t := m.term.Load(); m.roster.Load().Leads && m.troubles.sync.Load() == nil && (t == nil || t.Spool != path) {
				m.deliverSpool(ctx, path)
			}
		}
	})
}

const (
	shareSpoolTime = 20 * time.Second // the store is slow, or there would be no spool
	adoptEvery     = 5 * time.Second
)

// ShareSpool copies this term's spool to the database.
func (t *Term) ShareSpool(ctx context.Context, text []byte, version int64) error {
	ctx, cancel := context.WithTimeout(ctx, shareSpoolTime)
	defer cancel()
	return t.db.ShareSpool(ctx, postgres.Spool{Name: filepath.Base(t.Spool), Version: version, Text: text})
}

// adoptSharedSpools takes over the copies that earlier terms have left, until ctx ends. What fails is tried again.
func (t *Term) adoptSharedSpools(ctx context.Context, d Duties) {
	for ctx.Err() == nil {
		spools, _ := t.db.Spools(ctx) // the monitor reports the store
		for _, spool := range spools {
			if t.settleSpool(ctx, d, spool) {
				_ = t.db.DropSpool(ctx, spool) // or it is adopted again, without harm
			}
		}
		wait.For(ctx, adoptEvery)
	}
}

// settleSpool reports whether a copy is no longer needed.
func (t *Term) settleSpool(ctx context.Context, d Duties, spool postgres.Spool) bool {
	if spool.Name == filepath.Base(t.Spool) {
		_, err := os.Lstat(t.Spool)
		return errors.Is(err, fs.ErrNotExist) // the responder removes the file when the store has all of it
	}
	err := d.Adopt(ctx, spool.Text)
	if errors.Is(err, responder.ErrSpool) {
		t.log.WithError(err).Error("response: the copy of another manager's unstored responses cannot be read; that manager still has the file")
		return true
	}
	return err == nil
}

func (m *Member) deliverSpool(ctx context.Context, path string) {
	text, err := smallfile.Read(path, responder.SpoolFile)
	if err == nil {
		reply, unasked := ask(ctx, m.db, call{Spool: text})
		if unasked != nil || reply.Status == http.StatusServiceUnavailable {
			return
		}
		if reply.Status == http.StatusOK && os.Remove(path) == nil {
			return
		}
		m.log.WithField("answer", string(reply.Body)).Error("response: the leading manager refuses responses that were not stored")
	}
	m.log.WithError(err).WithField("file", path+".refused").Error("response: the ledger lacks the responses in this file")
	_ = os.Rename(path, path+".refused") // or it is logged again
}
