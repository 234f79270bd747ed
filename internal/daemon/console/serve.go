package console

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"custom-vault/internal/platform/wait"
)

const (
	retryListen    = 2 * time.Second
	drainTime      = time.Second // for requests that are under way at a reload or at the end
	maxConnections = 512
	maxPerClient   = 64 // connections of one address that is no proxy's
)

// Run serves until ctx ends. If the address cannot be had it tells failed, tries again, and tells it nil when that is over: a console
// is no reason not to guard a Vault. A nil console only tells it nil.
func (c *Console) Run(ctx context.Context, failed func(error)) {
	if c == nil {
		failed(nil)
		return
	}
	for ctx.Err() == nil {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", c.Config.Console.Listen)
		if err == nil {
			failed(nil)
			err = c.serve(ctx, listener)
		}
		if ctx.Err() == nil {
			failed(err)
			wait.For(ctx, retryListen)
		}
	}
}

func (c *Console) serve(ctx context.Context, listener net.Listener) error {
	if c.tls != nil {
		listener = tls.NewListener(listener, c.tls)
	}
	requests, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	admitted := connections{console: c, clients: make(map[net.Conn]netip.Prefix)}
	server := &http.Server{
		Handler: c, ConnState: admitted.note, BaseContext: func(net.Listener) context.Context { return requests },
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 2 * requestTime, IdleTimeout: 30 * time.Second,
		MaxHeaderBytes: 16 << 10,
		ErrorLog:       log.New(io.Discard, "", 0), // any stranger could fill the log with failed handshakes; ServeHTTP reports panics
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	select {
	case err := <-ended:
		return errors.Join(err, server.Close())
	case <-ctx.Done():
	}
	draining, cancel := context.WithTimeout(requests, drainTime)
	defer cancel()
	return errors.Join(server.Shutdown(draining), server.Close(), <-ended)
}

// connections closes those beyond the bounds, and those that have gone past the proxies.
type connections struct {
	console *Console
	mu      sync.Mutex
	clients map[net.Conn]netip.Prefix
}

func (all *connections) note(conn net.Conn, state http.ConnState) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if state == http.StateClosed {
		delete(all.clients, conn)
	}
	if state != http.StateNew {
		return
	}
	peer, same := peerOf(conn.RemoteAddr().String()), 0
	for _, client := range all.clients {
		if client.Contains(peer) {
			same++
		}
	}
	if c := all.console; len(all.clients) >= maxConnections || !c.isProxy(peer) && (len(c.proxies) > 0 || same >= maxPerClient) {
		conn.Close()
		return
	}
	all.clients[conn] = clientNetwork(peer)
}
