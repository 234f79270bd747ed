package store

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/domain/event"
)

// An event in the outbox is pending, sent, seen or fault. Only pending and sent rows are ever due: pending ones always
// (their due is 0, so that a clock that was set back keeps none waiting), sent ones when their time has come.

const (
	selectDue = `SELECT event_id, body, attempts, created FROM outbox
  WHERE destination=$1 AND state IN ('pending', 'sent') AND due<=$2 ORDER BY due, seq LIMIT $3`
	// A statement about one event names the states that it leaves alone. Else PostgreSQL may read all of index outbox_due.
	markSent = `UPDATE outbox SET state='sent', attempts=attempts+1, sent=$3, due=$4
  WHERE event_id=$1 AND destination=$2 AND state NOT IN ('seen', 'fault')`
	markUnsent = `UPDATE outbox SET state='pending', attempts=attempts-1, due=0
  WHERE event_id=$1 AND destination=$2 AND state NOT IN ('pending', 'seen', 'fault')`
	// A destination that acknowledges events is not told before that they leave.
	markArrived = `UPDATE outbox SET state='seen', attempts=attempts+1, sent=$3, seen=$3, body='' WHERE event_id=$1 AND destination=$2 AND state<>'seen'`
	markFault   = `UPDATE outbox SET state='fault', fault=$3
  WHERE event_id=$1 AND destination=$2 AND state NOT IN ('seen', 'fault')`
)

const (
	selectOldest = `SELECT COALESCE(MIN(created), 0) FROM outbox WHERE destination=$1 AND state IN ('pending', 'sent')`
	selectNewest = `SELECT seq FROM outbox WHERE destination=$1 AND state IN ('pending', 'sent') ORDER BY seq DESC LIMIT 1 OFFSET $2`
	giveUp       = `UPDATE outbox SET state='fault', fault=$2, body='' WHERE destination=$1 AND state IN ('pending', 'sent') AND `
)

// Outbox is what goes to one destination.
type Outbox struct {
	store *Store
	to    event.Destination
}

// Outbox gives the part of the outbox that goes to a destination.
func (s *Store) Outbox(to event.Destination) Outbox { return Outbox{store: s, to: to} }

// Due returns the events that are to be sent now: those that were not sent yet in the order in which they were put into
// the outbox, and after them those to be sent again, the longest overdue first.
func (o Outbox) Due(ctx context.Context, now time.Time, limit int) ([]event.Row, error) {
	return list(ctx, o.store, "the outbox", func(r *event.Row) []any { return []any{&r.EventID, &r.Body, &r.Attempts, (*unixMillis)(&r.Created)} },
		selectDue, string(o.to), millis(now), limit)
}

// MarkSent says that these events are about to be sent. It is written before they are, so that after a crash they first
// wait for their echo.
func (o Outbox) MarkSent(ctx context.Context, ids []string, at, again time.Time) error {
	return o.mark(ctx, ids, markSent, millis(at), millis(again))
}

// MarkUnsent takes MarkSent back for events that surely did not leave. They keep their place.
func (o Outbox) MarkUnsent(ctx context.Context, ids []string) error {
	return o.mark(ctx, ids, markUnsent)
}

// MarkArrived says that events have arrived, where their destination acknowledges that.
func (o Outbox) MarkArrived(ctx context.Context, ids []string, at time.Time) error {
	return o.mark(ctx, ids, markArrived, millis(at))
}

// GiveUp gives up what waits since before a time, and the oldest of what waits besides the newest most events. It says
// how many these were. Their bodies go: nobody sends them any more, and they are many.
func (o Outbox) GiveUp(ctx context.Context, before time.Time, most int) (late, over int, err error) {
	var first int64
	full, err := o.store.find(ctx, "the outbox", []any{&first}, selectNewest, string(o.to), most)
	if err != nil {
		return 0, 0, err
	}
	var oldest int64
	if _, err = o.store.find(ctx, "the outbox", []any{&oldest}, selectOldest, string(o.to)); err != nil || !full && (oldest == 0 || oldest >= millis(before)) {
		return 0, 0, err
	}
	err = o.store.write(ctx, func(w *transaction) error {
		lost, err := w.changed(giveUp+`created<$3`, string(o.to), string(event.LossLate), millis(before))
		if late = int(lost); err != nil || !full {
			return err
		}
		lost, err = w.changed(giveUp+`seq<=$3`, string(o.to), string(event.LossFull), first)
		over = int(lost)
		return err
	})
	return late, over, err
}

// MarkLost gives an event up; its body stays, for whoever looks into it.
func (o Outbox) MarkLost(ctx context.Context, id string, loss event.Loss) error {
	return o.mark(ctx, []string{id}, markFault, string(loss))
}

func (o Outbox) mark(ctx context.Context, ids []string, query string, args ...any) error {
	return o.store.write(ctx, func(w *transaction) error {
		for _, id := range ids {
			if err := w.exec(query, append([]any{id, string(o.to)}, args...)...); err != nil {
				return fmt.Errorf("mark event %s: %w", id, err)
			}
		}
		return nil
	})
}
