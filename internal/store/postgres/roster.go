package postgres

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// SilentAfter is how long a manager may go without a heartbeat before it counts as silent.
const SilentAfter = 10 * time.Second

// Manager is a row of the roster.
type Manager struct {
	ID, Name string
	Card     string
	Seen     time.Duration // the age of its last heartbeat
	Retired  bool
}

// Silent reports whether its heartbeat is overdue.
func (m Manager) Silent() bool { return m.Seen > SilentAfter }

// Roster is who shares the store, and who leads.
type Roster struct {
	Managers []Manager // by name
	Holder   string    // who had the lease last; empty: nobody ever
	Leads    bool      // it still has it
	Halts    []Halt
	Resumed  int64 // grows with each Resume
}

// Halt is one reason why all responses are stopped.
type Halt struct {
	Manager string // whose halt file it is; empty: a person has run enrich halt
	Why     string
}

// Join makes the shared tables, and the manager's rows. A silent manager of the same name is its earlier self, which has lost its
// folder, and is retired.
func (s *Shared) Join(ctx context.Context, name string) error {
	if err := createShared(ctx, s.db); err != nil {
		return s.failed("create the tables for high availability", err)
	}
	_, err := s.exec(ctx, "join the other managers", `WITH
  earlier AS (UPDATE managers SET retired=true WHERE name=$2 AND id<>$1 AND seen<clock_timestamp()-CAST($3 AS INTERVAL)),
  stream AS (INSERT INTO streams VALUES ($1, '{}', clock_timestamp(), 0, 0, 0, 0) ON CONFLICT DO NOTHING)
INSERT INTO managers VALUES ($1, $2, '{}', clock_timestamp(), false) ON CONFLICT (id) DO UPDATE SET name=$2`, s.ID, name, interval(SilentAfter))
	return err
}

// ErrNotJoined says that the database does not know the manager, or not as it was: it was replaced, or has lost commits.
var ErrNotJoined = errors.New("the database is not as this manager has left it")

// Beat says that the manager is alive.
func (s *Shared) Beat(ctx context.Context, card string) error {
	rows, err := s.exec(ctx, "store the heartbeat", `UPDATE managers SET card=$2, seen=clock_timestamp(), retired=false WHERE id=$1`, s.ID, card)
	if err == nil && rows == 0 {
		return ErrNotJoined
	}
	return err
}

// Roster reads who is there.
func (s *Shared) Roster(ctx context.Context) (r Roster, err error) {
	r.Managers, err = list(ctx, s, "read the managers", func(m *Manager) []any {
		return []any{&m.ID, &m.Name, &m.Card, &m.Seen, &m.Retired, &r.Holder, &r.Leads}
	}, `SELECT id, name, card, `+ageOf("seen")+`, retired, holder, until>clock_timestamp() AND timeline=`+timeline+`
  FROM managers, lease ORDER BY name, id`)
	if err != nil {
		return r, err
	}
	halts, err := list(ctx, s, "read the halts", func(h *[2]sql.NullString) []any { return []any{&h[0], &h[1], &r.Resumed} },
		`SELECT manager, why, at FROM (SELECT COALESCE(MAX(at), 0) AS at FROM resumed) AS last LEFT JOIN halts ON true ORDER BY manager`)
	for _, h := range halts {
		if h[0].Valid {
			r.Halts = append(r.Halts, Halt{h[0].String, h[1].String})
		}
	}
	return r, err
}

// Retire has nobody wait for the silent managers of a name any more, until one comes back. It returns how many there are.
func (s *Shared) Retire(ctx context.Context, name string) (int64, error) {
	return s.exec(ctx, "retire a manager", `UPDATE managers SET retired=true WHERE name=$1 AND seen<clock_timestamp()-CAST($2 AS INTERVAL)`,
		name, interval(SilentAfter))
}

// Halt adds a halt. One that is there keeps its reason.
func (s *Shared) Halt(ctx context.Context, h Halt) error {
	_, err := s.exec(ctx, "store the halt", `INSERT INTO halts VALUES ($1, $2) ON CONFLICT DO NOTHING`, h.Manager, h.Why)
	return err
}

// Unhalt says that the manager has no halt file any more.
func (s *Shared) Unhalt(ctx context.Context) error {
	_, err := s.exec(ctx, "end the halt", `DELETE FROM halts WHERE manager=$1`, s.ID)
	return err
}

// Resume ends every halt but the halt files of managers that are alive.
func (s *Shared) Resume(ctx context.Context) (ended bool, err error) {
	rows, err := s.exec(ctx, "end the halt", `WITH noted AS (INSERT INTO resumed VALUES (true, EXTRACT(EPOCH FROM clock_timestamp())*1000)
  ON CONFLICT (one) DO UPDATE SET at=GREATEST(resumed.at+1, excluded.at))
DELETE FROM halts WHERE manager NOT IN
  (SELECT id FROM managers WHERE seen>=clock_timestamp()-CAST($1 AS INTERVAL))`, interval(SilentAfter))
	return rows > 0, err
}

// History reads which store this is, and how many transactions it has had. A store that nobody has led yet has no name.
func (s *Shared) History(ctx context.Context) (name string, writes int64, err error) {
	var made bool
	if err = s.db.QueryRowContext(ctx, `SELECT to_regclass('history') IS NOT NULL`).Scan(&made); err == nil && made {
		err = s.db.QueryRowContext(ctx, `SELECT store, writes FROM history`).Scan(&name, &writes)
	}
	if errors.Is(err, sql.ErrNoRows) {
		return "", 0, nil
	}
	return name, writes, s.failed("read the store's history", err)
}
