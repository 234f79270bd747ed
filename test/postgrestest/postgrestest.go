// Package postgrestest starts a real PostgreSQL for tests: on loopback, with TLS and a password, and never as root.
package postgrestest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/test/vaultfake"
)

// Password is that of the user who owns the databases.
const Password = "tr0ub4dor & 3"

const (
	nobody = 65534
	hba    = "local all postgres trust\nlocal replication postgres trust\nhostssl all wazuh 127.0.0.1/32 scram-sha-256\n"
)

// Server is a PostgreSQL that ends with its test.
type Server struct {
	t         testing.TB
	bin, dir  string
	port      int
	databases atomic.Int64
}

// Start makes a server with the programs in the folder POSTGRES_BIN. Without that variable the test is skipped.
func Start(t testing.TB) *Server {
	t.Helper()
	s := newServer(t)
	s.run("initdb", "-D", "data", "-U", "postgres", "-E", "UTF8", "--locale=C", "--no-sync")
	s.must(os.WriteFile(s.path("data/pg_hba.conf"), []byte(hba), 0o600))
	s.Up()
	s.SQL("postgres", "CREATE USER wazuh PASSWORD '"+Password+"'")
	return s
}

func newServer(t testing.TB) *Server {
	s := &Server{t: t, bin: os.Getenv("POSTGRES_BIN")}
	if s.bin == "" {
		t.Skip("needs PostgreSQL: make test-postgres")
	}
	var err error
	s.dir, err = os.MkdirTemp("", "pg") // short: it has a socket
	s.must(err)
	t.Cleanup(func() {
		_ = s.command("pg_ctl", "-D", "data", "-m", "immediate", "stop").Run() // it may be down
		_ = os.RemoveAll(s.dir)
	})
	s.must(vaultfake.WriteFiles(s.dir))
	s.must(os.WriteFile(s.path("password"), []byte(Password+"\n"), 0o600))
	for _, name := range []string{"", "cert.pem", "key.pem"} {
		if os.Geteuid() == 0 {
			s.must(os.Chown(s.path(name), nobody, nobody))
		}
	}
	return s
}

// Standby makes a server that follows this one.
func (s *Server) Standby() *Server {
	standby := newServer(s.t)
	for _, name := range []string{"ca.pem", "cert.pem", "key.pem"} {
		text, err := os.ReadFile(s.path(name))
		s.must(err)
		s.must(os.WriteFile(standby.path(name), text, 0o600))
	}
	standby.run("pg_basebackup", "-D", "data", "-R", "-c", "fast", "--no-sync", "-h", s.dir, "-p", fmt.Sprint(s.port), "-U", "postgres")
	standby.Up()
	return standby
}

// freePort is below the ephemeral ones, so that no other test's listener or connection takes it while the server is down.
// The UDP port of the same number reserves it against other callers, and against the lab's package ports.
func (s *Server) freePort() int {
	for {
		port := 10000 + rand.IntN(10000)
		claim, err := new(net.ListenConfig).ListenPacket(s.t.Context(), "udp", fmt.Sprint("127.0.0.1:", port))
		if errors.Is(err, syscall.EADDRINUSE) {
			continue
		}
		s.must(err)
		s.t.Cleanup(func() { _ = claim.Close() })
		free, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", fmt.Sprint("127.0.0.1:", port))
		if !errors.Is(err, syscall.EADDRINUSE) {
			s.must(err)
			s.must(free.Close())
			return port
		}
	}
}

// Up starts the server, and waits until it answers. It does not sync: Crash ends only processes, and a disk that many tests share
// can stall a commit for seconds.
func (s *Server) Up() {
	if s.port == 0 {
		s.port = s.freePort()
	}
	s.run("pg_ctl", "-D", "data", "-l", "log", "-w", "start", "-o", fmt.Sprintf("-c listen_addresses=127.0.0.1 -p %d -k %[2]s "+
		"-c ssl=on -c ssl_cert_file=%[2]s/cert.pem -c ssl_key_file=%[2]s/key.pem -c max_connections=300 -c fsync=off", s.port, s.dir))
}

// Crash ends the server without a checkpoint.
func (s *Server) Crash() { s.run("pg_ctl", "-D", "data", "-m", "immediate", "-w", "stop") }

// Stop ends the server when its standby has everything.
func (s *Server) Stop() { s.run("pg_ctl", "-D", "data", "-m", "fast", "-w", "stop") }

// Promote has a standby take writes.
func (s *Server) Promote() { s.run("pg_ctl", "-D", "data", "-w", "promote") }

// Address is host and port.
func (s *Server) Address() string { return fmt.Sprint("127.0.0.1:", s.port) }

// Database makes an empty one, and says how the store reaches it.
func (s *Server) Database() config.Store {
	name := fmt.Sprint("store", s.databases.Add(1))
	s.SQL("postgres", "CREATE DATABASE "+name+" OWNER wazuh")
	return config.Store{URL: "postgres://wazuh@" + s.Address() + "/" + name, PasswordFile: s.path("password"), CAFile: s.path("ca.pem")}
}

// SQL runs a statement as the superuser.
func (s *Server) SQL(database, statement string) {
	s.run("psql", "-X", "-h", s.dir, "-p", fmt.Sprint(s.port), "-U", "postgres", "-d", database, "-c", statement)
}

func (s *Server) path(name string) string { return filepath.Join(s.dir, name) }

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(context.WithoutCancel(s.t.Context()), filepath.Join(s.bin, program), args...)
	if cmd.Dir, cmd.Env = s.dir, []string{"LC_ALL=C"}; os.Geteuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	return cmd
}

func (s *Server) run(program string, args ...string) {
	if said, err := s.command(program, args...).CombinedOutput(); err != nil {
		log, _ := os.ReadFile(s.path("log"))
		s.t.Fatalf("%s: %v\n%s%s", program, err, said, log)
	}
}

func (s *Server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}
