package managers

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// proxy is one manager's way to the database, on loopback. While it is cut, it delivers nothing and closes nothing, as a network
// does that has split.
type proxy struct {
	listener net.Listener
	target   func() string
	cut      atomic.Bool
	closed   chan struct{}
	running  sync.WaitGroup
}

func startProxy(ctx context.Context, target func() string) (*proxy, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &proxy{listener: listener, target: target, closed: make(chan struct{})}
	p.running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			p.running.Go(func() { p.serve(client) })
		}
	})
	return p, nil
}

func (p *proxy) serve(client net.Conn) {
	defer client.Close()
	if !p.awaitLink() {
		return
	}
	server, err := net.DialTimeout("tcp", p.target(), time.Second)
	if err != nil {
		return
	}
	defer server.Close()
	ended := make(chan struct{}, 2)
	for _, ends := range [][2]net.Conn{{client, server}, {server, client}} {
		p.running.Go(func() { p.pass(ends[0], ends[1]); ended <- struct{}{} })
	}
	select {
	case <-ended:
	case <-p.closed:
	}
}

func (p *proxy) pass(from, to net.Conn) {
	for buffer := make([]byte, 32<<10); ; {
		n, err := from.Read(buffer)
		if !p.awaitLink() {
			return
		}
		if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
			return
		}
	}
}

func (p *proxy) awaitLink() bool {
	for p.cut.Load() {
		select {
		case <-p.closed:
			return false
		case <-time.After(20 * time.Millisecond):
		}
	}
	return true
}

func (p *proxy) close() error {
	close(p.closed)
	err := p.listener.Close()
	p.running.Wait()
	return err
}
