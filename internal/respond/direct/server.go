package direct

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"custom-vault/internal/platform/wait"
)

const (
	// requestTime is how long a connection has for its handshake and its request.
	requestTime = 5 * time.Second
	// writeTime bounds one answer: a manager that does not read must not hold up a seal.
	writeTime = time.Second
	// maxServed bounds the requests of managers that are worked on at once.
	maxServed = 32
)

// Server answers managers. Its functions are called concurrently, for each connection, so files can be replaced meanwhile.
type Server struct {
	Certificate func() (*tls.Certificate, error)
	Keys        func() ([]ed25519.PublicKey, error) // that sign orders
	Status      func() Status
	// Obey verifies an order and carries it out. It goes on when the manager hangs up, and when Serve is told to end.
	Obey func(signed string, report func(Report))
	// Rejected is told of a connection that was turned away, at most once a minute after the first few.
	Rejected func(from netip.Addr, why error)
}

// Serve answers until ctx ends, closes the listener, and returns when the orders that it has taken are carried out.
func (s Server) Serve(ctx context.Context, listener net.Listener) {
	var serving sync.WaitGroup
	defer serving.Wait()
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	door := &door{Server: s, gate: newGate(), served: make(chan struct{}, maxServed), config: &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{protocol}, SessionTicketsDisabled: true,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return s.Certificate() },
		ClientAuth:     tls.RequireAnyClientCert, VerifyConnection: s.verify,
	}}
	some := rate.Sometimes{First: 5, Interval: time.Minute}
	for {
		conn, err := listener.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) || !wait.For(ctx, 50*time.Millisecond) { // a lack of descriptors passes
				return
			}
			continue
		}
		from, _ := netip.ParseAddrPort(conn.RemoteAddr().String()) // all that is no TCP counts as one source
		reject := func(why error) { some.Do(func() { s.Rejected(from.Addr(), why) }) }
		entrant := door.gate.enter(conn, from.Addr(), time.Now())
		if entrant == nil {
			_ = conn.Close()
			reject(errors.New("too many connections come"))
			continue
		}
		serving.Go(func() {
			defer conn.Close()
			if err := door.serve(ctx, conn, entrant); err != nil && !errors.Is(err, io.EOF) { // a probe of the port says nothing
				reject(err)
			}
		})
	}
}

// verify wants the key that signs orders. The rest of the certificate means nothing; TLS proves that the client has the key.
func (s Server) verify(state tls.ConnectionState) error {
	keys, err := s.Keys()
	switch {
	case err != nil:
		return err
	case state.NegotiatedProtocol != protocol:
		return errors.New("it does not speak " + protocol)
	case !slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool { return key.Equal(state.PeerCertificates[0].PublicKey) }):
		return errors.New("its key is not in order_keys")
	}
	return nil
}

// door is a server that listens.
type door struct {
	Server
	config *tls.Config
	gate   *gate
	served chan struct{}
}

// limited reads no more than a bound of a connection: crypto/tls alone would take a certificate of 256 kB.
type limited struct {
	net.Conn
	from io.Reader
}

func (l limited) Read(into []byte) (int, error) { return l.from.Read(into) }

func (d *door) serve(ctx context.Context, raw net.Conn, entrant *entrant) error {
	conn := tls.Server(limited{raw, io.LimitReader(raw, maxReceived)}, d.config)
	err := conn.SetDeadline(time.Now().Add(requestTime))
	if err == nil {
		err = conn.HandshakeContext(ctx)
	}
	if d.gate.leave(entrant, err == nil); err != nil {
		drain(raw)
		return err
	}
	defer func() { _ = conn.Close() }() // it says that all is said, to whoever still listens
	select {
	case d.served <- struct{}{}:
		defer func() { <-d.served }()
	default:
		return fmt.Errorf("%d requests are being worked on", maxServed)
	}
	request, err := readRequest(conn)
	if err != nil {
		return err
	}
	answers := json.NewEncoder(conn)
	_ = conn.SetWriteDeadline(time.Now().Add(writeTime))
	_ = answers.Encode(d.Status()) // an order is carried out even if nobody hears of it
	if request.Order != "" {
		d.Obey(request.Order, func(r Report) {
			_ = conn.SetWriteDeadline(time.Now().Add(writeTime))
			_ = answers.Encode(r)
		})
	}
	return nil
}

// drain lets the alert of a failed handshake arrive: to close with unread bytes would reset the connection. The rate
// bounds how many wait here.
func drain(conn net.Conn) {
	_ = conn.SetReadDeadline(time.Now().Add(200 * time.Millisecond))
	_, _ = io.CopyN(io.Discard, conn, maxReceived)
}
