package postgres

import (
	"context"
	"database/sql"
	"encoding/json"
	"time"

	"custom-vault/internal/vault/conn"
)

// RequestsKept is how long the lines of the request logs stay in the database. The leader reads them at once.
const RequestsKept = time.Hour

// ShareRequests adds lines of the manager's request log. Those that are there already are skipped.
func (s *Shared) ShareRequests(ctx context.Context, lines []conn.LogLine) error {
	text, err := json.Marshal(lines)
	if err != nil {
		return err
	}
	return s.transact(ctx, "share the requests to Vault", func(tx *sql.Tx) error {
		// With the lock, rows commit in the order of their numbers, and a reader misses none.
		if _, err := tx.ExecContext(ctx, `SELECT pg_advisory_xact_lock(hashtext('custom-vault requests'))`); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, `INSERT INTO request_log (manager, place, line, added) SELECT $1, l->>'Place', l->>'Text', clock_timestamp()
  FROM json_array_elements(CAST($2 AS JSON)) WITH ORDINALITY AS lines (l, n) ORDER BY n ON CONFLICT DO NOTHING`, s.ID, string(text))
		return err
	})
}

// SharedRequest is a line of another manager's request log.
type SharedRequest struct {
	Seq  int64
	Line string // empty for our own
}

// Requests reads the lines behind a number, in their order.
func (s *Shared) Requests(ctx context.Context, after int64, most int) ([]SharedRequest, error) {
	return list(ctx, s, "read the requests of other managers", func(r *SharedRequest) []any { return []any{&r.Seq, &r.Line} },
		`SELECT seq, CASE WHEN manager=$1 THEN '' ELSE line END FROM request_log WHERE seq>$2 ORDER BY seq LIMIT $3`, s.ID, after, most)
}

// TrimRequests deletes the lines that are older than RequestsKept.
func (s *Shared) TrimRequests(ctx context.Context) error {
	_, err := s.exec(ctx, "trim the requests to Vault", `DELETE FROM request_log WHERE added<clock_timestamp()-CAST($1 AS INTERVAL)`, interval(RequestsKept))
	return err
}
