package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
)

// DedupeWindow is how long after its commit an alert is known to have been handled.
const DedupeWindow = config.ShortestKeep

// alertPrint is what dedupe keeps of an alert. Only alerts of the same millisecond have to differ in the hash, and the
// time in front keeps the rows of a commit on few pages.
type alertPrint struct{ at, hash int64 }

func fingerprintOf(key alert.Key, at time.Time) alertPrint {
	return alertPrint{millis(at), int64(binary.BigEndian.Uint64(key[:]))}
}

// take notes that alerts are handled, and reports of each whether nobody has taken it before. Whoever inserts an alert has taken it: to
// look first whether it is there, and then insert, would be a gap between both.
func (w *transaction) take(prints []alertPrint, now time.Time) (first []bool, err error) {
	taken := make(map[alertPrint]bool, len(prints))
	for some := range batches(prints, w.s.engine.BatchRows()) {
		args := make([]any, 0, 3*len(some))
		for _, f := range some {
			args = append(args, f.at, f.hash, millis(now))
		}
		rows, err := w.rows(insertHandled(len(some)), args...)
		inserted, err := scanned(rows, err, func(f *alertPrint) []any { return []any{&f.at, &f.hash} })
		if err != nil {
			w.failed = cmp.Or(w.failed, err)
			return nil, fmt.Errorf("note alerts as handled: %w", err)
		}
		for _, f := range inserted {
			taken[f] = true
		}
	}
	first = make([]bool, len(prints))
	for i, f := range prints {
		first[i] = taken[f]
		delete(taken, f) // it may be there twice
	}
	return first, nil
}

var insertHandled = forRows(func(rows int) string {
	return `INSERT INTO handled (at, hash, kept) VALUES ` + tuples(rows, 3) + ` ON CONFLICT DO NOTHING RETURNING at, hash`
})

// selectKnown has a subquery, which no planner turns into a join that reads the whole table.
var selectKnown = forRows(func(rows int) string {
	pairs := make([]string, rows)
	for i := range pairs {
		pairs[i] = fmt.Sprintf("(CAST($%d AS BIGINT), CAST($%d AS BIGINT))", 2*i+1, 2*i+2)
	}
	return `WITH asked (at, hash) AS (VALUES ` + strings.Join(pairs, ",") + `)
  SELECT at, hash FROM asked WHERE (SELECT COUNT(*) FROM handled AS h WHERE h.at=asked.at AND h.hash=asked.hash)>0`
})

// Known tells which of the alerts were handled within DedupeWindow, by their keys and timestamps.
func (s *Store) Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	var newest int64
	if _, err := s.find(ctx, "known alerts", []any{&newest}, `SELECT COALESCE(MAX(at), 0) FROM handled`); err != nil {
		return nil, err
	}
	// Most alerts are newer than all that were handled, and need no lookup.
	older := slices.DeleteFunc(slices.Clone(alerts), func(a *alert.Alert) bool { return millis(a.Timestamp) > newest })
	known := make(map[alert.Key]bool)
	for batch := range batches(older, s.engine.BatchRows()) {
		args := make([]any, 0, 2*len(batch))
		for _, a := range batch {
			f := fingerprintOf(a.Key, a.Timestamp)
			args = append(args, f.at, f.hash)
		}
		found, err := list(ctx, s, "known alerts", func(f *alertPrint) []any { return []any{&f.at, &f.hash} }, selectKnown(len(batch)), args...)
		if err != nil {
			return nil, err
		}
		for _, a := range batch {
			if slices.Contains(found, fingerprintOf(a.Key, a.Timestamp)) {
				known[a.Key] = true
			}
		}
	}
	return known, nil
}

// deduped is the version from which on table handled dedupes.
const deduped = 19

// takeKept fills table handled with the alerts that an earlier release has handled last.
func (w *transaction) takeKept() error {
	type row struct {
		key      alert.Key
		at, kept time.Time
	}
	var last int64
	if err := w.row(`SELECT COALESCE(MAX(kept), 0) FROM alerts`).Scan(&last); err != nil {
		return err
	}
	step := 10 * time.Minute.Milliseconds() // bounds the memory
	for from := last - DedupeWindow.Milliseconds(); from <= last; from += step {
		rows, err := w.rows(`SELECT key, at, kept FROM alerts WHERE kept>=$1 AND kept<$2`, from, from+step)
		all, err := scanned(rows, err, func(r *row) []any { return []any{(*key)(&r.key), (*unixMillis)(&r.at), (*unixMillis)(&r.kept)} })
		for i := 0; i < len(all) && err == nil; i++ {
			_, err = w.take([]alertPrint{fingerprintOf(all[i].key, all[i].at)}, all[i].kept)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
