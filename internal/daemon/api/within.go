package api

import (
	"bytes"
	"io"
	"net/http"

	"custom-vault/internal/platform/unixhttp"
)

// Within returns a finder of a service in this process, which is asked in somebody's name.
func Within(service Service, who unixhttp.Peer) *Finder {
	return &Finder{within: &Client{socket: "this process", http: &http.Client{Timeout: answerTime, Transport: within{Handler(service), who}}}}
}

// within hands requests to a handler, with no connection in between.
type within struct {
	handler http.Handler
	who     unixhttp.Peer
}

// RoundTrip implements http.RoundTripper.
func (w within) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil {
		r.Body = http.NoBody // as a server does
	}
	answer := kept{header: make(http.Header), status: http.StatusOK}
	w.handler.ServeHTTP(&answer, r.WithContext(unixhttp.WithCaller(r.Context(), w.who)))
	return &http.Response{
		Status: http.StatusText(answer.status), StatusCode: answer.status, Header: answer.header, Body: io.NopCloser(&answer.Buffer), Request: r,
	}, r.Context().Err()
}

// kept is an answer that nobody has read yet.
type kept struct {
	bytes.Buffer
	header http.Header
	status int
}

// Header implements http.ResponseWriter.
func (k *kept) Header() http.Header { return k.header }

// WriteHeader implements http.ResponseWriter.
func (k *kept) WriteHeader(status int) { k.status = status }
