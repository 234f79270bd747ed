package postgrestest

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/test/testbed"
)

// Pool starts PgBouncer with further settings before the server, and returns how the store reaches a database through it. The test
// fails without the program, which PGBOUNCER may name.
func (s *Server) Pool(database config.Store, settings string) config.Store {
	program, err := exec.LookPath(cmp.Or(os.Getenv("PGBOUNCER"), "pgbouncer"))
	if err != nil {
		program, err = exec.LookPath("/usr/sbin/pgbouncer")
	}
	if err != nil {
		s.t.Fatal("pgbouncer is missing: apt-get install pgbouncer, or name it with PGBOUNCER=PATH")
	}
	port := s.freePort()
	ini := s.path(fmt.Sprint("pool", port, ".ini"))
	s.must(os.WriteFile(s.path("users"), []byte(`"wazuh" "`+Password+`"`+"\n"), 0o644))
	s.must(os.WriteFile(ini, fmt.Appendf(nil, `[databases]
* = host=127.0.0.1 port=%d
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users
client_tls_sslmode = require
client_tls_cert_file = cert.pem
client_tls_key_file = key.pem
server_tls_sslmode = require
%s
`, s.port, port, settings), 0o644))
	cmd := s.command("postgres", ini)
	cmd.Path, cmd.Args[0] = program, program
	s.must(cmd.Start())
	s.t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	address := fmt.Sprint("127.0.0.1:", port)
	testbed.Until(s.t, "PgBouncer", func() bool {
		conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	})
	database.URL = strings.Replace(database.URL, s.Address(), address, 1)
	return database
}

// UseCertificate restarts the server with a certificate and its key, both in PEM.
func (s *Server) UseCertificate(certificate, key []byte) {
	s.Stop()
	s.must(os.WriteFile(s.path("cert.pem"), certificate, 0o600))
	s.must(os.WriteFile(s.path("key.pem"), key, 0o600))
	s.Up()
}
