package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/daemon/inbox"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

// newSources lists where alerts come from, the complete source first. It opens none.
func (inst *instance) newSources() []source.Source {
	sources := inst.files.Sources(source.Config{
		AlertsFile: inst.cfg.Wazuh.AlertsFile(), JournalDir: inst.cfg.Wazuh.JournalDir(),
		NoHook: !inst.cfg.Wazuh.HasHook(), Engine: inst.cfg.Wazuh.Is5(),
		Committed: inst.cursorOf, OnStatus: inst.monitor.sources.Set, Report: inst.report,
	})
	if inst.term != nil {
		sources = []source.Source{inst.term.Source(inst.monitor.sources.Set)}
	}
	if inst.seams.Sources != nil {
		return inst.seams.Sources(sources)
	}
	return sources
}

// reopenAfter is the backoff of openSources.
const reopenAfter = time.Second

// openSources opens all sources or none. A daemon that has served already retries: a reload must not end it.
func (inst *instance) openSources(ctx context.Context, d *Daemon) error {
	for {
		err := inst.openSourcesOnce(ctx, d.options.Since)
		if err == nil && inst.term != nil && !d.served {
			err = inst.term.Recount(ctx, inst.pipeline)
		}
		if err == nil || !d.served || ctx.Err() != nil {
			return err
		}
		if inst.term != nil && inst.term.Over() != nil {
			return inst.term.Over()
		}
		inst.log.WithError(err).Error(catalog.LogAlertsUnreadable)
		inst.monitor.beat() // a disk that fails is no reason to be restarted
		if !wait.For(ctx, reopenAfter) {
			return ctx.Err()
		}
	}
}

// openSourcesOnce opens each source at its committed cursor; one without begins with alerts as old as since. It stores
// where they begin, or a crash before the first alert would skip what came meanwhile.
func (inst *instance) openSourcesOnce(ctx context.Context, since time.Duration) (err error) {
	inst.monitor.sources.Reset() // those of the sources before; these report their own
	if err := inst.pipeline.TakeOver(ctx); err != nil {
		return err
	}
	if err := inst.seals.Load(ctx); err != nil {
		return err
	}
	start, cursors := source.Start{Reset: inst.storeReplaced}, make(map[string]string)
	if since > 0 {
		start.Since = time.Now().Add(-since)
	}
	for i, s := range inst.sources {
		var at source.Cursor
		if start.Cursor, err = inst.cursorOf(ctx, s.Name()); err == nil {
			at, err = s.Open(start)
		}
		if err != nil {
			return errors.Join(err, closeSources(inst.sources[:i]))
		}
		if at != "" {
			cursors[s.Name()] = string(at)
		}
	}
	if err := inst.store.Commit(ctx, store.Commit{At: time.Now(), Bookmarks: cursors}); err != nil {
		return errors.Join(fmt.Errorf("keep in the store where reading begins: %w", err), closeSources(inst.sources))
	}
	return nil
}

func closeSources(sources []source.Source) (err error) {
	for _, s := range sources {
		err = errors.Join(err, s.Close())
	}
	return err
}

// cursorOf reads how far a source was committed; empty if it never was.
func (inst *instance) cursorOf(ctx context.Context, name string) (source.Cursor, error) {
	cursor, _, err := inst.store.Bookmark(ctx, name)
	return source.Cursor(cursor), err
}

// lag is how many bytes of a source are not committed yet; 0 where it cannot be read, which the source reports itself.
func (inst *instance) lag(ctx context.Context, s source.Source) int64 {
	cursor, err := inst.cursorOf(ctx, s.Name())
	if err != nil {
		return 0
	}
	lag, err := s.Lag(cursor)
	if err != nil {
		return 0
	}
	return lag
}

// readProgress is until when each source was read and committed. It outlives a reload, and is safe for concurrent use.
type readProgress struct {
	until sync.Map // name of the source → time.Time
}

func (p *readProgress) setReadUntil(name string, until time.Time) { p.until.Store(name, until) }

// readUntil is zero for a source that has not caught up yet.
func (p *readProgress) readUntil(name string) time.Time {
	stored, _ := p.until.Load(name)
	until, _ := stored.(time.Time)
	return until
}

// alertsReadUntil is readUntil of the source that brings our own events back.
func (p *readProgress) alertsReadUntil() time.Time {
	return cmp.Or(p.readUntil(source.Alerts), p.readUntil(inbox.Name))
}
