package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/platform/unixhttp"
)

// Errors that a client tells apart.
var (
	ErrNotListening = errors.New("nobody listens at")
	ErrNotPermitted = errors.New("not permitted")
	ErrStarting     = errors.New("the daemon is just starting")
)

const (
	answerTime = 10 * time.Second // the daemon may have to wait for a disk
	maxAnswer  = 64 << 20         // bytes: a checklist can have an item for each of 40,000 alerts
)

// Client asks the daemon that listens at a socket.
type Client struct {
	socket string
	http   *http.Client
}

// NewClient returns a client for the daemon at a socket. It connects at each question.
func NewClient(socket string) *Client {
	return &Client{socket: socket, http: unixhttp.Client(socket, answerTime)}
}

// Status asks the daemon how it stands.
func (c *Client) Status(ctx context.Context) (status Status, err error) {
	return status, c.ask(ctx, http.MethodGet, pathStatus, nil, &status)
}

// ask sends a request, with what it says unless that is nil, and reads the answer.
func (c *Client) ask(ctx context.Context, method, path string, says, into any) error {
	var body bytes.Buffer
	if says != nil {
		if err := json.NewEncoder(&body).Encode(says); err != nil {
			return fmt.Errorf("ask the daemon: %w", err)
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://daemon"+path, &body)
	if err != nil {
		return fmt.Errorf("ask the daemon: %w", err)
	}
	answer, err := c.http.Do(request)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w to connect to %s", ErrNotPermitted, c.socket)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("%w %s", ErrNotListening, c.socket)
	case err != nil:
		return fmt.Errorf("the daemon at %s does not answer: %w", c.socket, err)
	}
	defer answer.Body.Close()
	switch answer.StatusCode {
	case http.StatusOK:
	case http.StatusForbidden:
		return fmt.Errorf("%w: %s", ErrNotPermitted, said(answer))
	case http.StatusGone:
		return fmt.Errorf("%w: %s", ErrUnknown, said(answer))
	case http.StatusConflict:
		return fmt.Errorf("%w: %s", ErrHeld, said(answer))
	case http.StatusServiceUnavailable:
		return fmt.Errorf("%w at %s: ask again in a moment", ErrStarting, c.socket)
	case http.StatusNotFound:
		return fmt.Errorf("the daemon at %s is of another release than this command: restart it", c.socket)
	default:
		return fmt.Errorf("the daemon at %s answers %s: %s", c.socket, answer.Status, said(answer))
	}
	if err := json.NewDecoder(io.LimitReader(answer.Body, maxAnswer)).Decode(into); err != nil {
		return fmt.Errorf("read the answer of the daemon at %s: %w", c.socket, err)
	}
	return nil
}

// maxSaid bounds a reason, in bytes.
const maxSaid = 4 << 10

// said is the reason that an answer gives.
func said(answer *http.Response) string {
	text, _ := io.ReadAll(io.LimitReader(answer.Body, maxSaid)) // half a reason is better than none
	return strings.TrimSpace(string(text))
}
