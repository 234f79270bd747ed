package api

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store/sqlite"
)

// ErrNoSocket says that the daemon cannot be asked, since the configuration wants it so.
var ErrNoSocket = errors.New("control.socket is empty in the configuration: the daemon cannot be asked")

// ErrNotRunning says that no daemon has the store.
var ErrNotRunning = errors.New("the daemon does not run")

// ErrNoAnswer says that the daemon does not run, or does not answer as it should.
var ErrNoAnswer = errors.New("the daemon does not answer")

// Finder finds the running daemon, also when its configuration file is broken: it still listens where the one before
// said.
type Finder struct {
	cfg     config.Config
	broken  error // why the configuration is refused
	sockets []string
	within  *Client // asks in this process; nil: the daemon is another one
}

// Find looks where the daemon may listen: at a socket that is named, else where its configuration file says, as far as
// it can be read, and where it listens by default.
func Find(configPath, socket string) *Finder {
	f := new(Finder)
	f.cfg, f.broken = config.Load(configPath)
	switch {
	case socket != "":
		f.sockets = []string{socket}
		return f
	case f.broken != nil:
		socket = config.SocketIn(configPath)
	case f.cfg.Control.Socket == "":
		return f
	default:
		socket = f.cfg.Control.Socket
	}
	standard := config.Default().Control.Socket
	f.sockets = []string{standard}
	if socket != "" && socket != standard {
		f.sockets = []string{socket, standard}
	}
	return f
}

// Ask asks the daemon, at the first socket where somebody listens. Where nobody does, the error says whether it runs at
// all, and what to do. It is ErrNotPermitted where another user has to ask.
func (f *Finder) Ask(ctx context.Context, question func(context.Context, *Client) error) error {
	if len(f.sockets) == 0 && f.within == nil {
		return ErrNoSocket
	}
	err := f.ask(ctx, question)
	if err == nil || errors.Is(err, ErrNotPermitted) || errors.Is(err, ErrUnknown) || errors.Is(err, ErrHeld) {
		return err
	}
	return noAnswer{err}
}

// noAnswer is an error of asking, which is ErrNoAnswer, too.
type noAnswer struct{ error }

func (noAnswer) Is(target error) bool { return target == ErrNoAnswer }

func (n noAnswer) Unwrap() error { return n.error }

func (f *Finder) ask(ctx context.Context, question func(context.Context, *Client) error) error {
	if f.within != nil {
		return question(ctx, f.within)
	}
	var first error
	for _, socket := range f.sockets {
		err := question(ctx, NewClient(socket))
		switch {
		case !errors.Is(err, ErrNotListening):
			return err
		case first == nil:
			first = err
		}
	}
	return f.whyNobodyListens(first)
}

// Status asks the daemon how it is, and adds that it could not start again with its configuration file.
func (f *Finder) Status(ctx context.Context) (s Status, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) (err error) {
		s, err = client.Status(ctx)
		return err
	})
	if err == nil && f.broken != nil {
		s.refuse(f.broken)
	}
	return s, err
}

func (f *Finder) whyNobodyListens(err error) error {
	if errors.Is(f.broken, fs.ErrPermission) { // so it is not known where the daemon listens
		return fmt.Errorf("%w to read where the daemon listens: use sudo (%w)", ErrNotPermitted, f.broken)
	}
	dir := f.cfg.Store.Dir
	if f.broken != nil {
		dir = config.Default().Store.Dir
	}
	switch {
	case sqlite.InUse(dir):
		return fmt.Errorf("the daemon runs (%s is in use), but %w: reload it with systemctl reload custom-vault, or name its socket with --socket", dir, err)
	case f.broken != nil:
		return fmt.Errorf("the daemon does not run, or has another socket: %w. If it runs, name its socket with --socket. Before it can start, correct its configuration: %w", err, f.broken)
	}
	return fmt.Errorf("%w: %w. Start it with systemctl start custom-vault; journalctl -u custom-vault says why it ended", ErrNotRunning, err)
}

// refuse adds that the daemon could not start again with its configuration file, unless the daemon has said so itself.
func (s *Status) refuse(broken error) {
	s.Healthy = false
	for _, fault := range s.Faults {
		if fault.Code == catalog.ConfigRefused {
			return
		}
	}
	text := "the daemon would not start again with its configuration file: " + broken.Error()
	s.Faults = append(health.FaultsOf(time.Now(), []catalog.Finding{{Code: catalog.ConfigRefused, Text: text}}), s.Faults...)
}
