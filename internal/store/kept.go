package store

import (
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/alert"
)

// Reader reads the store of a daemon that may run. It takes no lock, and writes nothing.
type Reader struct {
	db *sql.DB
}

// OpenReader opens the store in a folder for reading.
func OpenReader(dir string) (*Reader, error) {
	path := filepath.Join(dir, "state.db")
	if err := readable(path); err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	db, err := openToRead(path)
	if err != nil {
		return nil, err
	}
	r := &Reader{db}
	if _, err := r.Kept(context.Background(), []alert.Key{{}}); err != nil {
		if strings.Contains(err.Error(), "no such column") {
			err = fmt.Errorf("an earlier release has written %s: restart the daemon, which brings it up to date", path)
		}
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// openToRead opens a store without a lock, and leaves no file beside it.
func openToRead(path string) (*sql.DB, error) {
	query := url.Values{"mode": {"ro"}, "_pragma": {"busy_timeout(5000)", "query_only(1)"}}
	if _, err := os.Stat(path + "-wal"); errors.Is(err, fs.ErrNotExist) {
		query.Set("immutable", "1") // nobody has it open, and SQLite would make files beside it
	}
	db, err := sql.Open("sqlite", "file:"+(&url.URL{Path: path}).EscapedPath()+"?"+query.Encode())
	if err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	return db, nil
}

func readable(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return file.Close()
}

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
	for chunk := range slices.Chunk(keys, knownAtOnce) {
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
	epoch, _, _ := strings.Cut(id, ".")
	seconds, err := strconv.ParseInt(epoch, 10, 64)
	if err != nil {
		return Alert{}, false, nil
	}
	// An alert is handled when it is made or later, so the index leads there. Clocks may differ by a while.
	rows, err := r.db.QueryContext(ctx, selectKept+`WHERE kept>=$1 AND alert_id=$2 ORDER BY kept LIMIT 1`, (seconds-3600)*1000, id)
	all, err := scanned(rows, err, keptFields)
	if err != nil || len(all) == 0 {
		return Alert{}, false, err
	}
	return all[0], true, nil
}
