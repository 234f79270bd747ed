package site

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"custom-vault/lab/vault"
)

// service stands in for systemd on a host: programs ask it to restart and stop Vault. Each writes its order into a
// FIFO, and waits for the exit code at another one.
type service struct {
	vault                    *vault.Server
	orders, answers, running string
	ended                    chan error
	kills                    bool // see Config.StopKills
}

func serve(h *host, kills bool) (*service, error) {
	s := &service{vault: h.vault, orders: h.etc("orders"), answers: h.etc("answers"), running: h.etc("running"), ended: make(chan error, 1)}
	s.kills = kills
	if err := errors.Join(syscall.Mkfifo(s.orders, 0o600), syscall.Mkfifo(s.answers, 0o600), os.WriteFile(s.running, nil, 0o600)); err != nil {
		return nil, fmt.Errorf("make the service of %s: %w", filepath.Base(h.root), err)
	}
	go func() { s.ended <- s.obey() }()
	return s, nil
}

// configuration is the key service of vault-seal.yml.
func (s *service) configuration() string {
	program := func(verb string) string {
		return fmt.Sprintf(`[sh, -c, "echo %s > %s; exit $(cat %s)"]`, verb, s.orders, s.answers)
	}
	return fmt.Sprintf("{restart: %s, stop: %s, is_active: [test, -e, %s]}", program("restart"), program("stop"), s.running)
}

func (s *service) obey() error {
	ctx := context.Background() // the server's own bounds hold
	for {
		text, err := os.ReadFile(s.orders) // waits until a program has written
		if err != nil {
			return err
		}
		code := "0"
		switch strings.TrimSpace(string(text)) {
		case "restart":
			err = s.vault.Restart(ctx)
		case "stop":
			err = errors.Join(s.stop(ctx), os.Remove(s.running))
		default:
			return nil
		}
		if err != nil {
			code = "1"
		}
		if err := os.WriteFile(s.answers, []byte(code), 0); err != nil { // waits until the program reads
			return err
		}
	}
}

func (s *service) stop(ctx context.Context) error {
	if s.kills {
		s.vault.Kill()
		return nil
	}
	return s.vault.Stop(ctx)
}

// end ends it, once it has done what it was told.
func (s *service) end() error {
	if s == nil {
		return nil
	}
	for {
		order, err := os.OpenFile(s.orders, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if err == nil { // or else nobody reads now
			_, err = order.WriteString("end")
			return errors.Join(err, order.Close(), <-s.ended)
		}
		select {
		case err := <-s.ended:
			return err
		case <-time.After(10 * time.Millisecond):
		}
	}
}
