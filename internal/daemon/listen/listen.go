// Package listen keeps the control socket and the metrics listener open across reloads. It must never answer a request
// itself.
package listen

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/platform/unixhttp"
)

// endpoint is where the running daemon is asked: the control socket, or the metrics.
type endpoint struct {
	name    string
	place   func(config.Config) place // the zero place: none is wanted
	listen  func(context.Context, config.Config) (net.Listener, error)
	handler http.Handler
	known   func(unixhttp.Peer) bool // see unixhttp.Options

	wanted place  // of the configuration that serves
	stop   func() // ends the listening and waits for it; nil: nobody listens
}

// place is a network and an address on it, as net.Listen takes them.
type place struct{ network, address string }

// Set is all endpoints. They outlive a configuration that keeps their places, so whoever asks during a reload is
// answered. It is not safe for concurrent use.
type Set struct {
	all     []*endpoint
	onError func(endpoint string, err error)
	log     logrus.FieldLogger
}

// Handlers are what the endpoints serve.
type Handlers struct {
	Control      http.Handler
	Known        func(unixhttp.Peer) bool // whose connections to the control socket strangers cannot crowd out
	Metrics      http.Handler
	Alive, Ready http.Handler                     // beside the metrics
	OnError      func(endpoint string, err error) // an endpoint cannot listen; with nil: that is over
}

// New returns the endpoints of a configuration. Nothing listens before Open.
func New(cfg config.Config, h Handlers, log logrus.FieldLogger) *Set {
	all := []*endpoint{
		{name: "control socket", place: controlPlace, listen: listenControl, handler: h.Control, known: h.Known},
		{name: "metrics", place: metricsPlace, listen: listenMetrics, handler: monitoring(h)},
	}
	for _, e := range all {
		e.wanted = e.place(cfg)
	}
	return &Set{all: all, onError: h.OnError, log: log}
}

// Open listens where a configuration wants it, and nowhere else, until ctx ends. A new place that cannot be had is an
// error, and then nothing has changed. One that could not be had before either is a fault, and no reason not to guard a
// Vault.
func (s *Set) Open(ctx context.Context, cfg config.Config) error {
	fresh := make(map[*endpoint]net.Listener)
	var refused []error
	for _, e := range s.all {
		at := e.place(cfg)
		if at == (place{}) || at == e.wanted && e.listens() {
			continue
		}
		listener, err := e.listen(ctx, cfg)
		switch {
		case err == nil:
			fresh[e] = listener
		case at == e.wanted:
			s.onError(e.name, err)
		default:
			refused = append(refused, fmt.Errorf("%s: %w", e.name, err))
		}
	}
	if len(refused) > 0 {
		for _, listener := range fresh {
			refused = append(refused, listener.Close())
		}
		return errors.Join(refused...)
	}
	for _, e := range s.all {
		listener, isFresh := fresh[e]
		if e.wanted = e.place(cfg); isFresh || e.wanted == (place{}) {
			e.close()
			s.onError(e.name, nil)
		}
		if isFresh {
			e.serve(ctx, listener, s.log)
		}
	}
	return nil
}

// listens reports whether whoever comes is answered: the file of a socket may have been removed.
func (e *endpoint) listens() bool {
	if e.stop == nil || e.wanted.network != "unix" {
		return e.stop != nil
	}
	_, err := os.Lstat(e.wanted.address)
	return !errors.Is(err, fs.ErrNotExist)
}

func (e *endpoint) serve(ctx context.Context, listener net.Listener, log logrus.FieldLogger) {
	ctx, stop := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		options := unixhttp.Options{Known: e.known, Report: func(what any) { logs.Write(log.WithField("endpoint", e.name), what) }}
		if err := unixhttp.Serve(ctx, listener, e.handler, options); err != nil {
			log.WithError(err).Errorf("serve: the %s does not answer any more", e.name)
		}
	}()
	e.stop = func() { stop(); <-ended }
}

func (e *endpoint) close() {
	if e.stop != nil {
		e.stop()
		e.stop = nil
	}
}

// Close ends all listening, and waits for it.
func (s *Set) Close() {
	for _, e := range s.all {
		e.close()
	}
}

func controlPlace(cfg config.Config) place {
	if cfg.Control.Socket == "" {
		return place{}
	}
	return place{"unix", cfg.Control.Socket}
}

func listenControl(_ context.Context, cfg config.Config) (net.Listener, error) {
	return api.Listen(cfg.Control.Socket)
}

func metricsPlace(cfg config.Config) place {
	network, address, ok := cfg.Metrics.Network()
	if !ok {
		return place{}
	}
	return place{network, address}
}

// listenMetrics listens where the configuration says; who may reach that was checked there.
func listenMetrics(ctx context.Context, cfg config.Config) (net.Listener, error) {
	if at := metricsPlace(cfg); at.network != "unix" {
		return new(net.ListenConfig).Listen(ctx, at.network, at.address)
	}
	return unixhttp.Listen(metricsPlace(cfg).address, 0o660)
}

func monitoring(h Handlers) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", h.Metrics)
	mux.Handle("GET /healthz", h.Alive)
	mux.Handle("GET /readyz", h.Ready)
	return mux
}
