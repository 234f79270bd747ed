// Package postgres runs a real PostgreSQL for the lab: on loopback, with TLS and passwords, and never as root.
package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/testbed/ports"
	"custom-vault/lab/testbed/scratch"
)

// Names in each server.
const (
	Database = "custom_vault"
	Owner    = "custom_vault"
)

const (
	nobody = 65534
	hba    = "local all postgres trust\nlocal replication postgres trust\nhostssl all all 127.0.0.1/32 scram-sha-256\n"
)

// Installation is a primary, and the standbys that are made of it. They share certificate and passwords.
type Installation struct {
	// Password is that of every role.
	Password string

	bin     string
	folder  *scratch.Folder
	files   pki.Files
	servers []*Server
}

// Server is one process with its data.
type Server struct {
	of   *Installation
	data string
	port int
}

// Start makes a primary with an empty database, from the programs in the folder that POSTGRES_BIN names.
func Start(ctx context.Context) (_ *Installation, primary *Server, err error) {
	in := &Installation{bin: os.Getenv("POSTGRES_BIN"), Password: rand.Text()}
	if in.bin == "" {
		return nil, nil, errors.New("POSTGRES_BIN does not name the folder of PostgreSQL's programs")
	}
	if in.folder, err = scratch.New("/tmp"); err != nil {
		return nil, nil, err
	}
	if primary, err = in.start(ctx); err != nil {
		return nil, nil, errors.Join(err, in.Close())
	}
	return in, primary, nil
}

func (in *Installation) start(ctx context.Context) (*Server, error) {
	ca, err := pki.NewCA("postgres lab")
	if err == nil {
		in.files, err = ca.WriteFiles(in.folder.Path(), "server", pki.Options{})
	}
	for _, path := range []string{in.folder.Path(), in.files.Cert, in.files.Key} {
		if err == nil && os.Geteuid() == 0 {
			err = os.Chown(path, nobody, nobody)
		}
	}
	if err != nil {
		return nil, err
	}
	s, err := in.newServer()
	if err == nil {
		_, err = in.run(ctx, "", "initdb", "-D", s.data, "-U", "postgres", "-E", "UTF8", "--locale=C", "--no-sync")
	}
	if err == nil {
		err = errors.Join(os.WriteFile(filepath.Join(s.data, "pg_hba.conf"), []byte(hba), 0o600), s.Up(ctx))
	}
	if err == nil {
		_, err = s.sql(ctx, "postgres", fmt.Sprintf("CREATE USER %s PASSWORD '%s'; CREATE DATABASE %s OWNER %[1]s;", Owner, in.Password, Database))
	}
	return s, err
}

func (in *Installation) newServer() (*Server, error) {
	port, err := ports.Free()
	if err != nil {
		return nil, err
	}
	s := &Server{of: in, data: filepath.Join(in.folder.Path(), fmt.Sprint("data", len(in.servers))), port: port}
	in.servers = append(in.servers, s)
	return s, nil
}

// CAFile is the authority of the servers' certificate.
func (in *Installation) CAFile() string { return in.files.CA }

// Close ends all servers, and removes their data.
func (in *Installation) Close() error {
	for _, s := range in.servers {
		_ = s.Crash(context.Background()) // it may be down
	}
	return in.folder.Remove()
}

func (in *Installation) run(ctx context.Context, stdin, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, filepath.Join(in.bin, program), args...)
	if cmd.Dir, cmd.Env, cmd.Stdin = in.folder.Path(), []string{"LC_ALL=C"}, strings.NewReader(stdin); os.Geteuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	said, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", program, err, said)
	}
	return strings.TrimSpace(string(said)), nil
}

func (s *Server) control(ctx context.Context, args ...string) error {
	_, err := s.of.run(ctx, "", "pg_ctl", append([]string{"-D", s.data, "-w"}, args...)...)
	return err
}

// Up starts the server, and waits until it answers.
func (s *Server) Up(ctx context.Context) error {
	return s.control(ctx, "-l", s.data+".log", "start", "-o", fmt.Sprintf(
		"-c listen_addresses=127.0.0.1 -p %d -k %s -c ssl=on -c ssl_cert_file=%s -c ssl_key_file=%s", s.port, s.of.folder.Path(), s.of.files.Cert, s.of.files.Key))
}

// Crash ends the server without a checkpoint.
func (s *Server) Crash(ctx context.Context) error { return s.control(ctx, "-m", "immediate", "stop") }

// Standby makes a synchronous one: from then on this server commits nothing without it.
func (s *Server) Standby(ctx context.Context) (*Server, error) {
	standby, err := s.of.newServer()
	if err == nil {
		_, err = s.of.run(ctx, "", "pg_basebackup", "-D", standby.data, "-R", "-c", "fast", "--no-sync", "-h", s.of.folder.Path(), "-p", fmt.Sprint(s.port), "-U", "postgres")
	}
	if err == nil {
		err = standby.Up(ctx)
	}
	if err == nil {
		_, err = s.SQL(ctx, `ALTER SYSTEM SET synchronous_standby_names='*'; SELECT pg_reload_conf();`)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for state := ""; err == nil && state != "sync"; { // each time in a new session, which has the new setting
		state, err = s.SQL(ctx, `SELECT sync_state FROM pg_stat_replication, pg_sleep(0.05) WHERE state='streaming';`)
	}
	return standby, err
}

// Promote has a standby take writes.
func (s *Server) Promote(ctx context.Context) error { return s.control(ctx, "promote") }

// Address is host and port.
func (s *Server) Address() string { return fmt.Sprint("127.0.0.1:", s.port) }

// SQL runs statements in the database as the superuser, and returns the rows that they give.
func (s *Server) SQL(ctx context.Context, statements string) (string, error) {
	return s.sql(ctx, Database, statements)
}

func (s *Server) sql(ctx context.Context, database, statements string) (string, error) {
	return s.of.run(ctx, statements, "psql", "-XqtA", "-v", "ON_ERROR_STOP=1", "-h", s.of.folder.Path(), "-p", fmt.Sprint(s.port), "-U", "postgres", "-d", database)
}
