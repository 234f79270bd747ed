package store

import (
	"context"
	"slices"
	"sync"

	"custom-vault/internal/domain/alert"
)

// knownAtOnce is how many keys selectKnown asks about. The number is fixed, so that the query is prepared once.
const knownAtOnce = 32

var selectKnown = `SELECT key FROM alerts WHERE key IN (` + places(knownAtOnce) + `)`

// Known tells which of the alerts were handled before. It asks the database only about those that are not recent.
func (s *Store) Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	known := make(map[alert.Key]bool)
	for chunk := range slices.Chunk(s.recent.answer(alerts, known), knownAtOnce) {
		args := make([]any, knownAtOnce)
		for i := range args {
			args[i] = chunk[min(i, len(chunk)-1)].Key[:] // the last one fills up
		}
		rows, err := s.query(ctx, selectKnown, args)
		found, err := scanned(rows, err, func(k *key) []any { return []any{k} })
		if err != nil {
			return nil, s.unread("known alerts", err)
		}
		for _, k := range found {
			known[alert.Key(k)] = true
		}
	}
	return known, nil
}

// recent has the key of each stored alert that is dated after a time. The time of an alert is a part of its line, and
// so of its key: an alert of a later time that is not here is not in the database. Like answers, this is sound only
// because one process owns the database.
type recent struct {
	mu           sync.Mutex
	after        int64 // as millis gives it
	newer, older generation
	size         int // keys of a generation
}

// generation is keys that are forgotten together.
type generation struct {
	keys   map[alert.Key]struct{}
	latest int64 // time of their alerts
}

// generationSize is in keys. Two generations take about 1 MB.
const generationSize = 7000

// selectLatest gives a time after which no stored alert is dated.
const selectLatest = `SELECT COALESCE(MAX(at), 0) FROM (
  SELECT MAX(kept) AS at FROM alerts UNION ALL SELECT MAX(at) FROM alerts WHERE at>kept) AS latest`

// answer marks those of the recent alerts that are known, and returns the alerts that are not recent.
func (r *recent) answer(alerts []*alert.Alert, known map[alert.Key]bool) (old []*alert.Alert) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, a := range alerts {
		switch {
		case millis(a.Timestamp) <= r.after:
			old = append(old, a)
		case r.newer.has(a.Key) || r.older.has(a.Key):
			known[a.Key] = true
		}
	}
	return old
}

func (g *generation) has(k alert.Key) bool {
	_, ok := g.keys[k]
	return ok
}

// note takes the alerts of a commit. If it has failed, only the database knows whether it has them.
func (r *recent) note(alerts []Alert, stored bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range alerts {
		at := millis(alerts[i].At)
		if !stored {
			r.after = max(r.after, at)
		}
		if at <= r.after {
			continue
		}
		if r.newer.keys == nil || len(r.newer.keys) == r.size {
			r.after, r.older = max(r.after, r.older.latest), r.newer
			r.newer = generation{keys: make(map[alert.Key]struct{}, r.size)}
		}
		r.newer.keys[alerts[i].Key], r.newer.latest = struct{}{}, max(r.newer.latest, at)
	}
}
