package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/unixhttp"
	"custom-vault/internal/respond/approval"
)

// Where people answer and halt.
const (
	pathApprovals = "/v1/approvals"
	pathHalt      = "/v1/halt"
	pathResume    = "/v1/resume"
)

// Errors of answers that a client tells apart.
var (
	ErrUnknown = errors.New("not known")
	ErrHeld    = errors.New("not done")
)

// Answer is what a person says to an approval.
type Answer struct {
	Yes bool   `json:"yes"`
	Why string `json:"why,omitempty"`
}

// Halting is what came of stopping all responses, or of letting them go out again.
type Halting struct {
	Changed bool   `json:"changed"`        // it was not so before
	Left    string `json:"left,omitempty"` // why responses are still stopped: a file that the daemon may not remove
}

// reason is why somebody does something.
type reason struct {
	Why string `json:"why,omitempty"`
}

// answering are the requests by which people answer and halt.
func answering(service Service, handle func(pattern string, right access.Right, do action)) {
	handle("GET "+pathApprovals, access.Look, func(r *http.Request, _ unixhttp.Peer) (any, error) {
		return service.Approvals(r.Context())
	})
	handle("POST "+pathApprovals+"/{id}", access.Look, func(r *http.Request, who unixhttp.Peer) (any, error) { // the act decides who may
		var answer Answer
		if err := read(r, &answer); err != nil {
			return nil, err
		}
		return service.Answer(r.Context(), who, r.PathValue("id"), answer)
	})
	for path, right := range map[string]access.Right{pathHalt: access.Halt, pathResume: access.Resume} {
		handle("POST "+path, right, func(r *http.Request, who unixhttp.Peer) (any, error) {
			var because reason
			if err := read(r, &because); err != nil {
				return nil, err
			}
			return service.Halt(r.Context(), who, right == access.Halt, because.Why)
		})
	}
}

// Approvals gives what waits for an answer.
func (c *Client) Approvals(ctx context.Context) (waiting []approval.Approval, err error) {
	return waiting, c.ask(ctx, http.MethodGet, pathApprovals, nil, &waiting)
}

// maxWhy is how much of a reason is sent, in bytes: more than is kept.
const maxWhy = 2000

// Answer says yes or no to an approval, and returns it as it is then.
func (c *Client) Answer(ctx context.Context, id string, answer Answer) (a approval.Approval, err error) {
	if !strings.HasPrefix(id, approval.Prefix) { // it may be no part of a path
		return a, fmt.Errorf("%w: %w", ErrUnknown, approval.ErrUnknown)
	}
	answer.Why = display.Clip(answer.Why, maxWhy)
	return a, c.ask(ctx, http.MethodPost, pathApprovals+"/"+url.PathEscape(id), answer, &a)
}

// Halt stops all responses, or lets them go out again.
func (c *Client) Halt(ctx context.Context, halted bool, why string) (h Halting, err error) {
	path := pathResume
	if halted {
		path = pathHalt
	}
	return h, c.ask(ctx, http.MethodPost, path, reason{display.Clip(why, maxWhy)}, &h)
}

// Approvals gives what waits for an answer.
func (f *Finder) Approvals(ctx context.Context) (waiting approval.List, err error) {
	waiting = approval.List{} // in JSON, too
	err = f.Ask(ctx, func(ctx context.Context, client *Client) error {
		all, err := client.Approvals(ctx)
		waiting = append(waiting, all...)
		return err
	})
	return waiting, err
}

// Answer says yes or no to an approval.
func (f *Finder) Answer(ctx context.Context, id string, answer Answer) (a approval.Approval, err error) {
	err = f.Ask(ctx, func(ctx context.Context, client *Client) (err error) {
		a, err = client.Answer(ctx, id, answer)
		return err
	})
	return a, err
}
