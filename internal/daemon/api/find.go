package api

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store/sqlite"
)

// Find returns a client of the running daemon, also where the configuration file is broken. It looks at a socket that
// is named, else where its configuration file says, as far as it can be read, and where it listens by default.
func Find(configPath, socket string) *Client {
	c := new(Client)
	c.cfg, c.broken = config.Load(configPath)
	switch {
	case socket != "":
		c.sockets = []string{socket}
		return c
	case c.broken != nil:
		socket = config.SocketIn(configPath)
	case c.cfg.Control.Socket == "":
		return c
	default:
		socket = c.cfg.Control.Socket
	}
	standard := config.Default().Control.Socket
	c.sockets = []string{standard}
	if socket != "" && socket != standard {
		c.sockets = []string{socket, standard}
	}
	return c
}

// Status asks the daemon how it is, and adds that it could not start again with its configuration file.
func (c *Client) Status(ctx context.Context) (s service.Status, err error) {
	s, err = Status.Call(ctx, c, None{})
	if err == nil && c.broken != nil {
		addConfigFault(&s, c.broken)
	}
	return s, err
}

func (c *Client) whyNobodyListens(err error) error {
	if errors.Is(c.broken, fs.ErrPermission) { // so it is not known where the daemon listens
		return fmt.Errorf("%w to read where the daemon listens: use sudo (%w)", ErrNotPermitted, c.broken)
	}
	dir := c.cfg.Store.Dir
	if c.broken != nil {
		dir = config.Default().Store.Dir
	}
	switch {
	case sqlite.InUse(dir):
		return fmt.Errorf("the daemon runs (%s is in use), but %w: reload it with systemctl reload custom-vault, or name its socket "+
			"with --socket", dir, err)
	case c.broken != nil:
		return fmt.Errorf("the daemon does not run, or has another socket: %w. If it runs, name its socket with --socket. Before it "+
			"can start, correct its configuration: %w", err, c.broken)
	}
	return fmt.Errorf("%w: %w. Start it with systemctl start custom-vault; journalctl -u custom-vault says why it ended",
		ErrNotRunning, err)
}

// addConfigFault adds that the daemon could not start again with its configuration file, unless the daemon has said so
// itself.
func addConfigFault(s *service.Status, broken error) {
	s.Healthy = false
	for _, fault := range s.Faults {
		if fault.Code == catalog.ConfigRefused {
			return
		}
	}
	text := "the daemon would not start again with its configuration file: " + broken.Error()
	s.Faults = append(health.FaultsOf(time.Now(), []catalog.Finding{{Code: catalog.ConfigRefused, Text: text}}), s.Faults...)
}
