package store

import (
	"context"
	"time"

	"custom-vault/internal/domain/event"
)

// Backlog is what waits in the store, and since when; a time is zero where nothing waits.
type Backlog struct {
	Events        map[event.Destination]event.Queue // without destinations that nothing waits for
	Waiting       int                               // intents
	OldestWaiting time.Time
	Asked         int // approvals that wait for people
	OldestAsked   time.Time
	Running       int // plans
	OldestRunning time.Time
	Bytes         int64 // of the database that are in use
}

const (
	// Pending rows are due at 0, which the index knows; sent ones never are.
	countOnTheWay = `SELECT destination, SUM(CASE WHEN due=0 THEN 1 ELSE 0 END), COALESCE(MIN(CASE WHEN due=0 THEN created END), 0),
  SUM(CASE WHEN due>0 THEN 1 ELSE 0 END), COALESCE(MIN(CASE WHEN due>0 THEN created END), 0)
  FROM outbox WHERE state IN ('pending', 'sent') GROUP BY destination`
	countGivenUp = `SELECT destination, COUNT(*), MAX(created) FROM outbox WHERE state='fault' GROUP BY destination`
)

// events counts what waits for each destination.
func (s *Store) events(ctx context.Context) (map[event.Destination]event.Queue, error) {
	type row struct {
		to string
		event.Queue
	}
	all, err := list(ctx, s, "what waits in the outbox", func(r *row) []any {
		return []any{&r.to, &r.Pending, (*unixMillis)(&r.OldestPending), &r.Sent, (*unixMillis)(&r.OldestSent)}
	}, countOnTheWay)
	if err != nil {
		return nil, err
	}
	givenUp, err := list(ctx, s, "what the outbox gave up", func(r *row) []any {
		return []any{&r.to, &r.Faults, (*unixMillis)(&r.NewestFault)}
	}, countGivenUp)
	if err != nil || len(all)+len(givenUp) == 0 {
		return nil, err
	}
	found := make(map[event.Destination]event.Queue)
	for _, r := range all {
		found[event.Destination(r.to)] = r.Queue
	}
	for _, r := range givenUp {
		events := found[event.Destination(r.to)]
		events.Faults, events.NewestFault = r.Faults, r.NewestFault
		found[event.Destination(r.to)] = events
	}
	return found, nil
}

// Backlog counts what waits. It reads past no more rows than there are waiting or given up, and keeps nobody waiting.
func (s *Store) Backlog(ctx context.Context) (Backlog, error) {
	if err := s.engine.Check(); err != nil {
		return Backlog{}, err
	}
	var b Backlog
	for _, ask := range []struct {
		query string
		into  []any
	}{
		{`SELECT COUNT(*), COALESCE(MIN(created), 0) FROM intents WHERE state='waiting'`, []any{&b.Waiting, (*unixMillis)(&b.OldestWaiting)}},
		{`SELECT COUNT(*), COALESCE(MIN(asked), 0) FROM approvals WHERE state='waiting'`, []any{&b.Asked, (*unixMillis)(&b.OldestAsked)}},
		{`SELECT COUNT(*), COALESCE(MIN(started), 0) FROM plans WHERE state='running' AND action<>'drill'`, []any{&b.Running, (*unixMillis)(&b.OldestRunning)}},
	} {
		if _, err := s.find(ctx, "what waits in the store", ask.into, ask.query); err != nil {
			return Backlog{}, err
		}
	}
	var err error
	if b.Events, err = s.events(ctx); err != nil {
		return Backlog{}, err
	}
	b.Bytes, err = s.Size(ctx)
	return b, err
}

// ManagerNode is the manager node of the alert that was last kept whole; empty where none is kept.
func (s *Store) ManagerNode(ctx context.Context) (string, error) {
	var node string
	_, err := s.find(ctx, "the manager's name", []any{&node}, `SELECT node FROM alerts WHERE node<>'' ORDER BY kept DESC LIMIT 1`)
	return node, err
}
