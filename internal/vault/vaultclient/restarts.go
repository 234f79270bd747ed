package vaultclient

import (
	"context"
	"crypto/tls"
	"net"
	"sync"
	"time"
)

const (
	// freshTicket is how often a kept connection is replaced, so that the ticket in hand is one that the server still takes.
	freshTicket = time.Minute
	// longestSession is how long tickets descend from one full handshake. Under TLS 1.2, Go's server refuses them after seven days.
	longestSession = 6 * 24 * time.Hour
)

// Restarts finds out when another process answers at an address. Vault's API does not say so. But each process makes its own
// keys for TLS session tickets: a server that has resumed a session, and then refuses its next ticket, is another one. Where
// sessions are never resumed, no restart is found. It is safe for concurrent use, and may outlive the clients that feed it.
type Restarts struct {
	mu      sync.Mutex
	current *process // nil before the first connection
	last    time.Time
}

// process is a server, as far as TLS tells it from others.
type process struct {
	met     time.Time               // at the full handshake
	ticket  *tls.ClientSessionState // the newest
	resumes bool                    // it has taken a ticket
	recheck time.Time               // when a new connection is due
}

// Last returns when the server was last found to be another process; zero: never.
func (r *Restarts) Last() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last
}

// reconnectDue reports whether the next request should open a new connection.
func (r *Restarts) reconnectDue() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.current != nil && !time.Now().Before(r.current.recheck)
}

// dialer returns a DialTLSContext that offers the newest ticket, and judges by the server's answer.
func (r *Restarts) dialer(tcp net.Dialer, config *tls.Config) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		h := r.begin()
		dialer := tls.Dialer{NetDialer: &tcp, Config: config.Clone()}
		dialer.Config.ClientSessionCache = h
		conn, err := dialer.DialContext(ctx, network, address)
		if secured, ok := conn.(*tls.Conn); ok {
			h.end(secured.ConnectionState().DidResume)
		}
		return conn, err
	}
}

// handshake is the session cache of one connection. Its fields are guarded by the mutex of restarts.
type handshake struct {
	restarts          *Restarts
	expected, reached *process
	offered, received *tls.ClientSessionState
}

func (r *Restarts) begin() *handshake {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &handshake{restarts: r, expected: r.current}
	if r.current != nil && time.Since(r.current.met) < longestSession {
		h.offered = r.current.ticket
	}
	return h
}

// Get implements tls.ClientSessionCache.
func (h *handshake) Get(string) (*tls.ClientSessionState, bool) {
	h.restarts.mu.Lock()
	defer h.restarts.mu.Unlock()
	return h.offered, h.offered != nil
}

// Put implements tls.ClientSessionCache. crypto/tls puts nil for a ticket that it will not send, such as one whose certificate
// has expired. A new ticket comes within the handshake under TLS 1.2, and after it under 1.3.
func (h *handshake) Put(_ string, ticket *tls.ClientSessionState) {
	h.restarts.mu.Lock()
	defer h.restarts.mu.Unlock()
	switch {
	case ticket == nil:
		h.offered = nil
	case h.reached == nil:
		h.received = ticket
	default:
		h.reached.ticket = ticket
	}
}

// end judges a handshake that has succeeded.
func (h *handshake) end(resumed bool) {
	r, now := h.restarts, time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case resumed:
		h.reached = h.expected
		h.reached.resumes, h.reached.recheck = true, now.Add(freshTicket)
	case r.current != h.expected:
		return // a connection beside this one has found the same
	default:
		h.reached = &process{met: now, recheck: now} // whether it resumes is to be seen at once
		if h.offered != nil && h.expected.resumes {
			r.last = now
		} else if h.offered != nil || h.expected != nil && h.expected.ticket == nil {
			h.reached.recheck = now.Add(freshTicket) // that was seen just now: it does not
		}
		r.current = h.reached
	}
	if h.received != nil {
		h.reached.ticket = h.received
	}
}
