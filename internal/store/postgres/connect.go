package postgres

import (
	"context"
	"crypto/x509"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
)

// Deadlines. The server's are the shorter ones, so that its error names the cause.
const (
	connectTime   = 3 * time.Second // for each host
	statementTime = 20 * time.Second
	silenceTime   = statementTime + 5*time.Second
	// frozenTime ends the transaction of a process that hangs, which would keep the lease's row locked.
	frozenTime = 10 * time.Second
)

// connector takes all settings from the configuration, and none from libpq's variables or files.
func connector(cfg config.Store) (driver.Connector, error) {
	certificates, err := smallfile.ReadCertificates(cfg.CAFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certificates.PEM)
	settings, err := pgx.ParseConfig(cfg.URL + "?sslmode=disable&sslrootcert=&sslcert=&sslkey=&target_session_attrs=read-write")
	if err != nil {
		return nil, fmt.Errorf("store.url: %w", err)
	}
	settings.TLSConfig, settings.ConnectTimeout, settings.DialFunc = verifiedTLS(roots, settings.Host, cfg.ServerName), connectTime, dial
	for _, other := range settings.Fallbacks {
		other.TLSConfig = verifiedTLS(roots, other.Host, cfg.ServerName)
	}
	settings.RuntimeParams = map[string]string{"application_name": "custom-vault", "client_encoding": "UTF8"}
	login := func(_ context.Context, next *pgx.ConnConfig) error { // the password may have been changed
		password, err := secret.ReadFileOf(cfg.PasswordFile, daemonUser(cfg))
		next.Password = string(password.Reveal())
		return err
	}
	prepare := func(ctx context.Context, conn *pgx.Conn) error {
		err := prepareSession(ctx, conn.PgConn(), &conn.Config().Config)
		if err != nil {
			_ = conn.Close(ctx) // pgx leaves it open
		}
		return err
	}
	return textConnector{stdlib.GetConnector(*settings, stdlib.OptionBeforeConnect(login), stdlib.OptionAfterConnect(prepare))}, nil
}

// daemonUser is the owner of store.dir if this process is root's, whose commands use the daemon's password; otherwise root.
func daemonUser(cfg config.Store) int {
	info, err := os.Stat(cfg.Dir)
	if err != nil || os.Geteuid() != 0 {
		return 0
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(stat.Uid)
	}
	return 0
}

func pool(from driver.Connector, connections int) *sql.DB {
	db := sql.OpenDB(from)
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	return db
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: connectTime}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &watchedConn{Conn: conn}, nil
}

// watchedConn closes itself when the server is silent for silenceTime. No context ends a transaction of the store.
type watchedConn struct{ net.Conn }

func (c *watchedConn) Read(b []byte) (int, error) {
	defer c.watch().Stop()
	return c.Conn.Read(b)
}

func (c *watchedConn) Write(b []byte) (int, error) {
	defer c.watch().Stop()
	return c.Conn.Write(b)
}

// watch uses a timer, because the connection's deadline is pgx's.
func (c *watchedConn) watch() *time.Timer {
	return time.AfterFunc(silenceTime, func() { _ = c.Close() }) // the read or write that waits reports it
}

// textConnector makes connections that take any string. PostgreSQL refuses NUL and invalid UTF-8, so one such name in an alert
// would fail its commit for good.
type textConnector struct{ driver.Connector }

func (c textConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if conn, ok := conn.(*stdlib.Conn); ok {
		if encoding := conn.Conn().PgConn().ParameterStatus("server_encoding"); needsEscapes(encoding) {
			return newEscapingConn(textConn{conn}, encoding), nil
		}
		return textConn{conn}, nil
	}
	return nil, errors.Join(fmt.Errorf("pgx has made a connection of type %T", conn), conn.Close())
}

type textConn struct{ *stdlib.Conn }

// Close never fails. pgx frees the socket in any case, and reports only that the server did not get the goodbye. No data depends
// on that, so a database that is down must not fail a shutdown, or a command that has done its work.
func (c textConn) Close() error {
	_ = c.Conn.Close()
	return nil
}

// CheckNamedValue makes no string longer: a key in an index has at most 2,704 bytes.
func (textConn) CheckNamedValue(arg *driver.NamedValue) (err error) {
	arg.Value, err = driver.DefaultParameterConverter.ConvertValue(arg.Value)
	if text, ok := arg.Value.(string); ok {
		arg.Value = strings.ReplaceAll(strings.ToValidUTF8(text, "?"), "\x00", "?")
	}
	return err
}
