// Package unixhttp listens on Unix sockets of the daemon's own, and tells who is at the other end. It must never take a
// path from another process that still listens there, nor remove anything that is not a socket.
package unixhttp

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"custom-vault/internal/platform/wait"
)

// Listen listens at path, with the mode given. A socket that a process left behind when it died is taken away first.
func Listen(path string, mode fs.FileMode) (net.Listener, error) {
	if err := vacate(path); err != nil {
		return nil, err
	}
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"})
	if err != nil {
		return nil, fmt.Errorf("listen at %s: %w: the folder must be there and the daemon's own (RuntimeDirectory= of systemd makes /run/custom-vault)", path, err)
	}
	if err := os.Chmod(path, mode); err != nil {
		return nil, errors.Join(fmt.Errorf("listen at %s: %w", path, err), listener.Close())
	}
	info, err := os.Lstat(path)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen at %s: %w", path, err), listener.Close())
	}
	listener.SetUnlinkOnClose(false)
	return &socket{listener, path, info}, nil
}

// socket removes its path when it is closed, unless somebody has put another socket there since.
type socket struct {
	*net.UnixListener
	path string
	made fs.FileInfo
}

func (s *socket) Close() error {
	if there, err := os.Lstat(s.path); err == nil && os.SameFile(there, s.made) {
		return errors.Join(os.Remove(s.path), s.UnixListener.Close())
	}
	return s.UnixListener.Close()
}

// vacate removes a socket that nobody listens at.
func vacate(path string) error {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("look at socket %s: %w", path, err)
	case info.Mode().Type() != fs.ModeSocket:
		return fmt.Errorf("%s is there and is no socket: remove it, or choose another path", path)
	}
	conn, err := net.DialTimeout("unix", path, time.Second)
	if err == nil {
		return errors.Join(fmt.Errorf("another process listens at %s", path), conn.Close())
	}
	if !errors.Is(err, unix.ECONNREFUSED) {
		return fmt.Errorf("look at socket %s: %w", path, err)
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove the socket that was left behind: %w", err)
	}
	return nil
}

// whenFull is when a client knocks again where too many wait to be let in.
const whenFull = 20 * time.Millisecond

// Client speaks HTTP at a socket, whatever host a request names.
func Client(path string, timeout time.Duration) *http.Client {
	return &http.Client{Timeout: timeout, Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			for {
				conn, err := new(net.Dialer).DialContext(ctx, "unix", path)
				if !errors.Is(err, unix.EAGAIN) || !wait.For(ctx, whenFull) {
					return conn, err
				}
			}
		},
	}}
}
