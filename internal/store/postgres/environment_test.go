package postgres

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store"
	"custom-vault/internal/store/storetest"
	"custom-vault/test/postgrestest"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func inspect(t *testing.T, cfg config.Store) (string, error) {
	db, err := Connect(cfg, "")
	must(t, err)
	defer db.Close()
	return db.Inspect(t.Context())
}

// Case 73.
func TestPostgresKeepsItsTimeoutsBehindAPoolOrNamesIt(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	const ignoring = "ignore_startup_parameters = default_transaction_isolation,enable_seqscan,jit,statement_timeout," +
		"idle_in_transaction_session_timeout"
	for _, settings := range []string{"", ignoring} {
		db, _ := openAs(t, server.Pool(server.Database(), settings), "a")
		must(t, db.Commit(t.Context(), storetest.CommitOf("a")))
		var timeout string
		must(t, db.SQL.QueryRowContext(t.Context(), `SHOW idle_in_transaction_session_timeout`).Scan(&timeout))
		if timeout != "10s" {
			t.Errorf("%q: a frozen leader keeps the lease for %s", settings, timeout)
		}
	}
	for _, settings := range []string{"pool_mode = transaction", "pool_mode = statement", "pool_mode = transaction\nserver_round_robin = 1"} {
		if _, err := Open(t.Context(), server.Pool(server.Database(), settings), owner("a")); !errors.Is(err, errPooled) {
			t.Errorf("%q: %v", settings, err)
		}
	}
}

// Case 74.
func TestPostgresNamesAMissingPrivilege(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := server.Database()
	openAs(t, cfg, "a")
	for _, step := range [][2]string{
		{`ALTER TABLE lease OWNER TO postgres`, "lease"},
		{`ALTER DATABASE store1 OWNER TO postgres; REVOKE CREATE ON SCHEMA public FROM PUBLIC`, "public"},
		{`REVOKE USAGE ON SCHEMA public FROM PUBLIC`, "search_path"},
	} {
		server.SQL("store1", step[0])
		if _, err := inspect(t, cfg); !errors.Is(err, ErrUnfit) || !strings.Contains(err.Error(), step[1]) {
			t.Errorf("%s: %v", step[0], err)
		}
	}
}

// Case 83.
func TestPostgresTakesACertificateWithoutTheHostByItsName(t *testing.T) {
	t.Parallel()
	server, dir := postgrestest.Start(t), t.TempDir()
	cfg := server.Database()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "project:instance"}, NotAfter: time.Now().Add(time.Hour)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})
	server.UseCertificate(certificate, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}))
	must(t, errors.Join(vaultfake.WriteFiles(dir), os.WriteFile(filepath.Join(dir, "own.pem"), certificate, 0o600)))
	for _, c := range []struct{ name, ca, want string }{
		{"", "own.pem", `set store.server_name to "project:instance"`},
		{"project:other", "own.pem", "store.server_name"},
		{"project:instance", "ca.pem", "unknown authority"},
		{"project:instance", "own.pem", ""},
	} {
		cfg.ServerName, cfg.CAFile = c.name, filepath.Join(dir, c.ca)
		if _, err := inspect(t, cfg); (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestPostgresTakesAnyNameInAnyEncoding(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	for _, encoding := range []string{"LATIN1", "WIN1251"} {
		cfg := server.Database()
		name := filepath.Base(cfg.URL)
		server.SQL("postgres", "DROP DATABASE "+name)
		server.SQL("postgres", "CREATE DATABASE "+name+" OWNER wazuh TEMPLATE template0 ENCODING '"+encoding+"'")
		db, _ := openAs(t, cfg, "a")
		c, who := storetest.CommitOf("a"), "José Иван 山田 \x1a000041"
		c.Alerts[0].Subject = who
		c.Memories = []store.Memory{store.Replacement("prod", who, who, time.Now())}
		must(t, db.Commit(t.Context(), c))
		if got, _, err := db.Reader().Replaced(t.Context(), "prod", who); err != nil || got != who || alerts(t, db) != 1 {
			t.Errorf("%s: %q, %v", encoding, got, err)
		}
		if got, err := inspect(t, cfg); err != nil || got != encoding {
			t.Errorf("%s is found to be %s: %v", encoding, got, err)
		}
	}
}

func FuzzEscape(f *testing.F) {
	f.Add("José 山田 \x1a000041")
	f.Fuzz(func(t *testing.T, text string) {
		if got := unescape(escape(text, unicode.MaxASCII)); utf8.ValidString(text) && got != text {
			t.Errorf("%q comes back as %q", text, got)
		}
	})
}

func TestPostgresGoesOnWithoutARowThatItCanNeverStore(t *testing.T) {
	t.Parallel()
	db, _ := openAs(t, postgrestest.Start(t).Database(), "a")
	c := storetest.CommitOf("poisoned")
	c.At, c.Bookmarks = time.Now(), map[string]string{"alerts": "behind it"}
	for range 400 { // more than fits into an index
		c.Alerts[0].Subject += rand.Text()
	}
	c.Memories = []store.Memory{store.Replacement("prod", c.Alerts[0].Subject, "entity:bob", c.At)}
	_, err := db.SQL.ExecContext(t.Context(), `ALTER TABLE alerts ADD CHECK (length(subject)<1000)`)
	must(t, err)
	c.Alerts = append(c.Alerts, storetest.CommitOf("good").Alerts...)
	must(t, db.Commit(t.Context(), c))
	r := catalog.Report{Now: time.Now()}
	backlog, err := db.Report(t.Context(), &r)
	must(t, err)
	mark, _, err := db.Bookmark(t.Context(), "alerts")
	must(t, err)
	if alerts(t, db) != 1 || mark != "behind it" || backlog.Waiting != len(c.Intents) || !r.Has(catalog.AlertQuarantined, "") {
		t.Errorf("%d alerts, cursor %q, %+v, %+v", alerts(t, db), mark, backlog, r.Found)
	}
}

// Aurora rejects these functions.
func TestPostgresNoticesARestartWithoutTheFunctionsOfTheLog(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := server.Database()
	server.SQL("store1", `REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn, pg_walfile_name FROM PUBLIC`)
	db, _ := openAs(t, cfg, "a")
	must(t, db.Commit(t.Context(), storetest.CommitOf("a")))
	server.Stop()
	server.Up()
	testbed.Until(t, "the end of the lease", func() bool { return errors.Is(db.Check(), store.ErrTakenOver) })
	openAs(t, cfg, "a")
}

func TestPostgresNamesASynchronousStandbyThatIsDown(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := server.Database()
	openAs(t, cfg, "a")
	require := func(standbys string) {
		server.SQL("postgres", "ALTER SYSTEM SET synchronous_standby_names='"+standbys+"'")
		server.SQL("postgres", "SELECT pg_reload_conf()")
	}
	require("down")
	testbed.Until(t, "the cause", func() bool { _, err := inspect(t, cfg); return err != nil && strings.Contains(err.Error(), "ANY 1") })
	server.Standby()
	require("ANY 1 (down, walreceiver)")
	testbed.Until(t, "its end", func() bool { _, err := inspect(t, cfg); return err == nil })
}
