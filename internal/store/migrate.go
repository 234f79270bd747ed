package store

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"slices"

	"custom-vault/internal/respond/response"
)

// schema/0001.sql makes the tables of an empty database, and each later file leads from the schema before it to the
// next. They run once each, in their order, and never backwards. A file that was released is not changed any more: a
// change of the schema is a new file. Its name is its number alone, so that two changes that are made side by side
// collide when they are merged, and one of them takes the next number.
//
// SQLite and PostgreSQL both must understand them: TEXT, BIGINT and BYTEA, and ids that the program makes.
//
//go:embed schema/*.sql
var schema embed.FS

// steps reads the files of the schema.
func steps() ([]string, error) {
	files, err := schema.ReadDir("schema")
	if err != nil {
		return nil, err
	}
	texts := make([]string, len(files))
	for i := range files {
		text, err := schema.ReadFile(fmt.Sprintf("schema/%04d.sql", i+1))
		if err != nil {
			return nil, err
		}
		texts[i] = string(text)
	}
	return texts, nil
}

// SchemaVersion is the newest version that this release knows.
func SchemaVersion() int {
	files, _ := schema.ReadDir("schema") // it is embedded
	return len(files)
}

// fillers do what portable SQL cannot, after the step of their version.
var fillers = map[int]func(*transaction) error{
	summed: (*transaction).sum, deduped: (*transaction).takeKept, tallied: (*transaction).deriveAll,
}

// migrate brings the database to the newest schema. Each step is one transaction, which also says that it was done:
// after a crash the rest follows at the next start.
func (s *Store) migrate(ctx context.Context, steps []string) error {
	version, err := s.schemaVersion(ctx)
	if err != nil {
		return fmt.Errorf("read the version of its schema: %w", err)
	}
	if version > len(steps) {
		return fmt.Errorf("a newer release has written %s: its schema is version %d, and this release knows versions up to %d;"+
			" install the newer release again, or put back a copy of the store folder that was made before the upgrade", s.engine.Name(), version, len(steps))
	}
	for ; version < len(steps); version++ {
		err := s.transact(ctx, func(w *transaction) error {
			if version == 1 {
				if err := w.completeFirst(); err != nil {
					return err
				}
			}
			if err := w.exec(s.engine.Dialect(steps[version])); err != nil {
				return err
			}
			if fill := fillers[version+1]; fill != nil {
				if err := fill(w); err != nil {
					return err
				}
			}
			return w.exec(`UPDATE schema_version SET version=$1`, version+1)
		})
		if err != nil {
			return fmt.Errorf("bring its schema from version %d to %d: %w", version, version+1, err)
		}
	}
	return nil
}

// schemaVersion is 0 for an empty database.
func (s *Store) schemaVersion(ctx context.Context) (version int, err error) {
	err = s.transact(ctx, func(w *transaction) error {
		if err := w.exec(`CREATE TABLE IF NOT EXISTS schema_version (version BIGINT NOT NULL)`); err != nil {
			return err
		}
		err := w.row(`SELECT version FROM schema_version`).Scan(&version)
		if errors.Is(err, sql.ErrNoRows) {
			return w.exec(`INSERT INTO schema_version (version) VALUES (0)`)
		}
		return err
	})
	return version, err
}

// completeFirst brings a database of version 1 to what 0001.sql describes. Before the steps were numbered, the tables
// changed four times under that number. A database of those days lacks a column, a table or an index.
func (w *transaction) completeFirst() error {
	rows, err := w.rows(`SELECT * FROM alerts LIMIT 0`)
	if err != nil {
		return err
	}
	columns, err := rows.Columns()
	if err := errors.Join(err, rows.Err(), rows.Close()); err != nil {
		return err
	}
	if !slices.Contains(columns, "kept") {
		if err := w.exec(`ALTER TABLE alerts ADD COLUMN kept BIGINT NOT NULL DEFAULT 0; UPDATE alerts SET kept=at`); err != nil {
			return err
		}
	}
	return w.exec(`
CREATE INDEX IF NOT EXISTS alerts_kept ON alerts (kept);
DROP INDEX IF EXISTS alerts_at;
CREATE INDEX IF NOT EXISTS outbox_done ON outbox (created) WHERE state IN ('seen', 'fault');
CREATE INDEX IF NOT EXISTS outbox_fault ON outbox (created) WHERE state = 'fault';
CREATE TABLE IF NOT EXISTS suspects (key BYTEA PRIMARY KEY, until BIGINT NOT NULL, alert TEXT NOT NULL)`)
}

// summed is the version from which on intents and plans have a hash.
const summed = 6

// sum gives their hash to what an earlier release has left under way: it is carried through. It names the columns that
// there are at that step, whatever later ones add.
func (w *transaction) sum() error {
	rows, err := w.rows(`SELECT id, cluster, action, severity, created, detail FROM intents WHERE state='waiting'`)
	intents, err := scanned(rows, err, func(i *response.Intent) []any {
		return []any{&i.ID, &i.Cluster, (*action)(&i.Action), &i.Severity, (*unixMillis)(&i.Created), &i.Detail}
	})
	if err != nil {
		return err
	}
	for _, intent := range intents {
		if err := w.exec(`UPDATE intents SET sum=$2 WHERE id=$1`, intent.ID, intent.Summed().Sum); err != nil {
			return err
		}
	}
	rows, err = w.rows(`SELECT id, intent, cluster, action, started, deadline, detail FROM plans WHERE state='running'`)
	plans, err := scanned(rows, err, func(p *response.Plan) []any {
		return []any{&p.ID, &p.Intent, &p.Cluster, (*action)(&p.Action), (*unixMillis)(&p.Started), (*unixMillis)(&p.Deadline), &p.Detail}
	})
	if err != nil {
		return err
	}
	for _, plan := range plans {
		if err := w.exec(`UPDATE plans SET sum=$2 WHERE id=$1`, plan.ID, plan.Summed().Sum); err != nil {
			return err
		}
	}
	return nil
}
