package inbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/source"
)

// Name is that of the source.
const Name = "inbox"

// Database is the inbox's tables. *postgres.Shared is one.
type Database interface {
	Streams(ctx context.Context) ([]postgres.Stream, error)
	Parcels(ctx context.Context, manager string, after, bytes int64) ([]postgres.Parcel, error)
	HandOver(ctx context.Context, h postgres.Handover) (held int64, err error)
	Trim(ctx context.Context, manager string, before postgres.Mark) error
}

// Paces of the source.
const (
	pollEvery  = 50 * time.Millisecond
	retryEvery = 500 * time.Millisecond
	idleEvery  = time.Second
)

// readAhead is about how many bytes of lines are held of all streams together.
const readAhead = 2 * source.MaxBytes

// Source is the alerts of all managers, the oldest first. It implements source.Source.
type Source struct {
	// Reachable is since when the database has answered without a pause; zero: since now. A manager that has been silent since is not
	// waited for.
	Reachable time.Time

	db       Database
	onStatus func(source string, err error)

	from     positions
	limits   positions // nil: none
	eager    bool      // it waits for nobody
	streams  map[string]*stream
	heads    atomic.Pointer[[]postgres.Stream] // as last read
	withheld atomic.Pointer[time.Time]
}

// NewSource reads a database. onStatus is told why it cannot, and nil when it can again.
func NewSource(db Database, onStatus func(source string, err error)) *Source {
	return &Source{db: db, onStatus: onStatus}
}

// Name implements source.Source.
func (s *Source) Name() string { return Name }

// Open begins at the cursor, or with the oldest parcels. What is in the inbox at all, the collectors decide.
func (s *Source) Open(start source.Start) (_ source.Cursor, err error) {
	s.from, err = parseCursor(start.Cursor)
	s.streams = make(map[string]*stream)
	return start.Cursor, err
}

// Close implements source.Source.
func (s *Source) Close() error {
	s.streams = nil
	return nil
}

// Next implements source.Source. Until goes by the managers that are not silent.
func (s *Source) Next(ctx context.Context) (source.Batch, error) {
	for idle := time.Now().Add(idleEvery); ; {
		pause := retryEvery
		if err := s.poll(ctx); err == nil {
			now := time.Now()
			raw, taken, drained := merge(s.inOrder(), now)
			if until := s.settle(now); drained {
				raw.Until = until
			}
			if taken > 0 {
				raw.Cursor = s.positions().cursor()
			}
			if taken > 0 || drained && !now.Before(idle) {
				return raw.Parse(Name), nil
			}
			pause = pollEvery
		} else if ctx.Err() == nil {
			s.onStatus(Name, err)
			for _, one := range s.streams { // the others have to find the database again, too
				one.moved = time.Now().Add(retryEvery)
			}
		}
		if !wait.For(ctx, pause) {
			return source.Batch{}, ctx.Err()
		}
	}
}

// poll brings the streams up to date, and reads on in those that have run dry.
func (s *Source) poll(ctx context.Context) error {
	asked := time.Now()
	heads, err := s.db.Streams(ctx)
	if err != nil {
		return err
	}
	before := s.heads.Swap(&heads)
	var unreadable error
	for _, head := range heads {
		one := s.streams[head.Manager]
		if one == nil {
			one = s.begin(head)
		} else if !slices.ContainsFunc(*before, func(was postgres.Stream) bool { return was.Manager == head.Manager && was.Head == head.Head }) {
			one.moved = time.Now()
		}
		one.caughtUp, one.ignored = asked.Add(-head.CaughtUp), head.Retired || s.eager
		stuck := false
		if len(one.parcels) == 0 && one.at.Seq < head.Head.Seq && !one.ended() {
			rows, err := s.db.Parcels(ctx, head.Manager, one.at.Seq, int64(readAhead/len(heads)))
			if err != nil {
				return err
			}
			if err := one.add(rows, head); err != nil {
				unreadable, stuck = errors.Join(unreadable, err), len(one.parcels) == 0
			}
		}
		last := one.at
		if n := len(one.parcels); n > 0 {
			last = one.parcels[n-1].behind
		}
		one.more = last.Seq < head.Head.Seq && !stuck
	}
	s.onStatus(Name, unreadable)
	return nil
}

func (s *Source) begin(head postgres.Stream) *stream {
	one := &stream{at: s.from[head.Manager], moved: time.Now()}
	if head.Seen > postgres.SilentAfter && !s.Reachable.IsZero() {
		one.moved = s.Reachable
	}
	if trimmed := positionAt(head.Trimmed); one.at.before(trimmed) {
		one.at = trimmed
	}
	if s.limits != nil {
		one.limit = new(s.limits[head.Manager])
	}
	s.streams[head.Manager] = one
	return one
}

// add unpacks parcels. One that cannot be read stops its stream, and is not skipped unless somebody deletes it.
func (s *stream) add(rows []postgres.Parcel, head postgres.Stream) error {
	if len(rows) == 0 {
		s.at = positionAt(head.Head)
	}
	for _, row := range rows {
		raw, err := unpack(row.Data)
		if err != nil {
			s.ignored = true
			return fmt.Errorf("row %d of manager %s in table inbox: %w", row.Before.Seq+1, head.Manager, err)
		}
		if len(s.parcels) == 0 && s.at.Seq != row.Before.Seq {
			s.at = positionAt(row.Before)
		}
		s.parcels = append(s.parcels, parcel{raw, position{Seq: row.Before.Seq + 1, Bytes: row.Before.Bytes + sizeOf(raw.Lines)}})
	}
	return nil
}

func (s *Source) inOrder() (streams []*stream) {
	for _, manager := range slices.Sorted(maps.Keys(s.streams)) {
		streams = append(streams, s.streams[manager])
	}
	return streams
}

func (s *Source) positions() positions {
	all := make(positions)
	maps.Copy(all, s.from)
	for manager, one := range s.streams {
		all[manager] = one.at
	}
	return all
}

// settle notes since when silent managers may hold alerts, and returns until when all others have handed over everything.
func (s *Source) settle(now time.Time) (until time.Time) {
	var withheld time.Time
	for _, one := range s.streams {
		earliest := &until
		if now.Sub(one.caughtUp) > postgres.SilentAfter {
			earliest = &withheld
		}
		if !one.ignored && !one.buffered() && (earliest.IsZero() || one.caughtUp.Before(*earliest)) {
			*earliest = one.caughtUp
		}
	}
	s.withheld.Store(&withheld)
	return until
}

// Withheld reports whether a manager that has fallen silent may hold alerts. It is safe for concurrent use.
func (s *Source) Withheld() bool {
	since := s.withheld.Load()
	return since != nil && !since.IsZero()
}

// Lag counts the lines in the inbox, not those in the managers' files.
func (s *Source) Lag(behind source.Cursor) (lag int64, err error) {
	at, err := parseCursor(behind)
	if heads := s.heads.Load(); heads != nil {
		for _, head := range *heads {
			lag += max(0, head.Head.Bytes-max(at[head.Manager].Bytes, head.Trimmed.Bytes))
		}
	}
	return lag, err
}

// Replay yields the alerts between two cursors again.
func Replay(ctx context.Context, db Database, from, to source.Cursor, each func(source.Batch)) (err error) {
	s := NewSource(db, func(string, error) {}) // what cannot be read was not handled either
	if s.limits, err = parseCursor(to); err != nil || s.limits == nil {
		return err
	}
	_, err = s.Open(source.Start{Cursor: from})
	for drained := false; err == nil && !drained; {
		if err = s.poll(ctx); err == nil {
			var raw source.Raw
			raw, _, drained = merge(s.inOrder(), time.Now())
			each(raw.Parse(Name))
		}
	}
	return err
}

// Tail opens a source at the end of the inbox, for a command that waits for one alert. It keeps no order.
func Tail(ctx context.Context, db Database) (*Source, error) {
	heads, err := db.Streams(ctx)
	at := make(positions)
	for _, head := range heads {
		at[head.Manager] = positionAt(head.Head)
	}
	return &Source{db: db, onStatus: func(string, error) {}, from: at, eager: true, streams: make(map[string]*stream)}, err
}

// Trim deletes the parcels before a cursor.
func Trim(ctx context.Context, db Database, before source.Cursor) error {
	at, err := parseCursor(before)
	for manager, p := range at {
		if err == nil {
			err = db.Trim(ctx, manager, postgres.Mark{Seq: p.Seq, Bytes: p.Bytes})
		}
	}
	return err
}
