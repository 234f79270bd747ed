package managers

import (
	"context"
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/responder"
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
