package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
)

// Errors that a caller tells apart, beside service.ErrUnknown and service.ErrHeld.
var (
	ErrNotListening = errors.New("nobody listens at")
	ErrNotPermitted = errors.New("not permitted")
	ErrStarting     = errors.New("the daemon is just starting")
	ErrNotRunning   = errors.New("the daemon does not run")
	ErrNoAnswer     = errors.New("the daemon does not answer") // it does not run, or does not answer as it should
	ErrNoSocket     = errors.New("control.socket is empty in the configuration: the daemon cannot be asked")
)

const (
	callTimeout = 10 * time.Second // the daemon may have to wait for a disk
	maxResponse = 64 << 20         // bytes: a checklist can have an item for each of 40,000 alerts
	maxRefusal  = 4 << 10          // bytes
	maxWhy      = 2000             // bytes of a reason that are sent: more than is kept, and far less than maxBody
)

// Client calls the daemon. It connects for each call.
type Client struct {
	cfg     config.Config
	broken  error        // why the configuration is refused
	sockets []string     // tried in this order
	within  *http.Client // calls a service in this process; nil: the daemon is another process
}

// Call sends a request, and returns the daemon's response. An error that is no refusal by the daemon is ErrNoAnswer,
// too.
func (r Route[Req, Resp]) Call(ctx context.Context, c *Client, req Req) (resp Resp, err error) {
	path := r.path
	if strings.Contains(path, "{id}") {
		id := field(&req, "ID").String()
		if id == "" {
			return resp, fmt.Errorf("%w: the id is empty", service.ErrUnknown)
		}
		path = strings.Replace(path, "{id}", strings.ReplaceAll(url.PathEscape(id), ".", "%2E"), 1) // or ".." would leave the route
	}
	var body []byte
	if hasFields(r.request) && r.method == http.MethodGet {
		path += "?" + EncodeQuery(req)
	} else if hasFields(r.request) {
		if why := field(&req, "Why"); why.IsValid() {
			why.SetString(display.Clip(why.String(), maxWhy))
		}
		if body, err = json.Marshal(req); err != nil {
			return resp, fmt.Errorf("ask the daemon: %w", err)
		}
	}
	err = c.send(ctx, call{r.method, path, body, &resp})
	for _, answered := range []error{nil, ErrNoSocket, ErrNotPermitted, service.ErrUnknown, service.ErrHeld} {
		if errors.Is(err, answered) {
			return resp, err
		}
	}
	return resp, noAnswer{err}
}

// noAnswer makes an error match ErrNoAnswer, and keeps its text.
type noAnswer struct{ error }

func (noAnswer) Is(target error) bool { return target == ErrNoAnswer }

func (n noAnswer) Unwrap() error { return n.error }

// call is an encoded request, and where its response goes.
type call struct {
	method, path string
	body         []byte
	into         any
}

// send calls at the first socket where somebody listens.
func (c *Client) send(ctx context.Context, request call) error {
	if c.within != nil {
		return request.do(ctx, c.within, "this process")
	}
	if len(c.sockets) == 0 {
		return ErrNoSocket
	}
	var first error
	for _, socket := range c.sockets {
		err := request.do(ctx, unixhttp.Client(socket, callTimeout), socket)
		if !errors.Is(err, ErrNotListening) {
			return err
		}
		first = cmp.Or(first, err)
	}
	return c.whyNobodyListens(first)
}

func (c call) do(ctx context.Context, client *http.Client, socket string) error {
	request, err := http.NewRequestWithContext(ctx, c.method, "http://daemon"+c.path, bytes.NewReader(c.body))
	if err != nil {
		return fmt.Errorf("ask the daemon: %w", err)
	}
	answer, err := client.Do(request)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w to connect to %s", ErrNotPermitted, socket)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("%w %s", ErrNotListening, socket)
	case err != nil:
		return fmt.Errorf("the daemon at %s does not answer: %w", socket, err)
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return refusal(answer, socket)
	}
	if err := json.NewDecoder(io.LimitReader(answer.Body, maxResponse)).Decode(c.into); err != nil {
		return fmt.Errorf("read the answer of the daemon at %s: %w", socket, err)
	}
	return nil
}

func refusal(answer *http.Response, socket string) error {
	switch answer.StatusCode {
	case http.StatusServiceUnavailable:
		return fmt.Errorf("%w at %s: ask again in a moment", ErrStarting, socket)
	case http.StatusNotFound:
		return fmt.Errorf("the daemon at %s is of another release than this command: restart it", socket)
	}
	text, _ := io.ReadAll(io.LimitReader(answer.Body, maxRefusal)) // half a reason is better than none
	text = bytes.TrimSpace(text)
	for _, row := range statuses {
		if row.code == answer.StatusCode {
			return fmt.Errorf("%w: %s", row.errors[0], text)
		}
	}
	return fmt.Errorf("the daemon at %s answers %s: %s", socket, answer.Status, text)
}

const (
	pollEvery = 100 * time.Millisecond
	// restartGrace is how long a daemon may not answer that carries out an order: after a restart it goes on.
	restartGrace = 30 * time.Second
)

// Await polls a response that has begun until it has ended. It passes each state before the last to onProgress.
func (c *Client) Await(ctx context.Context, s response.Standing, onProgress func(response.Standing)) (response.Standing, error) {
	for heard := time.Now(); !s.Over(); {
		onProgress(s)
		if !wait.For(ctx, pollEvery) {
			next := "the daemon goes on with it"
			if c.within != nil {
				next += " when it is started"
			}
			return s, fmt.Errorf("%s (plan %s): %w", next, s.Plan, ctx.Err())
		}
		switch next, err := Ordered.Call(ctx, c, s.Plan); {
		case err == nil:
			s, heard = next, time.Now()
		case !errors.Is(err, ErrNoAnswer) || time.Since(heard) > restartGrace:
			return s, fmt.Errorf("how plan %s ends is not known: %w", s.Plan, err)
		}
	}
	return s, nil
}
