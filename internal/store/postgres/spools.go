package postgres

import "context"

// Spool is a copy of a leader's file of responses that the store has not taken.
type Spool struct {
	Name    string
	Version int64 // grows with each write of the file
	Text    []byte
}

// ShareSpool stores a copy, unless a later one is there.
func (s *Shared) ShareSpool(ctx context.Context, spool Spool) error {
	_, err := s.exec(ctx, "share responses that are not stored", `INSERT INTO spools VALUES ($1, $2, $3)
  ON CONFLICT (name) DO UPDATE SET version=excluded.version, text=excluded.text WHERE spools.version<excluded.version`,
		spool.Name, spool.Version, spool.Text)
	return err
}

// spoolsAtOnce bounds one read. Each term leaves one copy at most.
const spoolsAtOnce = 16

// Spools reads some of the copies.
func (s *Shared) Spools(ctx context.Context) ([]Spool, error) {
	return list(ctx, s, "read responses that are not stored", func(c *Spool) []any { return []any{&c.Name, &c.Version, &c.Text} },
		`SELECT name, version, text FROM spools LIMIT $1`, spoolsAtOnce)
}

// DropSpool deletes a copy, unless a later one has replaced it.
func (s *Shared) DropSpool(ctx context.Context, spool Spool) error {
	_, err := s.exec(ctx, "delete responses that are stored now", `DELETE FROM spools WHERE name=$1 AND version=$2`, spool.Name, spool.Version)
	return err
}
