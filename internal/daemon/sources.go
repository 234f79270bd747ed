package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/follow"
)

// openSourcesOnce finds the place in both files where the last commit left them. At the very first start that is their
// end, or in alerts.json since that long ago. After a loss alerts.json is read on where the lost store had come to. The
// journal has nothing from before that alerts.json does not have, too.
func (inst *instance) openSourcesOnce(ctx context.Context, since time.Duration) (alerts, journal *follow.Follower, err error) {
	inst.monitor.clearSourceErrors() // those of followers before; these report their own
	if err := inst.pipeline.TakeOver(ctx); err != nil {
		return nil, nil, err
	}
	if err := inst.seals.Load(ctx); err != nil {
		return nil, nil, err
	}
	from, err := inst.bookmarkOf(follow.Alerts)(ctx)
	if err != nil {
		return nil, nil, err
	}
	options := inst.followOptions(follow.Alerts)
	if since > 0 {
		options.Since = time.Now().Add(-since)
	}
	if alerts, err = follow.OpenAlerts(inst.cfg.Wazuh.AlertsFile(), from, options); err != nil {
		return nil, nil, err
	}
	if from, err = inst.bookmarkOf(follow.Journal)(ctx); err != nil {
		return nil, nil, errors.Join(err, alerts.Close())
	}
	options = inst.followOptions(follow.Journal)
	options.NotBefore = inst.storeReplaced
	if journal, err = follow.OpenJournal(inst.cfg.Wazuh.JournalDir(), from, options); err != nil {
		return nil, nil, errors.Join(err, alerts.Close())
	}
	if err := inst.saveBookmarks(ctx, alerts, journal); err != nil {
		return nil, nil, errors.Join(err, alerts.Close(), journal.Close())
	}
	return alerts, journal, nil
}

func (inst *instance) followOptions(source follow.Source) follow.Options {
	return follow.Options{
		Keep: alert.MayConcern, MaxLine: alert.MaxLine, Quiet: quiet, CaughtUp: inst.progress.lastCaughtUp(source),
		Report: inst.report,
	}
}

// saveBookmarks stores where both readers stand: a crash before the first alert would otherwise begin at the end anew.
func (inst *instance) saveBookmarks(ctx context.Context, followers ...*follow.Follower) error {
	marks := make(map[string]string)
	for _, follower := range followers {
		if place := follower.Position(); !place.IsZero() {
			marks[string(place.Source)] = place.String()
		}
	}
	if err := inst.store.Commit(ctx, store.Commit{At: time.Now(), Bookmarks: marks}); err != nil {
		return fmt.Errorf("keep in the store where reading begins: %w", err)
	}
	return nil
}

// bookmarkOf reads how far a source was handled; the zero bookmark says that it never was.
func (inst *instance) bookmarkOf(source follow.Source) func(context.Context) (follow.Bookmark, error) {
	return func(ctx context.Context) (follow.Bookmark, error) {
		mark, ok, err := inst.store.Bookmark(ctx, string(source))
		if err != nil || !ok {
			return follow.Bookmark{}, err
		}
		bookmark, err := follow.ParseBookmark(mark)
		if err != nil {
			return follow.Bookmark{}, fmt.Errorf("bookmark of %s in the store: %w", source, err)
		}
		return bookmark, nil
	}
}
