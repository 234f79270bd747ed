package unixhttp

import (
	"context"
	"errors"
	"log"
	"net"
	"net/http"
	"time"

	"custom-vault/internal/platform/report"
)

const (
	maxConnections = 32          // of one listener; see connections
	closeTime      = time.Second // for the answers that are under way when the daemon ends
)

// Options is how a listener is served.
type Options struct {
	Report report.Func // is told what goes wrong with single requests
	// Known says whose connections strangers must not take the place of; nil: nobody's.
	Known func(Peer) bool
}

// Serve answers whoever connects until ctx ends. It closes the listener.
func Serve(ctx context.Context, listener net.Listener, handler http.Handler, o Options) error {
	open := &connections{most: maxConnections, known: o.Known}
	if open.known == nil {
		open.known = func(Peer) bool { return false }
	}
	server := &http.Server{
		Handler: handler, ReadTimeout: 5 * time.Second, WriteTimeout: 15 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
		ConnState: open.changed, ConnContext: open.accepted, ErrorLog: log.New(newErrorLog(o.Report), "", 0),
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
	}
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime)
	defer cancel()
	err := server.Shutdown(closing)
	if errors.Is(err, context.DeadlineExceeded) {
		err = server.Close()
	}
	if served := <-ended; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}

type callerKey struct{}

// Caller is the process that asks, from the context of its request. It is known at Unix sockets only.
func Caller(ctx context.Context) (who Peer, known bool) {
	who, known = ctx.Value(callerKey{}).(Peer)
	return who, known
}

// WithCaller is the context of a request by a process.
func WithCaller(ctx context.Context, who Peer) context.Context {
	return context.WithValue(ctx, callerKey{}, who)
}
