package direct

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"time"
)

// Failure is why a service has not answered: one word of a closed set, for receipts and metrics.
type Failure string

// The failures. After all but NoAnswer the service has surely not had the request.
const (
	NoKey       Failure = "direct-no-key"      // the manager cannot use the key that signs orders
	Unreachable Failure = "direct-unreachable" // no connection, or one that ended within the handshake
	Untrusted   Failure = "direct-untrusted"   // its certificate is not believed, or something else listens there
	KeyRefused  Failure = "direct-key-refused" // it does not know the manager's key
	NoAnswer    Failure = "direct-no-answer"
)

// Failures are all of them.
func Failures() []Failure { return []Failure{NoKey, Unreachable, Untrusted, KeyRefused, NoAnswer} }

// Error is a failure with its cause. Each error of a Client and a Call is one.
type Error struct {
	Failure Failure
	Address string
	Err     error
}

func (e *Error) Error() string {
	what := map[Failure]string{
		NoKey: "cannot be called without the key that signs orders", Unreachable: "cannot be reached", Untrusted: "is not believed",
		KeyRefused: "does not take the key that signs orders", NoAnswer: "does not answer",
	}
	return fmt.Sprintf("vault-seal at %s %s: %v", e.Address, what[e.Failure], e.Err)
}

func (e *Error) Unwrap() error { return e.Err }

const (
	// callTime bounds the handshake, and then the wait for the status.
	callTime = 4 * time.Second
	// workTime is longer than vault-seal works on an order.
	workTime = 5 * time.Minute
)

// Client calls one service.
type Client struct {
	Address    string // HOST:PORT
	ServerName string // in its certificate; empty: the host of the address
	Roots      *x509.CertPool
	Key        func() (ed25519.PrivateKey, error) // that signs orders
}

// Status asks the service about itself.
func (c Client) Status(ctx context.Context) (Status, error) {
	call, err := c.Dial(ctx)
	if err != nil {
		return Status{}, err
	}
	defer call.Close()
	err = call.ask(ctx, Request{})
	return call.Status, err
}

// Call is a connection for one request.
type Call struct {
	Status Status // once the service has taken the request

	address string
	conn    *tls.Conn
	answers *bufio.Reader
}

// Dial makes the handshake, and asks nothing. The service waits some seconds for a request. The caller closes the call.
func (c Client) Dial(ctx context.Context) (*Call, error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	conn, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	return &Call{address: c.Address, conn: conn, answers: bufio.NewReaderSize(conn, maxAnswer)}, nil
}

// Order hands over a signed order, and returns when the service has it.
func (c *Call) Order(ctx context.Context, signed string) error {
	return c.ask(ctx, Request{Order: signed})
}

func (c *Call) ask(ctx context.Context, request Request) (err error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	stop := context.AfterFunc(ctx, c.Close)
	defer stop()
	_, unwritten := io.WriteString(c.conn, request.line())
	switch c.Status, err = readAnswer[Status](c.answers); {
	case err == nil:
		return nil
	case isAlert(err): // with TLS 1.3 a client learns only by reading that its key was refused
		return &Error{KeyRefused, c.address, err}
	case ctx.Err() != nil:
		err = ctx.Err()
	}
	return &Error{NoAnswer, c.address, errors.Join(unwritten, err)}
}

func (c Client) connect(ctx context.Context) (*tls.Conn, error) {
	own, err := c.certificate()
	if err != nil {
		return nil, &Error{NoKey, c.Address, err}
	}
	if c.Roots == nil { // which would mean the system's
		return nil, &Error{Untrusted, c.Address, errors.New("no authority is known")}
	}
	dialer := tls.Dialer{Config: &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{protocol}, RootCAs: c.Roots, ServerName: c.ServerName,
		Certificates: []tls.Certificate{own},
	}}
	conn, err := dialer.DialContext(ctx, "tcp", c.Address)
	_, unbelieved := errors.AsType[*tls.CertificateVerificationError](err)
	_, noTLS := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case unbelieved || noTLS || isAlert(err):
		return nil, &Error{Untrusted, c.Address, err}
	case err != nil:
		return nil, &Error{Unreachable, c.Address, err}
	}
	secured := conn.(*tls.Conn) // as tls.Dialer promises
	if secured.ConnectionState().NegotiatedProtocol != protocol {
		return nil, &Error{Untrusted, c.Address, errors.Join(errors.New("it does not speak "+protocol), conn.Close())}
	}
	return secured, nil
}

// isAlert reports whether the other side has ended the handshake. crypto/tls has no exported type for that.
func isAlert(err error) bool {
	operation, ok := errors.AsType[*net.OpError](err)
	return ok && operation.Op == "remote error"
}

// certificate wraps the key for TLS. Neither it nor a handshake can pass for an order, whose signed text begins otherwise.
func (c Client) certificate() (tls.Certificate, error) {
	if c.Key == nil {
		return tls.Certificate{}, errors.New("none is configured")
	}
	key, err := c.Key()
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Unix(0, 0), NotAfter: time.Unix(1, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}

// Follow hands on each report until the service has said all, or the call is closed.
func (c *Call) Follow(each func(Report)) {
	_ = c.conn.SetReadDeadline(time.Now().Add(workTime)) // or it is closed already
	for range maxReports {
		report, err := readAnswer[Report](c.answers)
		if err != nil {
			return
		}
		each(report)
	}
}

// Close hangs up. The service goes on with the order.
func (c *Call) Close() { _ = c.conn.NetConn().Close() }
