// Package postgres keeps the store in a PostgreSQL database, over verified TLS. One daemon at a time holds its lease, and only
// transactions with that lease's fencing number commit. The other managers write to the tables of Shared alone. It must never put the
// password into an error.
package postgres

import (
	"context"
	"crypto/x509"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"custom-vault/internal/config"
	"custom-vault/internal/store"
)

const readers = 4

// engine implements store.Engine.
type engine struct {
	url            string
	writer, reader *sql.DB
	lease          *lease
	unlock         func() error
}

// Owner is the process that opens the store.
type Owner struct {
	// Name is the same for each daemon of one installation, which so takes the lease from one that has crashed, at once.
	Name string
	// Unlock frees what keeps these daemons apart. The store calls it when it closes, or cannot be opened.
	Unlock func() error
	// Wrap may replace the engine; nil leaves it.
	Wrap func(store.Engine) store.Engine
}

// Open takes the lease, and makes the tables if need be. The error is store.ErrLocked while another owner's lease lasts.
func Open(ctx context.Context, cfg config.Store, owner Owner) (*store.Store, error) {
	s, _, err := open(ctx, cfg, owner)
	if err != nil {
		return nil, fmt.Errorf("open the store: %w", err)
	}
	return s, nil
}

func open(ctx context.Context, cfg config.Store, owner Owner) (*store.Store, *engine, error) {
	from, err := connector(cfg)
	if err != nil {
		return nil, nil, errors.Join(err, owner.Unlock())
	}
	e := &engine{url: cfg.URL, writer: pool(from, 1), reader: pool(from, readers), unlock: owner.Unlock}
	if e.lease, err = takeLease(ctx, pool(from, 1), owner.Name); err != nil {
		return nil, nil, errors.Join(e.Explain(err), e.Close())
	}
	var used store.Engine = e
	if owner.Wrap != nil {
		used = owner.Wrap(e)
	}
	s, err := store.New(ctx, used)
	return s, e, err
}

// OpenReader opens the store for reading. It takes no lease, so a daemon may run. The error is store.ErrNone before the first has.
func OpenReader(ctx context.Context, cfg config.Store) (*store.Reader, error) {
	from, err := connector(cfg)
	if err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	db, made := pool(from, readers), false
	err = db.QueryRowContext(ctx, `SELECT to_regclass('history') IS NOT NULL`).Scan(&made)
	if err == nil && !made {
		err = fmt.Errorf("%s: %w", cfg.URL, store.ErrNone)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read the store: %w", explain(cfg.URL, err)), db.Close())
	}
	return store.NewReader(db), nil
}

func (e *engine) Name() string { return e.url }

func (e *engine) Pools() (writer, reader *sql.DB) { return e.writer, e.reader }

var textColumn = regexp.MustCompile(`\bTEXT\b`)

// Dialect has text compared by its bytes, as SQLite does, whatever the database's locale.
func (e *engine) Dialect(schema string) string {
	return textColumn.ReplaceAllString(schema, `TEXT COLLATE "C"`)
}

// BatchRows is large: each statement is a round trip.
func (e *engine) BatchRows() int { return 256 }

func (e *engine) Check() error { return e.lease.check() }

func (e *engine) Fence(ctx context.Context, tx *sql.Tx) error { return e.lease.renew(ctx, tx) }

func (e *engine) Lease() store.Lease { return e.lease.held() }

// Size includes deleted rows until autovacuum has reused their room. The inbox has a bound of its own.
func (e *engine) Size(ctx context.Context) (size int64, err error) {
	err = e.reader.QueryRowContext(ctx, `SELECT CAST(COALESCE(SUM(pg_total_relation_size(oid)), 0) AS BIGINT) FROM pg_class
  WHERE relkind='r' AND relnamespace=CAST(current_schema() AS regnamespace) AND relname NOT IN `+sharedNames).Scan(&size)
	return size, err
}

func (e *engine) Close() error {
	err := errors.Join(e.reader.Close(), e.writer.Close())
	if e.lease != nil {
		err = errors.Join(err, e.lease.release())
	}
	return errors.Join(err, e.unlock())
}

// unusable is an error of the database with its name, and what the operator can do.
type unusable struct {
	url, advice string
	err         error
}

func (u *unusable) Error() string { return u.url + ": " + u.err.Error() + u.advice }
func (u *unusable) Unwrap() error { return u.err }

// Is reports store.ErrUnstorable for data exceptions, violated constraints and exceeded limits.
func (u *unusable) Is(target error) bool {
	refused, ok := errors.AsType[*pgconn.PgError](u.err)
	if !ok || target != store.ErrUnstorable { //nolint:errorlint // Is compares
		return false
	}
	return strings.HasPrefix(refused.Code, "22") || refused.Code == "23514" || refused.Code == "54000"
}

const poolAdvice = ": a connection pool such as PgBouncer needs pool_mode = session"

// advice is by SQLSTATE (PostgreSQL's manual, appendix A).
var advice = map[string]string{
	"26000": poolAdvice,
	"42P05": poolAdvice,
	"28000": ": allow this user and host in pg_hba.conf, with hostssl",
	"28P01": ": compare store.password_file with the user's password",
	"3D000": ": create the database, with this user as its owner",
	"42501": ": make this user the owner of the database",
	"53100": ": the disk of the database is full",
}

func (e *engine) Explain(err error) error { return explain(e.url, err) }

func explain(url string, err error) error {
	if _, explained := errors.AsType[*unusable](err); explained {
		return err
	}
	if refused, ok := errors.AsType[*pgconn.PgError](err); ok {
		return &unusable{url, advice[refused.Code], err}
	}
	if mismatch, ok := errors.AsType[x509.HostnameError](err); ok {
		return &unusable{url, fmt.Sprintf(": if this is the right server, set store.server_name to %q", nameIn(mismatch.Certificate)), err}
	}
	_, unconnected := errors.AsType[*pgconn.ConnectError](err)
	if _, cut := errors.AsType[*net.OpError](err); cut || unconnected || errors.Is(err, io.ErrUnexpectedEOF) {
		return &unusable{url, ": look whether the database runs, at the network, and at store.ca_file", err}
	}
	return err
}
