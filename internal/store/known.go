package store

import (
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

// knownAtOnce is how many keys selectKnown asks about. The number is fixed, so that the query is prepared once.
const knownAtOnce = 32

// fingerprint is what dedupe keeps of an alert. Only alerts of the same millisecond have to differ in the hash, and the
// time in front keeps the rows of a commit on few pages.
type fingerprint struct{ at, hash int64 }

func fingerprintOf(key alert.Key, at time.Time) fingerprint {
	return fingerprint{millis(at), int64(binary.BigEndian.Uint64(key[:]))}
}

// Whoever inserts an alert has taken it. To look first whether it is there, and then insert, would be a gap between
// both.
const insertHandled = `INSERT INTO handled (at, hash, kept) VALUES ($1,$2,$3) ON CONFLICT DO NOTHING`

// take notes that an alert is handled; first is false if somebody has taken it before.
func (w *transaction) take(key alert.Key, at, now time.Time) (first bool, err error) {
	f := fingerprintOf(key, at)
	taken, err := w.changed(insertHandled, f.at, f.hash, millis(now))
	if err != nil {
		return false, fmt.Errorf("keep alert %s: %w", key, err)
	}
	if taken == 0 {
		w.before[key] = true
	}
	return taken > 0, nil
}

var selectKnown = func() string {
	pairs := make([]string, knownAtOnce)
	for i := range pairs {
		pairs[i] = fmt.Sprintf("(CAST($%d AS BIGINT), CAST($%d AS BIGINT))", 2*i+1, 2*i+2)
	}
	return `WITH asked (at, hash) AS (VALUES ` + strings.Join(pairs, ",") + `)
  SELECT h.at, h.hash FROM asked CROSS JOIN handled AS h WHERE h.at=asked.at AND h.hash=asked.hash`
}()

// Known tells which of the alerts were handled within DedupeWindow, by their keys and timestamps.
func (s *Store) Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	known := make(map[alert.Key]bool)
	for chunk := range slices.Chunk(alerts, knownAtOnce) {
		args := make([]any, 0, 2*knownAtOnce)
		for i := range knownAtOnce {
			a := chunk[min(i, len(chunk)-1)] // the last one fills up
			f := fingerprintOf(a.Key, a.Timestamp)
			args = append(args, f.at, f.hash)
		}
		found, err := list(ctx, s, "known alerts", func(f *fingerprint) []any { return []any{&f.at, &f.hash} }, selectKnown, args...)
		if err != nil {
			return nil, err
		}
		for _, a := range chunk {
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
			_, err = w.take(all[i].key, all[i].at, all[i].kept)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
