package api

import (
	"bytes"
	"io"
	"net/http"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
)

// Within returns a client of a service in this process, which it calls as a principal.
func Within(svc *service.Service, who access.Principal) *Client {
	handler := Handler(func() *service.Service { return svc }, func(*http.Request) (access.Principal, bool) { return who, true })
	return &Client{within: &http.Client{Timeout: callTimeout, Transport: within{handler}}}
}

// within hands requests to a handler, with no connection in between.
type within struct{ handler http.Handler }

// RoundTrip implements http.RoundTripper.
func (w within) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil {
		r.Body = http.NoBody // as a server does
	}
	answer := recorder{header: make(http.Header), status: http.StatusOK}
	w.handler.ServeHTTP(&answer, r)
	return &http.Response{
		Status: http.StatusText(answer.status), StatusCode: answer.status, Header: answer.header, Body: io.NopCloser(&answer.Buffer),
		Request: r,
	}, r.Context().Err()
}

// recorder buffers a response.
type recorder struct {
	bytes.Buffer
	header http.Header
	status int
}

// Header implements http.ResponseWriter.
func (k *recorder) Header() http.Header { return k.header }

// WriteHeader implements http.ResponseWriter.
func (k *recorder) WriteHeader(status int) { k.status = status }
