package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
)

// ErrNoLeader says that a request was not carried out, because none of the managers that share the store leads, or this one cannot
// reach it.
var ErrNoLeader = errors.New("no manager decides now")

var errLeakOnFollower = fmt.Errorf("%w: this manager does not lead, and never passes a leaked value on: "+
	"run the command on the leader, which enrich status names", service.ErrHeld)

// Relayed is a request on its way to the leading manager. Managers of two releases exchange it as JSON: fields are only ever added.
type Relayed struct {
	Method, Path string
	Body         []byte
	Who          access.Principal // as the caller's own manager has found
}

// Reply is the leader's response.
type Reply struct {
	Status int
	Body   []byte
}

// Relay takes a request to the leader.
type Relay func(context.Context, Relayed) (Reply, error)

// Serve answers the request with the service in force.
func (r Relayed) Serve(ctx context.Context, current func() *service.Service) Reply {
	request, err := http.NewRequestWithContext(ctx, r.Method, "http://daemon"+r.Path, bytes.NewReader(r.Body))
	if err != nil {
		return Reply{http.StatusBadRequest, []byte(err.Error())}
	}
	answer := recorder{header: make(http.Header), status: http.StatusOK}
	Handler(current, func(*http.Request) (access.Principal, bool) { return r.Who, true }).ServeHTTP(&answer, request)
	return Reply{answer.status, answer.Bytes()}
}

// Handler passes on the requests of whoever has any right; the leader checks the rest.
func (relay Relay) Handler(authenticate Authenticator) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply, err := relay.pass(r, authenticate)
		if err != nil {
			refuse(w, r, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(reply.Status)
		_, _ = w.Write(reply.Body) // a client that went away needs no answer
	})
}

func (relay Relay) pass(r *http.Request, authenticate Authenticator) (Reply, error) {
	who, ok := authenticate(r)
	if !ok {
		return Reply{}, ErrNotPermitted
	}
	if err := who.Check(access.Look); err != nil {
		return Reply{}, err
	}
	if path.Clean(r.URL.Path) == Leak.path { // a relayed request is a row in the database
		return Reply{}, errLeakOnFollower
	}
	limit := int64(maxBody)
	if r.URL.Path == Learn.path && who.Check(Learn.right) == nil {
		limit = maxResponse
	}
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, limit))
	if err != nil {
		return Reply{}, errors.Join(service.ErrHeld, err)
	}
	return relay(r.Context(), Relayed{r.Method, r.URL.RequestURI(), body, who})
}

// Client calls the leader as a principal.
func (relay Relay) Client(who access.Principal) *Client {
	handler := relay.Handler(func(*http.Request) (access.Principal, bool) { return who, true })
	return &Client{within: &http.Client{Timeout: callTimeout, Transport: within{handler}}}
}

// Is reports whether a request is for the route, which has no {id}.
func (r Route[Req, Resp]) Is(method, path string) bool { return method == r.method && path == r.path }

// Unless serves with a handler, but refuses what would change something while failing gives an error. A halt always gets through.
func Unless(failing func() error, handler http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := failing(); err != nil && r.Method != http.MethodGet && !Halt.Is(r.Method, r.URL.Path) {
			refuse(w, r, err)
			return
		}
		handler.ServeHTTP(w, r)
	})
}
