package postgres

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// ErrUnfit says that the database answers, and is set up in a way that the store cannot work with.
var ErrUnfit = errors.New("the database cannot be used as it is set up")

var errPooled = fmt.Errorf("%w: a connection pool such as PgBouncer shares server sessions between clients, so timeouts and "+
	"prepared statements get lost: set pool_mode = session for this database, or connect to PostgreSQL directly", ErrUnfit)

// sessionSettings are made after the login, since a pool rejects or drops startup parameters. Values are as pg_settings has them.
func sessionSettings() [][2]string {
	milliseconds := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	return [][2]string{
		{"default_transaction_isolation", "read committed"},
		// A prepared statement keeps the plan that it got while its table was empty. All are written for an index.
		{"enable_seqscan", "off"}, {"jit", "off"},
		{"statement_timeout", milliseconds(statementTime)},
		{"idle_in_transaction_session_timeout", milliseconds(frozenTime)},
	}
}

// queryText runs statements by the simple protocol, which every pool passes on, and returns the last value that they give.
func queryText(ctx context.Context, conn *pgconn.PgConn, statements string) (value string, err error) {
	results, err := conn.Exec(ctx, statements).ReadAll()
	for _, result := range results {
		for _, row := range result.Rows {
			value = string(row[0])
		}
	}
	return value, err
}

// prepareSession makes our settings, and reads them back. settings are those that conn was made with.
func prepareSession(ctx context.Context, conn *pgconn.PgConn, settings *pgconn.Config) error {
	ctx, cancel := context.WithTimeout(ctx, 2*connectTime)
	defer cancel()
	var set, want []string
	for _, setting := range sessionSettings() {
		set = append(set, fmt.Sprintf("SET %s='%s'", setting[0], setting[1]))
		want = append(want, fmt.Sprintf("('%s','%s')", setting[0], setting[1]))
	}
	pid, err := queryText(ctx, conn, strings.Join(set, ";")+`; SELECT pg_backend_pid()`)
	if err == nil && pid != strconv.FormatUint(uint64(conn.PID()), 10) { // a pool makes up the id that it gives at the login
		err = checkOwnSession(ctx, conn, pid, settings)
	}
	if err != nil {
		return err
	}
	// A pool may leave statements of an earlier client. A server may report a commit before it is on its disk; a stricter setting stays.
	lost, err := queryText(ctx, conn, `DEALLOCATE ALL;
SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit')='off';
SELECT string_agg(name, ', ') FROM pg_settings JOIN (VALUES `+strings.Join(want, ",")+`) AS want (name, value) USING (name)
  WHERE setting<>value`)
	if err != nil {
		return err
	}
	if lost != "" {
		return fmt.Errorf("%w (lost: %s)", errPooled, lost)
	}
	return noteTimeline(ctx, conn)
}

// checkOwnSession fails unless conn keeps its server process, and a second client never gets it.
func checkOwnSession(ctx context.Context, conn *pgconn.PgConn, pid string, settings *pgconn.Config) error {
	const ask, rounds = `SELECT pg_backend_pid()`, 4
	soon, cancel := context.WithTimeout(ctx, connectTime/2)
	defer cancel()
	second := settings.Copy()
	second.ValidateConnect = nil
	other, err := pgconn.ConnectConfig(soon, second)
	if err != nil {
		return nil //nolint:nilerr // a full pool proves nothing, and the settings are read back
	}
	defer func() { _ = other.Close(ctx) }()
	for range rounds {
		theirs, unanswered := queryText(soon, other, ask)
		ours, err := queryText(ctx, conn, ask)
		switch {
		case err != nil:
			return err
		case theirs == pid, ours != pid:
			return errPooled
		case unanswered != nil: // it waits for a server although conn is idle, so conn has kept its own
			return nil
		}
	}
	return nil
}

// noteTimeline stores in the session what tells this primary from the one before a failover. Aurora rejects the functions of the
// write-ahead log; the server's start serves there, so that a restart ends the lease too.
func noteTimeline(ctx context.Context, conn *pgconn.PgConn) error {
	const note = `SELECT set_config('custom_vault.timeline', %s, false)`
	_, err := queryText(ctx, conn, fmt.Sprintf(note, `LEFT(pg_walfile_name(pg_current_wal_lsn()), 8)`))
	if _, rejected := errors.AsType[*pgconn.PgError](err); rejected {
		_, err = queryText(ctx, conn, fmt.Sprintf(note, `'started ' || EXTRACT(EPOCH FROM pg_postmaster_start_time())`))
	}
	return err
}
