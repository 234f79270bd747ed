package store

import (
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"custom-vault/internal/domain/alert"
)

// Reader reads the store of a daemon that may run. It takes no lock, and writes nothing.
type Reader struct {
	db *sql.DB
	// isCurrent is set once the schema is known to be of this release. A schema never goes back.
	isCurrent atomic.Bool
}

// NewReader reads a database, and closes it in Close.
func NewReader(db *sql.DB) *Reader { return &Reader{db: db} }

// Close closes the store.
func (r *Reader) Close() error { return r.db.Close() }

const selectKept = `SELECT key, alert_id, node, at, source, kind, rule_id, level, agent, cluster, subject, outcome, incident, decision, identity, grounds FROM alerts `

func keptFields(k *Alert) []any {
	return []any{(*key)(&k.Key), &k.AlertID, &k.Node, (*unixMillis)(&k.At), &k.Source, &k.Kind, &k.RuleID, &k.Level, &k.Agent, &k.Cluster, &k.Subject,
		&k.Outcome, &k.Incident, &k.Decision, &k.Identity, &k.Grounds}
}

// Kept gives those of the alerts that the store still knows.
func (r *Reader) Kept(ctx context.Context, keys []alert.Key) (map[alert.Key]Alert, error) {
	known := make(map[alert.Key]Alert)
	for chunk := range slices.Chunk(keys, keysAtOnce) {
		args := make([]any, len(chunk))
		for i := range chunk {
			args[i] = chunk[i][:]
		}
		rows, err := r.db.QueryContext(ctx, selectKept+`WHERE key IN (`+places(len(chunk))+`)`, args...)
		all, err := scanned(rows, err, keptFields)
		if err != nil {
			return nil, fmt.Errorf("read alerts from the store: %w", err)
		}
		for _, one := range all {
			known[one.Key] = one
		}
	}
	return known, nil
}

// RuleSet gives the rules with a hash, as they were written down; ok is false where the store does not know them any
// more.
func (r *Reader) RuleSet(ctx context.Context, hash string) (text string, ok bool, err error) {
	err = r.db.QueryRowContext(ctx, `SELECT detail FROM memories WHERE kind='rules' AND cluster='' AND subject=$1`, hash).Scan(&text)
	if errors.Is(err, sql.ErrNoRows) {
		return "", false, nil
	}
	return text, err == nil, err
}

// Find gives an alert by its id, or by its key; ok is false where the store knows none. Ids are unique for one manager
// and day.
func (r *Reader) Find(ctx context.Context, id string) (found Alert, ok bool, err error) {
	var one alert.Key
	if n, err := hex.Decode(one[:], []byte(id)[:min(len(id), 2*len(one))]); err == nil && n == len(one) {
		known, err := r.Kept(ctx, []alert.Key{one})
		found, ok = known[one]
		return found, ok, err
	}
	rows, err := r.db.QueryContext(ctx, selectKept+`WHERE alert_id=$1 ORDER BY at LIMIT 1`, id)
	all, err := scanned(rows, err, keptFields)
	if err != nil || len(all) == 0 {
		return Alert{}, false, err
	}
	return all[0], true, nil
}
