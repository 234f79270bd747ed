package unixhttp

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
)

// connections bounds how many connections are open: some for those who are known, and fewer for all others, who so
// never take their place. A new one is always taken, so that idle ones keep nobody out: another one is closed for it.
// Nobody has more than half of either.
type connections struct {
	most  int // of those who are not known
	known func(Peer) bool

	mu   sync.Mutex
	open []connection // the one whose state changed last comes last
}

// forKnown is how many times as many those may have who are known: their commands may come many at once.
const forKnown = 4

type connection struct {
	net.Conn
	peer  *Peer // nil: it is not known who asks
	known bool
	busy  bool // with a request
}

// accepted is an http.Server's ConnContext: it takes a new connection, and makes room for it.
func (c *connections) accepted(ctx context.Context, conn net.Conn) context.Context {
	fresh := connection{Conn: conn}
	if peer, err := PeerOf(conn); err == nil { // a TCP port does not know
		fresh.peer, fresh.known = &peer, c.known(peer)
		ctx = WithCaller(ctx, peer)
	}
	c.take(fresh)
	return ctx
}

func (c *connections) take(fresh connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open = append(c.open, fresh)
	if victim := c.victim(fresh); victim >= 0 {
		_ = c.open[victim].Close() // the server notices, whatever the error
		c.open = slices.Delete(c.open, victim, victim+1)
	}
}

// victim is the connection that is closed for a new one; -1: there is room.
func (c *connections) victim(fresh connection) int {
	like := func(o connection) bool { return o.known == fresh.known }
	his := func(o connection) bool { return fresh.peer != nil && o.peer != nil && o.peer.UID == fresh.peer.UID }
	most := c.most
	if fresh.known {
		most *= forKnown
	}
	switch {
	case c.count(his) > most/2:
		return c.quietest(his)
	case c.count(like) > most:
		return c.quietest(like)
	}
	return -1
}

func (c *connections) count(of func(connection) bool) (n int) {
	for _, o := range c.open {
		if of(o) {
			n++
		}
	}
	return n
}

// quietest is the one among some that has been without a request for the longest, or else the oldest.
func (c *connections) quietest(of func(connection) bool) int {
	if quiet := slices.IndexFunc(c.open, func(o connection) bool { return of(o) && !o.busy }); quiet >= 0 {
		return quiet
	}
	return slices.IndexFunc(c.open, of)
}

// changed is an http.Server's ConnState.
func (c *connections) changed(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := slices.IndexFunc(c.open, func(o connection) bool { return o.Conn == conn })
	if at < 0 || state == http.StateNew {
		return
	}
	changed := c.open[at]
	c.open = slices.Delete(c.open, at, at+1)
	if state != http.StateClosed && state != http.StateHijacked {
		changed.busy = state == http.StateActive
		c.open = append(c.open, changed)
	}
}
