package postgres

import (
	"context"
	"fmt"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store"
)

// Our tables are those with the owner of table lease.
const inspection = `SELECT current_setting('server_encoding'), CAST(current_user AS TEXT), COALESCE(CAST(current_schema() AS TEXT), ''),
  COALESCE(has_schema_privilege(current_schema(), 'CREATE'), false),
  COALESCE((SELECT MIN(CAST(relname AS TEXT)) FROM pg_class, unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS privilege
    WHERE relkind='r' AND (relowner, relnamespace)=(SELECT relowner, relnamespace FROM pg_class WHERE oid=to_regclass('lease'))
    AND NOT has_table_privilege(oid, privilege)), ''),
  EXISTS (SELECT FROM pg_stat_activity WHERE datname=current_database() AND wait_event='SyncRep'
    AND query_start<pg_catalog.clock_timestamp()-INTERVAL '2 seconds')`

// Inspect returns the database's encoding, and the first cause for which the store could not work in it. It changes nothing.
func (s *Shared) Inspect(ctx context.Context) (encoding string, err error) {
	var user, schema, deniedTable string
	var mayCreate, waitsForStandby bool
	err = s.db.QueryRowContext(ctx, inspection).Scan(&encoding, &user, &schema, &mayCreate, &deniedTable, &waitsForStandby)
	var cause string
	switch {
	case err != nil:
		return "", s.failed("inspect the database", err)
	case schema == "":
		cause = fmt.Sprintf("user %s may use no schema of its search_path: make it the owner of the database", user)
	case !mayCreate:
		cause = fmt.Sprintf("permission denied for schema %s: make user %s the owner of the database, or GRANT CREATE ON SCHEMA %[1]s TO %[2]s",
			schema, user)
	case deniedTable != "":
		cause = fmt.Sprintf("permission denied for table %s: make user %s the owner of all tables in schema %s", deniedTable, user, schema)
	case waitsForStandby:
		cause = "commits wait for a synchronous standby: start it, or name several with synchronous_standby_names = 'ANY 1 (a, b)'"
	default:
		return encoding, nil
	}
	return encoding, fmt.Errorf("%s: %w: %s", s.url, ErrUnfit, cause)
}

// ReportEncoding adds a database that cannot hold every name as it is.
func ReportEncoding(r *catalog.Report, encoding string) {
	if needsEscapes(encoding) {
		r.Add(catalog.DatabaseEncoding, "", "the database has the encoding %s, and not UTF8", encoding)
	}
}

// CouldLead says why this release could not open the store with this user; nil: it could.
func (s *Shared) CouldLead(ctx context.Context) error {
	if _, err := s.Inspect(ctx); err != nil {
		return err
	}
	var version int
	err := s.db.QueryRowContext(ctx, `SELECT COALESCE(MAX(version), 0) FROM schema_version`).Scan(&version)
	if err != nil && !IsEmpty(err) {
		return s.failed("read the version of the schema", err)
	}
	if known := store.SchemaVersion(); version > known {
		return fmt.Errorf("the store has schema version %d, and this release knows versions up to %d: upgrade this manager", version, known)
	}
	return nil
}

// Ping fails unless the database answers.
func (s *Shared) Ping(ctx context.Context) error {
	_, err := s.exec(ctx, "reach the database", `SELECT 1`)
	return err
}
