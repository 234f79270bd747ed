package postgres

import (
	"context"
	"database/sql/driver"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// A database that is not in UTF8 rejects most characters, and an attacker chooses names. So such characters are stored as escapeMark
// and six hex digits, and restored when they are read.

const escapeMark = '\x1a'

var escaped = regexp.MustCompile(`\x1a[0-9a-f]{6}`)

// needsEscapes reports whether a server's encoding rejects some text. SQL_ASCII stores any bytes.
func needsEscapes(encoding string) bool {
	return encoding != "" && encoding != "UTF8" && encoding != "SQL_ASCII"
}

// escape replaces the characters above highest.
func escape(text string, highest rune) string {
	var out strings.Builder
	for _, r := range text {
		if r > highest || r == escapeMark {
			fmt.Fprintf(&out, "%c%06x", escapeMark, r)
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

func unescape(text string) string {
	return escaped.ReplaceAllStringFunc(text, func(found string) string {
		code, _ := strconv.ParseInt(found[1:], 16, 32) // the pattern has only hex digits
		return string(rune(code))
	})
}

// escapingConn is a connection to such a database.
type escapingConn struct {
	textConn
	highest rune
}

func newEscapingConn(conn textConn, encoding string) escapingConn {
	if encoding == "LATIN1" {
		return escapingConn{conn, unicode.MaxLatin1}
	}
	return escapingConn{conn, unicode.MaxASCII}
}

func (c escapingConn) CheckNamedValue(arg *driver.NamedValue) error {
	err := c.textConn.CheckNamedValue(arg)
	if text, ok := arg.Value.(string); ok {
		arg.Value = escape(text, c.highest)
	}
	return err
}

func (c escapingConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := c.textConn.QueryContext(ctx, query, args)
	if err != nil {
		return nil, err
	}
	return unescapedRows{rows}, nil
}

func (c escapingConn) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	statement, err := c.textConn.PrepareContext(ctx, query)
	if err != nil {
		return nil, err
	}
	return escapingStmt{statement, c, query}, nil
}

// escapingStmt runs by its text, as the statements of pgx do.
type escapingStmt struct {
	driver.Stmt
	conn  escapingConn
	query string
}

func (s escapingStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.conn.ExecContext(ctx, s.query, args)
}

func (s escapingStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.conn.QueryContext(ctx, s.query, args)
}

type unescapedRows struct{ driver.Rows }

func (r unescapedRows) Next(values []driver.Value) error {
	err := r.Rows.Next(values)
	for i, value := range values {
		if text, ok := value.(string); ok && err == nil {
			values[i] = unescape(text)
		}
	}
	return err
}
