package unixhttp

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/platform/report"
)

// patience bounds what a test waits for; a busy machine takes long.
const patience = 60 * time.Second

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// counted is a listener that knows how many of its connections were open at once.
type counted struct {
	net.Listener
	mu         sync.Mutex
	open, most int
}

func (c *counted) Accept() (net.Conn, error) {
	conn, err := c.Listener.Accept()
	if err == nil {
		c.changed(1)
		conn = &countedConn{Conn: conn, closed: sync.OnceFunc(func() { c.changed(-1) })}
	}
	return conn, err
}

func (c *counted) changed(by int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open += by
	c.most = max(c.most, c.open)
}

type countedConn struct {
	net.Conn
	closed func()
}

func (c *countedConn) Close() error {
	defer c.closed()
	return c.Conn.Close()
}

func serve(t *testing.T, listener net.Listener, handler http.HandlerFunc) net.Addr {
	t.Helper()
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- Serve(ctx, listener, handler, Options{Report: report.Nobody}) }()
	t.Cleanup(func() {
		end()
		must(t, <-ended)
	})
	return listener.Addr()
}

func listenTCP(t *testing.T, network, address string) net.Listener {
	t.Helper()
	listener, err := net.Listen(network, address)
	must(t, err)
	return listener
}

// ask sends a request over a connection of its own, and reads the answer.
func ask(t *testing.T, address net.Addr) string {
	t.Helper()
	conn := dial(t, address)
	_, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: daemon\r\nConnection: close\r\n\r\n")
	must(t, err)
	answer, err := io.ReadAll(conn)
	must(t, err)
	return string(answer)
}

func dial(t *testing.T, address net.Addr) net.Conn {
	t.Helper()
	conn, err := net.Dial(address.Network(), address.String())
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	must(t, conn.SetDeadline(time.Now().Add(patience)))
	return conn
}

// Connections that send nothing, or half a request, or that are kept after an answer, keep nobody from being answered.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	t.Parallel()
	listener := &counted{Listener: listenTCP(t, "tcp", "127.0.0.1:0")}
	address := serve(t, listener, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "answered") })
	for name, says := range map[string]string{"nothing": "", "half a request": "GET / HT", "a whole one": "GET / HTTP/1.1\r\nHost: daemon\r\n\r\n"} {
		for range 3 * maxConnections {
			_, _ = io.WriteString(dial(t, address), says) // it may be closed already
		}
		if answer := ask(t, address); !strings.HasSuffix(answer, "answered") {
			t.Errorf("%s: answered %q", name, answer)
		}
	}
	listener.mu.Lock()
	defer listener.mu.Unlock()
	if listener.most > maxConnections+1 { // the new one, before another makes room
		t.Errorf("%d connections were open at once", listener.most)
	}
}

// A request that is being answered is not ended for connections that ask nothing.
func TestARequestOutlastsIdleConnections(t *testing.T) {
	t.Parallel()
	asked, release := make(chan struct{}), make(chan struct{})
	address := serve(t, listenTCP(t, "tcp", "127.0.0.1:0"), func(w http.ResponseWriter, r *http.Request) {
		asked <- struct{}{}
		<-release
		fmt.Fprint(w, "answered")
	})
	answer := make(chan string)
	go func() { answer <- ask(t, address) }()
	<-asked
	first := dial(t, address)
	for range 2 * maxConnections {
		dial(t, address)
	}
	_, _ = io.Copy(io.Discard, first) // it was closed, so the bound was reached
	close(release)
	if got := <-answer; !strings.HasSuffix(got, "answered") {
		t.Errorf("answered %q", got)
	}
}

func TestTheCallerIsKnownAtASocket(t *testing.T) {
	t.Parallel()
	say := func(w http.ResponseWriter, r *http.Request) {
		who, known := Caller(r.Context())
		fmt.Fprint(w, who.UID, known)
	}
	dir, err := os.MkdirTemp("", "cv") // short: sockets have short paths
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	if answer, want := ask(t, serve(t, listenTCP(t, "unix", filepath.Join(dir, "s")), say)), fmt.Sprint(uint32(os.Getuid()), true); !strings.HasSuffix(answer, want) {
		t.Errorf("answered %q, want %s", answer, want)
	}
	if answer := ask(t, serve(t, listenTCP(t, "tcp", "127.0.0.1:0"), say)); !strings.HasSuffix(answer, "0 false") {
		t.Errorf("answered %q", answer)
	}
}

// Somebody who opens connections without end closes his own, and strangers close those of strangers.
func TestConnectionsMakeRoomAmongTheirLike(t *testing.T) {
	t.Parallel()
	all := &connections{most: 4, known: func(p Peer) bool { return p.UID < 10 }}
	closed := make(map[string]bool)
	open := func(name string, uid uint32) {
		peer := Peer{UID: uid}
		all.take(connection{Conn: conn{name, closed}, peer: &peer, known: all.known(peer)})
	}
	open("root", 0)
	for i := range 10 {
		open(fmt.Sprint("alice ", i), 1)
	}
	if closed["root"] || !closed["alice 0"] || !closed["alice 1"] || closed["alice 2"] {
		t.Fatalf("of ten connections of one user and one of another there were closed %v", closed)
	}
	for uid := range uint32(100) {
		open(fmt.Sprint("stranger ", uid), 100+uid)
	}
	for i := range 3 {
		open(fmt.Sprint("one stranger ", i), 99)
	}
	if closed["root"] || closed["alice 9"] || !closed["stranger 95"] || !closed["one stranger 0"] || closed["stranger 99"] {
		t.Errorf("strangers took the place of others: %v", closed)
	}
}

// conn is a connection that notes its end.
type conn struct {
	name   string
	closed map[string]bool
}

func (c conn) Close() error { c.closed[c.name] = true; return nil }

func (conn) Read([]byte) (int, error)         { return 0, io.EOF }
func (conn) Write([]byte) (int, error)        { return 0, io.EOF }
func (conn) LocalAddr() net.Addr              { return nil }
func (conn) RemoteAddr() net.Addr             { return nil }
func (conn) SetDeadline(time.Time) error      { return nil }
func (conn) SetReadDeadline(time.Time) error  { return nil }
func (conn) SetWriteDeadline(time.Time) error { return nil }
