package postgres

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Stream is how far a manager has handed over its alerts.
type Stream struct {
	Manager  string
	Cursors  string        // of its files; only the manager reads them
	CaughtUp time.Duration // how long ago its alerts.json had nothing more
	Head     Mark          // behind the last parcel
	Trimmed  Mark          // behind the last one that was deleted
	Seen     time.Duration // the age of its last heartbeat
	Retired  bool
}

// Mark is a place between two parcels of a stream.
type Mark struct {
	Seq   int64 // parcels before it
	Bytes int64 // of their lines
}

// Streams reads all of them.
func (s *Shared) Streams(ctx context.Context) ([]Stream, error) {
	return list(ctx, s, "read the inbox", func(t *Stream) []any {
		return []any{&t.Manager, &t.Cursors, &t.CaughtUp, &t.Head.Seq, &t.Head.Bytes, &t.Trimmed.Seq, &t.Trimmed.Bytes, &t.Seen, &t.Retired}
	}, `SELECT manager, cursors, `+ageOf("caught_up")+`, head, total, trimmed, trimmed_total, `+ageOf("seen")+`, retired
  FROM streams JOIN managers ON id=manager ORDER BY manager`)
}

// Handover is what a manager has read since the last one.
type Handover struct {
	After    int64  // the seq of its last parcel
	Parcel   []byte // nil: it has no lines
	Bytes    int64  // of the lines
	Cursors  string
	CaughtUp time.Time // by the manager's clock, of which only the age is used; zero: there is more to read
}

const handOver = `WITH moved AS (UPDATE streams SET cursors=$3, head=head+CASE WHEN CAST($4 AS BYTEA) IS NULL THEN 0 ELSE 1 END, total=total+$5,
    caught_up=COALESCE(clock_timestamp()-CAST($6 AS INTERVAL), caught_up) WHERE manager=$1 AND head=$2 RETURNING head, total, trimmed_total),
  added AS (INSERT INTO inbox SELECT $1, head, total-$5, $4 FROM moved WHERE $4 IS NOT NULL)
SELECT total-trimmed_total FROM moved`

// HandOver stores a parcel and the cursors behind it, both or neither. held is how many bytes of the manager's lines the inbox has.
// The error is ErrNotJoined where the stream has another head.
func (s *Shared) HandOver(ctx context.Context, h Handover) (held int64, err error) {
	age := sql.NullString{String: interval(time.Since(h.CaughtUp)), Valid: !h.CaughtUp.IsZero()}
	err = s.db.QueryRowContext(ctx, handOver, s.ID, h.After, h.Cursors, h.Parcel, h.Bytes, age).Scan(&held)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, ErrNotJoined
	}
	return held, s.failed("hand over alerts", err)
}

// Parcel is a row of the inbox.
type Parcel struct {
	Before Mark
	Data   []byte
}

// parcelsAtOnce bounds one read.
const parcelsAtOnce = 256

// Parcels reads those of a stream behind a mark: at least one if there is any, and no more once they have so many bytes of lines.
func (s *Shared) Parcels(ctx context.Context, manager string, after, bytes int64) ([]Parcel, error) {
	return list(ctx, s, "read the inbox", func(p *Parcel) []any { return []any{&p.Before.Seq, &p.Before.Bytes, &p.Data} },
		`WITH first AS (SELECT seq, start FROM inbox WHERE manager=$1 AND seq>$2 ORDER BY seq LIMIT 1)
SELECT i.seq-1, i.start, i.parcel FROM inbox AS i WHERE i.manager=$1 AND i.seq>=(SELECT seq FROM first) AND i.seq<(SELECT seq FROM first)+$3
  AND i.start<(SELECT start FROM first)+$4 ORDER BY i.seq`, manager, after, parcelsAtOnce, bytes)
}

// Trim deletes the parcels of a stream before a mark.
func (s *Shared) Trim(ctx context.Context, manager string, before Mark) error {
	_, err := s.exec(ctx, "trim the inbox", `WITH gone AS (DELETE FROM inbox WHERE manager=$1 AND seq<=$2)
UPDATE streams SET trimmed=$2, trimmed_total=$3 WHERE manager=$1 AND trimmed<$2`, manager, before.Seq, before.Bytes)
	return err
}
