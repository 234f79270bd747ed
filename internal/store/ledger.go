package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"

	"custom-vault/internal/respond/ledger"
)

const (
	selectEntryID = `SELECT COUNT(*) FROM ledger WHERE id=$1 AND id<>''` // as the index has it
	selectSize    = `SELECT COALESCE(MAX(seq)+1, 0) FROM ledger`
	selectHashes  = `SELECT hashes FROM ledger WHERE seq=$1`
	numbered      = `seq>=0 AND seq=CAST(seq AS BIGINT)` // what has another number was never written by us
	selectStrays  = `SELECT COUNT(*) FROM ledger WHERE seq IS NULL OR NOT (` + numbered + `)`
	insertEntry   = `INSERT INTO ledger (seq, kind, id, incident, entry, hashes) VALUES ($1,$2,$3,$4,$5,$6)`
)

// Record writes entries into the ledger.
func (s *Store) Record(ctx context.Context, entries ...ledger.Entry) error {
	return s.write(ctx, func(w *transaction) error { return w.record(entries...) })
}

// record writes entries into the ledger, in the transaction of what they tell.
func (w *transaction) record(entries ...ledger.Entry) error {
	for i := range entries {
		if err := w.recordOne(&entries[i]); err != nil {
			return fmt.Errorf("write into the ledger: %w", err)
		}
	}
	return nil
}

func (w *transaction) recordOne(e *ledger.Entry) error {
	var found, seq int64
	if e.ID != "" {
		if err := w.row(selectEntryID, e.ID).Scan(&found); err != nil || found > 0 {
			return err
		}
	}
	text, err := e.Encode()
	if err != nil {
		return err
	}
	if err := w.row(selectSize).Scan(&seq); err != nil {
		return err
	}
	hashes, err := ledger.Hashes(seq, text, hashesOf(w.row))
	if err != nil {
		return err
	}
	return cmp.Or(w.exec(insertEntry, seq, string(e.Kind), e.ID, e.Incident, text, hashes),
		w.derive(e), w.noteVerdict(e), w.deriveUrgency(e))
}

// hashesOf reads what is kept with entries.
func hashesOf(row func(query string, args ...any) *sql.Row) ledger.Kept {
	return func(seq int64) (hashes []byte, err error) {
		err = row(selectHashes, seq).Scan(&hashes)
		if errors.Is(err, sql.ErrNoRows) {
			return nil, nil
		}
		return hashes, err
	}
}

// LedgerHead signs the head of the ledger as it is now.
func (s *Store) LedgerHead(ctx context.Context, key ledger.Key) (ledger.Signed, error) {
	return (&Reader{db: s.reader}).LedgerHead(ctx, key)
}

// LedgerHead signs the head of the ledger as it is now.
func (r *Reader) LedgerHead(ctx context.Context, key ledger.Key) (head ledger.Signed, err error) {
	var size int64
	if err = r.db.QueryRowContext(ctx, selectSize).Scan(&size); err != nil {
		return head, fmt.Errorf("read the ledger: %w", err)
	}
	return key.Sign(size, hashesOf(func(query string, args ...any) *sql.Row { return r.db.QueryRowContext(ctx, query, args...) })) // entries are only added, so that these are still the same
}

const selectEntries = `SELECT seq, kind, id, incident, entry, hashes FROM ledger `

func entryFields(r *ledger.Row) []any {
	return []any{&r.Seq, &r.Kind, &r.ID, &r.Incident, &r.Entry, &r.Hashes}
}

// LastEntry is the newest entry of one of the kinds; ok is false where there is none, or where somebody has made it
// unreadable: a damaged ledger keeps nobody from going on.
func (s *Store) LastEntry(ctx context.Context, kinds ...ledger.Kind) (last ledger.Entry, ok bool, err error) {
	args := make([]any, len(kinds))
	for i, kind := range kinds {
		args[i] = string(kind)
	}
	var row ledger.Row
	ok, err = s.find(ctx, "the ledger", entryFields(&row), selectEntries+`WHERE kind IN (`+places(len(kinds))+`) ORDER BY seq DESC LIMIT 1`, args...)
	if ok {
		last, notRead := row.Decode()
		return last, notRead == nil, nil
	}
	return last, false, err
}

// entriesAtOnce is how many entries are read in one question: whoever reads all keeps no snapshot of the database for
// long.
const entriesAtOnce = 1000

// Ledger gives the entries from a place on, in their order, until each returns false.
func (r *Reader) Ledger(ctx context.Context, from int64, each func(ledger.Row) bool) error {
	for {
		rows, err := r.db.QueryContext(ctx, selectEntries+`WHERE seq>=$1 AND `+numbered+` ORDER BY seq LIMIT $2`, from, entriesAtOnce)
		all, err := scanned(rows, err, entryFields)
		if err != nil {
			return fmt.Errorf("read the ledger: %w", err)
		}
		for _, row := range all {
			if !each(row) {
				return nil
			}
			from = row.Seq + 1
		}
		if len(all) < entriesAtOnce {
			return nil
		}
	}
}

// LedgerStrays counts rows that are no entries, by their number.
func (r *Reader) LedgerStrays(ctx context.Context) (rows int64, err error) {
	if err = r.db.QueryRowContext(ctx, selectStrays).Scan(&rows); err != nil {
		return 0, fmt.Errorf("read the ledger: %w", err)
	}
	return rows, nil
}

// LedgerOf gives the entries about an incident, in their order.
func (r *Reader) LedgerOf(ctx context.Context, incident string) ([]ledger.Row, error) {
	rows, err := r.db.QueryContext(ctx, selectEntries+`WHERE incident=$1 AND incident<>'' AND `+numbered+` ORDER BY seq`, incident)
	all, err := scanned(rows, err, entryFields)
	if err != nil {
		return nil, fmt.Errorf("read the ledger of incident %s: %w", incident, err)
	}
	return all, nil
}

// LedgerSize returns how many entries the ledger has.
func (s *Store) LedgerSize(ctx context.Context) (size int64, err error) {
	_, err = s.find(ctx, "the ledger", []any{&size}, selectSize)
	return size, err
}
