package store

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"custom-vault/internal/domain/event"
)

const (
	selectThread = `SELECT thread FROM told WHERE destination=$1 AND incident=$2`
	upsertThread = `INSERT INTO told (destination, incident, thread, last) VALUES ($1,$2,$3,$4)
  ON CONFLICT (destination, incident) DO UPDATE SET last=excluded.last, thread=CASE WHEN excluded.thread='' THEN told.thread ELSE excluded.thread END`
)

// Route says where events go besides analysisd, from now on. They are put into the outbox in the same transaction.
func (s *Store) Route(routes []event.Route) { s.routes.Store(&routes) }

// giveUpOthers is followed by the destinations that there are.
const giveUpOthers = `UPDATE outbox SET state='fault', fault=$1, body='' WHERE state IN ('pending', 'sent') AND destination NOT IN (`

// GiveUpOthers gives up what waits for destinations that there are no more.
func (s *Store) GiveUpOthers(ctx context.Context, present []event.Destination) (events int, err error) {
	args := []any{string(event.LossRemoved)}
	for _, to := range present {
		args = append(args, string(to))
	}
	err = s.write(ctx, func(w *transaction) error {
		n, err := w.changed(giveUpOthers+placesFrom(2, len(present))+")", args...)
		events = int(n)
		return err
	})
	return events, err
}

// copies puts an event into the outbox for each destination that a route leads to.
func (w *transaction) copies(e *event.Message, at time.Time) error {
	routes := w.s.routes.Load()
	if routes == nil || e.Destination != event.Analysisd {
		return nil
	}
	for _, route := range *routes {
		known := false
		if e.Follows() {
			var err error
			if known, err = w.notified(route.To, e.About.Incident); err != nil {
				return err
			}
		}
		if !route.Takes(*e, known) {
			continue
		}
		c := route.Copy(*e)
		if err := w.exec(insertEvent, c.EventID, string(c.Destination), w.nextSeq(), "", "", c.Body, "pending", millis(at), 0); err != nil {
			return err
		}
		if e.About.Incident == "" {
			continue
		}
		if err := w.exec(upsertThread, string(route.To), e.About.Incident, "", millis(at)); err != nil {
			return err
		}
	}
	return nil
}

// notified reports whether a destination was told of an incident.
func (w *transaction) notified(to event.Destination, incident string) (bool, error) {
	var thread string
	err := w.row(selectThread, string(to), incident).Scan(&thread)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return err == nil, err
}

// Thread is where a destination keeps what it was told of an incident, as the destination calls it; empty: it has not
// said.
func (o Outbox) Thread(ctx context.Context, incident string) (thread string, err error) {
	_, err = o.store.find(ctx, "the thread of incident "+incident, []any{&thread}, selectThread, string(o.to), incident)
	return thread, err
}

// KeepThread keeps what Thread returns.
func (o Outbox) KeepThread(ctx context.Context, incident, thread string, at time.Time) error {
	return o.store.write(ctx, func(w *transaction) error {
		return w.exec(upsertThread, string(o.to), incident, thread, millis(at))
	})
}
