package managers

import (
	"context"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/wazuh/source"
)

// RestoreWindows loads those of the last checkpoint; found is false where there is none, and the caller may have others.
func (t *Term) RestoreWindows(ctx context.Context, memory *pipeline.Memory) (found bool, err error) {
	stored, err := t.store.Memories(ctx, pipeline.MemoryOfWindows, time.Time{})
	if len(stored) == 0 {
		return false, err
	}
	if err := memory.RestoreWindows(stored[0], time.Now()); err != nil {
		t.log.WithError(err).Warn("serve: the counts from before this start cannot be read; the daemon begins to count again")
	}
	return true, nil
}

// Recount has the pipeline count what the leader before has handled since that checkpoint.
func (t *Term) Recount(ctx context.Context, p *pipeline.Pipeline) error {
	from, _, err := t.store.Bookmark(ctx, pipeline.CheckpointCursor)
	if err != nil {
		return err
	}
	to, _, err := t.store.Bookmark(ctx, inbox.Name)
	if err != nil {
		return err
	}
	began, count, lines := time.Now(), p.Recounter(), 0
	err = inbox.Replay(ctx, t.db, source.Cursor(from), source.Cursor(to), func(b source.Batch) { count(b); lines += b.Lines })
	t.log.WithFields(logrus.Fields{"alerts": lines, "took": time.Since(began).Round(time.Millisecond).String()}).
		Info("managers: the alerts since the last checkpoint are counted again")
	return err
}

// Trim deletes what no takeover needs any more. It follows a checkpoint.
func (t *Term) Trim(ctx context.Context) {
	cursor, _, err := t.store.Bookmark(ctx, pipeline.CheckpointCursor)
	if err == nil {
		err = inbox.Trim(ctx, t.db, source.Cursor(cursor))
	}
	if err == nil {
		err = t.db.TrimRequests(ctx)
	}
	if err != nil && ctx.Err() == nil {
		t.log.WithError(err).Warn("managers: the inbox could not be trimmed; the daemon tries again")
	}
}
