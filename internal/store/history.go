package store

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/domain/event"
)

// History is what the store knows of itself.
type History struct {
	Store     string    // which store it is; empty as long as nothing outside of it knows it
	Writes    int64     // transactions so far
	Began     time.Time // alerts of before lead to no act; zero in a store that is older than this rule
	Forgotten time.Time // alerts of before may have been handled by a store that is not there any more; zero: none were
	Used      bool      // alerts were read already
	Place     string    // how far alerts.json was read
}

const (
	countWrite    = `UPDATE history SET writes=writes+1`
	selectHistory = `SELECT store, writes, began, forgotten, (SELECT COUNT(*) FROM bookmarks),
  COALESCE((SELECT mark FROM bookmarks WHERE source='alerts'), '') FROM history`
)

// History reads how far the store has come.
func (s *Store) History(ctx context.Context) (History, error) {
	var h History
	var began, forgotten int64
	var places int
	if err := s.reader.QueryRowContext(ctx, selectHistory).Scan(&h.Store, &h.Writes, &began, &forgotten, &places, &h.Place); err != nil {
		return History{}, fmt.Errorf("read the store's history: %w", err)
	}
	h.Began, h.Forgotten, h.Used = timeOf(began), timeOf(forgotten), places > 0
	return h, nil
}

// Beginning is where a store begins that is new, or that does not know what was done lately.
type Beginning struct {
	At             time.Time
	History                        // its Place is taken only where ResetCursors is set
	ResetCursors   bool            // the places of this store are too old; those of alerts.json are replaced by Place
	MaybePublished bool            // events that wait may have been published
	Events         []event.Message // that tell it
}

// Begin writes down that the store begins anew. Events that an old copy has still to publish were published by the
// store that it replaces: they are forgotten where its places are replaced, too, and otherwise met again on the way.
func (s *Store) Begin(ctx context.Context, b Beginning) error {
	err := s.write(ctx, func(w *transaction) error {
		if err := w.exec(`UPDATE history SET store=$1, writes=$2, began=$3, forgotten=$4`, b.Store, b.Writes, millis(b.Began), millis(b.Forgotten)); err != nil {
			return err
		}
		if err := w.beginPlaces(b); err != nil {
			return err
		}
		return w.events(b.Events, b.At)
	})
	if err != nil {
		return fmt.Errorf("reinitialise the store: %w", err)
	}
	return nil
}

func (w *transaction) beginPlaces(b Beginning) error {
	if b.MaybePublished {
		if err := w.exec(`UPDATE outbox SET state='sent', due=$1 WHERE state='pending'`, millis(b.At)); err != nil {
			return err
		}
	}
	if !b.ResetCursors {
		return nil
	}
	if err := w.exec(`DELETE FROM bookmarks`); err != nil {
		return err
	}
	if err := w.exec(`DELETE FROM outbox WHERE state IN ('pending', 'sent')`); err != nil {
		return err
	}
	if b.Place == "" {
		return nil
	}
	return w.exec(upsertBookmark, "alerts", b.Place)
}
